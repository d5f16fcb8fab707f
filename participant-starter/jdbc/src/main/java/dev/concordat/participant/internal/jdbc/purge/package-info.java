/** Deletes old rows from the tables that have a retention. */
@NullMarked
package dev.concordat.participant.internal.jdbc.purge;

import org.jspecify.annotations.NullMarked;
