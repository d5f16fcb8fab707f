package dev.concordat.participant.internal.jdbc.watch;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions;

/** What a further connection to a database has found. */
sealed interface Evidence {

    /** No server has responded. */
    record Silent() implements Evidence {}

    /** A server has responded with an error, for example because it has too many connections. */
    record Refused() implements Evidence {}

    /** The server that {@code probe} describes has listed its sessions. */
    record Listed(ConnectionMetadata probe, ServerSessions.Listing listing) implements Evidence {}
}
