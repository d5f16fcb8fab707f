/** One branch in a database, from its first statement to its vote. */
@NullMarked
package dev.concordat.participant.internal.jdbc.branch;

import org.jspecify.annotations.NullMarked;
