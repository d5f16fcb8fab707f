package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.internal.ReplicationRisk;
import java.util.List;

/**
 * The settings of a MySQL or MariaDB server.
 *
 * @param server its host name, port and data directory
 * @param flushesLog whether {@code innodb_flush_log_at_trx_commit} flushes at every prepare and commit
 * @param syncsBinlog whether the binary log is off or {@code sync_binlog} is 1
 */
public record MySqlServerReading(
        String server, boolean flushesLog, boolean syncsBinlog, List<ReplicationRisk> replicationRisks)
        implements ServerReading {

    void evaluate(DatabaseFindings findings) {
        if (!flushesLog) {
            findings.add(
                    Severity.VIOLATION,
                    Rule.FSYNC_OFF,
                    "innodb_flush_log_at_trx_commit is not 1: branches that were acknowledged are lost when power fails.",
                    "Set innodb_flush_log_at_trx_commit = 1.");
        }
        if (!syncsBinlog) {
            findings.warn(
                    Rule.SYNCHRONOUS_COMMIT_OFF,
                    "sync_binlog is not 1: the binary log can lose branches that were acknowledged when power fails.",
                    "Set sync_binlog = 1.");
        }
    }
}
