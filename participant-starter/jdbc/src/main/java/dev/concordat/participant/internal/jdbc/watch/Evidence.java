package dev.concordat.participant.internal.jdbc.watch;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions;
import java.time.Duration;

/** What a further connection to a database has found. */
sealed interface Evidence {

    /** No server has responded to a login, which has failed or was given up after {@code length}. */
    record Silent(Duration length) implements Evidence {}

    /** A server has responded with an error, for example because it has too many connections. */
    record Refused() implements Evidence {}

    /** The server that {@code probe} describes has listed its sessions. */
    record Listed(ConnectionMetadata probe, ServerSessions.Listing listing) implements Evidence {}
}
