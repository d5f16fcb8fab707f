package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.recovery.Diagnosis;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/** Finds the replication settings with which a failover can lose a prepared or committed branch. */
final class ReplicationCheck {

    /** Needs no privileges. The sender of a physical standby, unlike a logical one, is connected to no database. */
    private static final String SETTINGS = """
            select pg_catalog.current_setting('synchronous_standby_names') as names,
                   pg_catalog.current_setting('synchronous_commit') as level,
                   exists (select from pg_catalog.pg_stat_replication r
                           join pg_catalog.pg_stat_activity a on a.pid = r.pid where a.datid is null)
                     or exists (select from pg_catalog.pg_replication_slots where slot_type = 'physical') as standbys
            """;

    private static final List<String> LOCAL_LEVELS = List.of("off", "local");

    private ReplicationCheck() {}

    static List<Diagnosis> risks(DataSource dataSource) {
        return IndependentJdbc.of(dataSource)
                .query(
                        SETTINGS,
                        (row, number) ->
                                diagnose(row.getString("names"), row.getString("level"), row.getBoolean("standbys")))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    static Optional<Diagnosis> diagnose(String standbyNames, String level, boolean hasStandbys) {
        if (standbyNames.isBlank()) {
            return hasStandbys
                    ? Optional.of(new Diagnosis(
                            "the server has standbys, but synchronous_standby_names is empty, so they are asynchronous",
                            "Name every standby that may be promoted in synchronous_standby_names, and keep"
                                    + " synchronous_commit=on."))
                    : Optional.empty();
        }
        return LOCAL_LEVELS.contains(level)
                ? Optional.of(new Diagnosis(
                        "synchronous_commit is " + level + ", so branches do not wait for the synchronous standby",
                        "Set synchronous_commit=on for this service: check the server, the database, the role and the"
                                + " pool's initialization SQL."))
                : Optional.empty();
    }
}
