/** Stores the highest fencing token of each lock in the database that the lock protects. */
@NullMarked
package dev.concordat.participant.internal.jdbc.token;

import org.jspecify.annotations.NullMarked;
