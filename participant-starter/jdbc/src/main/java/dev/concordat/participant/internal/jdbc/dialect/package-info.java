/** The interfaces that the JDBC resource needs from a database product, and the values that cross them. */
@NullMarked
package dev.concordat.participant.internal.jdbc.dialect;

import org.jspecify.annotations.NullMarked;
