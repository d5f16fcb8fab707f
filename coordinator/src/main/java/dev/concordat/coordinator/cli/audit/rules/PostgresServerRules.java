package dev.concordat.coordinator.cli.audit.rules;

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
     * Reports the findings for the server.
     *
     * @param usesTcc whether all its audited databases have TCC records, and so may do without prepared transactions
     */
    static void evaluate(PostgresServerReading server, boolean usesTcc, DatabaseFindings findings) {
        if (!server.fsync()) {
            findings.add(
                    Severity.VIOLATION,
                    Rule.FSYNC_OFF,
                    "fsync is off: branches that were acknowledged are lost when power fails.",
                    "Set fsync = on and reload the server.");
        }
        if (!server.fullPageWrites()) {
            findings.add(
                    Severity.VIOLATION,
                    Rule.FULL_PAGE_WRITES_OFF,
                    "full_page_writes is off: a page that is half written when power fails stays damaged.",
                    "Set full_page_writes = on and reload the server.");
        }
        if (server.synchronousCommit().equals("off")) {
            findings.warn(
                    Rule.SYNCHRONOUS_COMMIT_OFF,
                    "synchronous_commit is off: tombstones that were acknowledged can be lost when power fails.",
                    "Set synchronous_commit = on, for the server and for the participant's role.");
        }
        if (server.slots() > 0 || !usesTcc) {
            checkSlots(server, findings);
        }
        if (server.oldestXidAge() > server.freezeMaxAge() / 2) {
            findings.warn(
                    Rule.XID_HORIZON,
                    "The oldest prepared transaction is " + server.oldestXidAge()
                            + " transactions old, and nothing newer can be cleaned up on this server;"
                            + " autovacuum_freeze_max_age is " + server.freezeMaxAge() + ".",
                    "Complete it. To find it: select gid, database, prepared from pg_prepared_xacts order by"
                            + " prepared limit 1;");
        }
    }

    private static void checkSlots(PostgresServerReading server, DatabaseFindings findings) {
        int free = server.slots() - server.used();
        if (server.slots() == 0) {
            findings.warn(
                    Rule.NO_SLOTS,
                    "max_prepared_transactions is 0: no branch can be prepared.",
                    "Set it to the sum of the participants' connection pools or more, and restart the server.");
        } else if (free * LOW_SLOTS_DIVISOR < server.slots()) {
            findings.warn(
                    Rule.SLOTS_SHORT,
                    server.used() + " of " + server.slots() + " slots for prepared transactions are in use.",
                    "Complete the waiting transactions, or raise max_prepared_transactions and restart the"
                            + " server.");
        }
    }
}
