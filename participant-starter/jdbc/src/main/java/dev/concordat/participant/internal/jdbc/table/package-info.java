/** Finds and creates the tables that only some services need. */
@NullMarked
package dev.concordat.participant.internal.jdbc.table;

import org.jspecify.annotations.NullMarked;
