package dev.concordat.participant.internal.jdbc.conversation;

import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/** A call on a connection that neither reads nor changes the application's data, and so needs no turn in a conversation. */
@FunctionalInterface
public interface Inspection<T extends @Nullable Object, E extends Throwable> {

    T apply(Connection connection) throws E;
}
