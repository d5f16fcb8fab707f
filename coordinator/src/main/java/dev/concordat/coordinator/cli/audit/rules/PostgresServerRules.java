package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.coordinator.cli.audit.rules.Finding.Description;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a database server is durable and can keep preparing transactions. Turning off {@code fsync} or {@code
 * full_page_writes} is a violation, because a power failure then loses acknowledged writes or damages tables. Turning
 * off {@code synchronous_commit} is a warning: PREPARE TRANSACTION and COMMIT PREPARED are flushed regardless, but
 * plain commits, including tombstones, are not.
 */
final class PostgresServerRules {

    private static final int LOW_SLOTS_DIVISOR = 5;

    private PostgresServerRules() {}

    /**
     * Returns the findings for the server of {@code database}.
     *
     * @param usesTcc whether all its audited databases have TCC records, and so may do without prepared transactions
     */
    static List<Finding> evaluate(String database, PostgresServerReading server, boolean usesTcc) {
        List<Finding> findings = new ArrayList<>();
        if (!server.fsync()) {
            findings.add(Finding.ofDatabase(
                    Severity.VIOLATION,
                    Rule.FSYNC_OFF,
                    database,
                    new Description(
                            "fsync is off: branches that were acknowledged are lost when power fails.",
                            "Set fsync = on and reload the server.")));
        }
        if (!server.fullPageWrites()) {
            findings.add(Finding.ofDatabase(
                    Severity.VIOLATION,
                    Rule.FULL_PAGE_WRITES_OFF,
                    database,
                    new Description(
                            "full_page_writes is off: a page that is half written when power fails stays damaged.",
                            "Set full_page_writes = on and reload the server.")));
        }
        if (server.synchronousCommit().equals("off")) {
            findings.add(Finding.ofDatabase(
                    Severity.WARNING,
                    Rule.SYNCHRONOUS_COMMIT_OFF,
                    database,
                    new Description(
                            "synchronous_commit is off: tombstones that were acknowledged can be lost when power fails.",
                            "Set synchronous_commit = on, for the server and for the participant's role.")));
        }
        if (server.slots() > 0 || !usesTcc) {
            findings.addAll(checkSlots(database, server));
        }
        if (server.oldestXidAge() > server.freezeMaxAge() / 2) {
            findings.add(Finding.ofDatabase(
                    Severity.WARNING,
                    Rule.XID_HORIZON,
                    database,
                    new Description(
                            "The oldest prepared transaction is " + server.oldestXidAge()
                                    + " transactions old, and nothing newer can be cleaned up on this server;"
                                    + " autovacuum_freeze_max_age is " + server.freezeMaxAge() + ".",
                            "Complete it. To find it: select gid, database, prepared from pg_prepared_xacts order by"
                                    + " prepared limit 1;")));
        }
        return findings;
    }

    private static List<Finding> checkSlots(String database, PostgresServerReading server) {
        if (server.slots() == 0) {
            return List.of(
                    Finding.ofDatabase(
                            Severity.WARNING,
                            Rule.NO_SLOTS,
                            database,
                            new Description(
                                    "max_prepared_transactions is 0: no branch can be prepared.",
                                    "Set it to the sum of the participants' connection pools or more, and restart the server.")));
        }
        int free = server.slots() - server.used();
        if (free * LOW_SLOTS_DIVISOR < server.slots()) {
            return List.of(Finding.ofDatabase(
                    Severity.WARNING,
                    Rule.SLOTS_SHORT,
                    database,
                    new Description(
                            server.used() + " of " + server.slots() + " slots for prepared transactions are in use.",
                            "Complete the waiting transactions, or raise max_prepared_transactions and restart the"
                                    + " server.")));
        }
        return List.of();
    }
}
