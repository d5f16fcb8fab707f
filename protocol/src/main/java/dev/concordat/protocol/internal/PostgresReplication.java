package dev.concordat.protocol.internal;

import java.util.List;
import java.util.Optional;

/** Finds the replication settings with which a failover can lose a prepared or committed branch. */
public final class PostgresReplication {

    /**
     * Needs no privileges. The sender of a logical consumer is connected to a database. Backups and archivers are known by their
     * default names, or, with {@code pg_read_all_stats}, by streaming without replaying.
     */
    public static final String SETTINGS = """
            select pg_catalog.current_setting('synchronous_standby_names') as names,
                   pg_catalog.current_setting('synchronous_commit') as level,
                   exists (select from pg_catalog.pg_stat_replication r
                           join pg_catalog.pg_stat_activity a on a.pid = r.pid
                           where a.datid is null
                             and r.application_name !~ '^(pg_basebackup|pg_receivewal|barman_(receive_wal|streaming_backup))$'
                             and coalesce(r.state, '') <> 'backup'
                             and (r.flush_lsn is null or r.replay_lsn is not null)) as standbys,
                   exists (select from pg_catalog.pg_replication_slots
                           where slot_type = 'physical' and not active and not temporary) as idle_slots
            """;

    private static final String SYNCHRONOUS =
            "Name every standby that may be promoted in synchronous_standby_names, and keep"
                    + " synchronous_commit=on. With Patroni, set synchronous_mode and synchronous_mode_strict.";

    private static final List<String> LOCAL_LEVELS = List.of("off", "local");

    private PostgresReplication() {}

    /** Takes the columns of {@link #SETTINGS}. */
    public static Optional<ReplicationRisk> diagnose(
            String standbyNames, String level, boolean hasStandbys, boolean hasIdleSlots) {
        if (standbyNames.isBlank()) {
            if (hasStandbys) {
                return Optional.of(new ReplicationRisk(
                        "the server has standbys, but synchronous_standby_names is empty, so they are asynchronous",
                        SYNCHRONOUS));
            }
            // The slot may also be that of an archiver.
            return hasIdleSlots
                    ? Optional.of(new ReplicationRisk(
                            "a physical replication slot is inactive, and synchronous_standby_names is empty, so its standby would be asynchronous",
                            SYNCHRONOUS,
                            false))
                    : Optional.empty();
        }
        return LOCAL_LEVELS.contains(level)
                ? Optional.of(new ReplicationRisk(
                        "synchronous_commit is " + level + ", so branches do not wait for the synchronous standby",
                        "Set synchronous_commit=on for this service: check the server, the database, the role and the"
                                + " pool's initialization SQL."))
                : Optional.empty();
    }
}
