package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.coordinator.cli.audit.rules.Finding.Description;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings of a MySQL or MariaDB server.
 *
 * @param server its host name, port and data directory
 * @param flushesLog whether {@code innodb_flush_log_at_trx_commit} flushes at every prepare and commit
 * @param syncsBinlog whether the binary log is off or {@code sync_binlog} is 1
 */
public record MySqlServerReading(String server, boolean flushesLog, boolean syncsBinlog) implements ServerReading {

    List<Finding> evaluate(String database) {
        List<Finding> findings = new ArrayList<>();
        if (!flushesLog) {
            findings.add(Finding.ofDatabase(
                    Severity.VIOLATION,
                    Rule.FSYNC_OFF,
                    database,
                    new Description(
                            "innodb_flush_log_at_trx_commit is not 1: branches that were acknowledged are lost when power fails.",
                            "Set innodb_flush_log_at_trx_commit = 1.")));
        }
        if (!syncsBinlog) {
            findings.add(Finding.ofDatabase(
                    Severity.WARNING,
                    Rule.SYNCHRONOUS_COMMIT_OFF,
                    database,
                    new Description(
                            "sync_binlog is not 1: the binary log can lose branches that were acknowledged when power fails.",
                            "Set sync_binlog = 1.")));
        }
        return findings;
    }
}
