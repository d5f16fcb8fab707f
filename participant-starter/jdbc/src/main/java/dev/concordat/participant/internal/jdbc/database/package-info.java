/** The participating databases, and the execution of phase two in them. */
@NullMarked
package dev.concordat.participant.internal.jdbc.database;

import org.jspecify.annotations.NullMarked;
