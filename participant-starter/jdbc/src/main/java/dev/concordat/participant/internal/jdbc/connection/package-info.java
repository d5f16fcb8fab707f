/** The JDBC wrappers that the application uses, which enlist its local transactions. */
@NullMarked
package dev.concordat.participant.internal.jdbc.connection;

import org.jspecify.annotations.NullMarked;
