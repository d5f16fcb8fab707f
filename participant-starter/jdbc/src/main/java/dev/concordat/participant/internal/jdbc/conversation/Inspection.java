package dev.concordat.participant.internal.jdbc.conversation;

import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/** A call on a connection that neither reads nor changes the application's data, and so need not wait for other calls. */
@FunctionalInterface
public interface Inspection<T extends @Nullable Object, E extends Throwable> {

    T apply(Connection connection) throws E;
}
