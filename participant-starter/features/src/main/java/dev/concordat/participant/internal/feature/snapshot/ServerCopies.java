package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.protocol.DatabaseSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Proves that a cut has each MySQL database on one server. Such a replica accepts writes and has its primary's id, so of two servers
 * neither is known to have the commits. PostgreSQL's standbys identify themselves.
 */
final class ServerCopies {

    private ServerCopies() {}

    /** Returns the problem and its remedy if two servers have the same database. */
    public static Optional<String> findIn(List<DatabaseSnapshot> snapshots) {
        Map<String, DatabaseSnapshot> byDatabase = new HashMap<>();
        for (DatabaseSnapshot snapshot : snapshots) {
            DatabaseSnapshot other =
                    snapshot.instance() == null ? null : byDatabase.putIfAbsent(snapshot.database(), snapshot);
            if (other != null && !server(other).equals(server(snapshot))) {
                return Optional.of("two servers have " + snapshot.name() + ", at " + other.participant() + " and "
                        + snapshot.participant()
                        + ", so one may be a replica. Set read_only on a replica, and give a clone"
                        + " its own id in concordat_identity while no transaction is open");
            }
        }
        return Optional.empty();
    }

    /** A handle begins with the tag of the server process. */
    private static String server(DatabaseSnapshot snapshot) {
        return snapshot.handle().split("\\.", 2)[0];
    }
}
