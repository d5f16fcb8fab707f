package dev.concordat.verification.chaos.crash;

import static dev.concordat.protocol.PrepareMode.ON_REQUEST;
import static dev.concordat.protocol.PrepareMode.ON_RETURN;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.PrepareMode;
import dev.concordat.verification.chaos.crash.DirectTransaction.Result;
import dev.concordat.verification.chaos.crash.agent.CrashPointHelper.Action;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalMySql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Fault-matrix scenarios in which a database crashes, rejects or loses work, or is changed manually. Each throws a
 * {@link Violation} if a guarantee is broken.
 */
final class DatabaseScenarios {

    private final CrashFixture crashFixture;
    private final ScenarioSteps scenarioSteps;

    DatabaseScenarios(CrashFixture crashFixture) {
        this.crashFixture = crashFixture;
        this.scenarioSteps = new ScenarioSteps(crashFixture);
    }

    /** D1: a bank's database crashes while its branch is at the given point. */
    void databaseCrash(CrashPoint at, PrepareMode mode) {
        whileHeld(at, mode, () -> {
            if (at.victim() == CrashPoint.Victim.BANK_A) {
                LocalMySql server = crashFixture.stack().mariaDb().orElseThrow();
                server.crash();
                server.restart();
            } else {
                crashFixture.stack().postgres().crash();
                crashFixture.stack().postgres().restart();
            }
        });
    }

    /** D1: PostgreSQL's machine loses power. Requires a separate disk. */
    void databasePowerLoss(CrashPoint at) {
        whileHeld(at, ON_REQUEST, () -> {
            crashFixture.disks().cutPower(crashFixture.stack().postgres());
            crashFixture.stack().postgres().restart();
        });
    }

    private void whileHeld(CrashPoint at, PrepareMode mode, Runnable outage) {
        int account = crashFixture.nextAccount();
        JavaProcess leader = crashFixture.leader();
        CrashTrigger crashTrigger = crashFixture.trigger(crashFixture.process(at.victim(), leader));
        crashTrigger.arm(at.name(), Action.HOLD);
        CompletableFuture<RetryingInitiator.Outcome> outcome =
                ScenarioSteps.async(() -> crashFixture.client().run(at, mode, leader.name(), account));
        crashTrigger.awaitReached();

        outage.run();
        crashTrigger.release();

        RetryingInitiator.Outcome ended = outcome.join();
        crashFixture.heal();
        Violation.unlessEmpty(crashFixture.verifier().verify(ended));
    }

    /** D4: all pooled connections break at the same time. */
    void databaseRestart() {
        crashFixture.stack().postgres().stop();
        crashFixture.stack().postgres().restart();
        await().atMost(Duration.ofSeconds(10))
                .until(() -> scenarioSteps.carried().committed());
        Violation.unlessEmpty(crashFixture.verifier().verifyLedgers());
    }

    /** D5: another application has taken all slots for prepared transactions. */
    void slotsExhausted() {
        CrashTrigger crashTrigger = crashFixture.trigger(crashFixture.stack().bankB());
        crashTrigger.arm(CrashPoint.P5_COMMIT_RECEIVED.name(), Action.HOLD);
        String prepared = String.valueOf(scenarioSteps.carried().transaction());
        crashTrigger.awaitReached();
        List<String> taken = new ArrayList<>();
        try (Connection connection = crashFixture.stack().postgres().admin().connect();
                Statement statement = connection.createStatement()) {
            try {
                takeAllSlots(statement, taken);
                Violation.unless(
                        !scenarioSteps.carried().committed(),
                        "D5: a branch says that it is prepared, where no slot is left");
                crashTrigger.release();
                scenarioSteps.awaitStatus(prepared, "committed");
            } finally {
                for (String gid : taken) {
                    statement.execute("rollback prepared '" + gid + "'");
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        await().atMost(ScenarioSteps.LIMIT).until(() -> scenarioSteps.carried().committed());
        Violation.unlessEmpty(crashFixture.verifier().verifyLedgers());
    }

    private static void takeAllSlots(Statement statement, List<String> taken) throws SQLException {
        int free;
        try (ResultSet row = statement.executeQuery("select current_setting('max_prepared_transactions')::int"
                + " - (select count(*) from pg_prepared_xacts)")) {
            row.next();
            free = row.getInt(1);
        }
        for (int i = 0; i < free; i++) {
            statement.execute("begin; prepare transaction 'somebody-else-" + i + "'");
            taken.add("somebody-else-" + i);
        }
    }

    /**
     * D6, S6: a branch is finished manually in the database before it receives the commit. It moves money within one bank, so
     * the total is unaffected.
     */
    void completedManually(boolean committedByHand) {
        DirectTransaction work = scenarioSteps.workedAt(crashFixture.stack().bankB());
        String transaction = work.id();
        if (!scenarioSteps
                .commitWithFault(work, () -> finish(committedByHand ? "commit" : "rollback", transaction))
                .committed()) {
            throw new IllegalStateException(transaction + " was aborted");
        }

        String expected = committedByHand ? "committed" : "hazard";
        List<String> states = await().atMost(ScenarioSteps.LIMIT)
                .until(
                        () -> scenarioSteps.states(transaction),
                        found -> found.contains("committed") || found.contains("hazard"));
        Violation.unless(states.equals(List.of(expected)), "S6: the branch is " + states + ", not " + expected);
        if (!committedByHand) {
            requireAuditsToReport(transaction);
            crashFixture
                    .coordinators()
                    .resolve(scenarioSteps.node(0), transaction, "1", "aborted", "rolled back by hand");
            crashFixture.outcomes().recordOutcome(transaction, false);
        }
        Violation.unlessEmpty(crashFixture.verifier().verifyLedgers());
    }

    /** D6, S7: a branch is committed manually, and the transaction is then aborted. The branch must not be reported as aborted. */
    void committedByHandAndAborted() {
        DirectTransaction work = scenarioSteps.workedAt(crashFixture.stack().bankB());
        String transaction = work.id();
        scenarioSteps.commitWithFault(work, () -> {
            finish("commit", transaction);
            crashFixture.client().abort(work, scenarioSteps.node(0));
        });
        await().atMost(ScenarioSteps.LIMIT)
                .until(() -> scenarioSteps
                        .view(transaction)
                        .toString()
                        .contains("this branch is committed at the participant"));
        Violation.unless(
                scenarioSteps.status(transaction).equals("aborting"),
                "S7: aborted, and yet committed: " + scenarioSteps.view(transaction));
        requireAuditsToReport(transaction);

        // Repair it as an operator would: undo the work manually and resolve the branch.
        inBankB("update account set balance_cents = balance_cents - (select amount_cents from ledger_entry e"
                + " where e.account_id = account.id and e.transaction_id = '" + transaction + "') where id in"
                + " (select account_id from ledger_entry where transaction_id = '" + transaction + "')");
        inBankB("delete from ledger_entry where transaction_id = '" + transaction + "'");
        inBankB("delete from concordat_fence where transaction_id = '" + transaction + "'");
        crashFixture.coordinators().resolve(scenarioSteps.node(0), transaction, "1", "aborted", "undone by hand");
        Violation.unlessEmpty(crashFixture.verifier().verifyLedgers());
    }

    /** This is also the negative control of {@link OutcomeAudit}. */
    private void requireAuditsToReport(String transaction) {
        Violation.unless(
                crashFixture.verifier().audit().toString().contains(transaction),
                "D6: the audit command misses " + transaction);
        Violation.unless(
                crashFixture.outcomes().violations().toString().contains(transaction),
                "D6: the audit of the outcomes misses " + transaction);
    }

    private void finish(String verb, String transaction) {
        try (Connection connection = crashFixture.stack().bankDatabase(1).connect();
                Statement statement = connection.createStatement()) {
            for (String name : crashFixture.ledgers().prepared()) {
                if (name.contains(transaction)) {
                    statement.execute(verb + " prepared '" + name.substring(name.indexOf(' ') + 1) + "'");
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** P3: the connection breaks while PREPARE is in flight, and the call is not retried. */
    void prepareResponseLost(DatabaseProxy.Loss loss, PrepareMode mode) {
        DatabaseProxy.Break broken = breakPrepare(loss);
        RetryingInitiator.Outcome ended = scenarioSteps.carried(mode);
        broken.awaitBroken();
        Violation.unless(
                ended.committed() == (loss == DatabaseProxy.Loss.REPLY),
                "S4: the " + loss + " of a PREPARE was lost, and the result is " + ended);
        Violation.unlessEmpty(crashFixture.verifier().verify(ended));
    }

    /**
     * P3: the PREPARE of a broken connection executes after the abort. A held branch that has voted no receives no order, so
     * recovery must roll it back. With early prepare, the client's abort names the branch, and its tombstone stops the PREPARE.
     */
    void prepareAfterTheAbort(PrepareMode mode) {
        DatabaseProxy.Break broken = breakPrepare(DatabaseProxy.Loss.LATE);
        RetryingInitiator.Outcome ended = scenarioSteps.carried(mode);
        broken.awaitBroken();
        Violation.unless(!ended.committed(), "S4: committed before its PREPARE");
        scenarioSteps.awaitStatus(String.valueOf(ended.transaction()), "aborted");
        broken.release();
        Violation.unless(
                mode == ON_REQUEST || crashFixture.ledgers().prepared().isEmpty(),
                "S11: prepared after its abort was acknowledged");
        Violation.unlessEmpty(crashFixture.verifier().verify(ended));
    }

    /** P3: with early prepare, the PREPARE of a broken connection executes between the failure of its call and the abort. */
    void prepareAfterTheFailedCall() {
        DirectTransaction transaction = crashFixture.client().begin(ON_RETURN);
        DatabaseProxy.Break broken = breakPrepare(DatabaseProxy.Loss.LATE);
        Result result = transaction.post(crashFixture.stack().bankB(), "1", crashFixture.nextAccount(), 100);
        broken.awaitBroken();
        Violation.unless(result == Result.REFUSED, "S4: a call whose PREPARE has not arrived is " + result);
        broken.release();
        if (crashFixture.ledgers().prepared().isEmpty()) {
            throw new IllegalStateException(transaction + " is not prepared");
        }
        Violation.unlessEmpty(
                crashFixture.verifier().verify(crashFixture.client().abort(transaction, scenarioSteps.node(0))));
    }

    private DatabaseProxy.Break breakPrepare(DatabaseProxy.Loss loss) {
        return crashFixture.databaseProxy().breakAt("prepare transaction", loss);
    }

    /** P9: the work fails unnoticed, so that PREPARE would roll it back silently. */
    void undetectedWorkFailure(PrepareMode mode) {
        CrashTrigger crashTrigger = crashFixture.trigger(crashFixture.stack().bankB());
        crashTrigger.arm(CrashPoint.P2_WORKED_AND_NOT_PREPARED.name(), Action.SPOIL);
        RetryingInitiator.Outcome ended = scenarioSteps.carried(mode);
        crashTrigger.awaitReached();
        Violation.unless(!ended.committed(), "S4: a branch whose work has failed says that it is prepared");
        Violation.unlessEmpty(crashFixture.verifier().verify(ended));
    }

    /** P9: a deferred constraint fails at PREPARE. */
    void aConstraintFailsAtPrepare() {
        inBankB("""
                create function refuse() returns trigger language plpgsql as
                $$ begin raise exception 'refused at the end'; end $$;
                create constraint trigger refuse after insert on ledger_entry deferrable initially deferred
                for each row execute function refuse()""");
        try {
            RetryingInitiator.Outcome ended =
                    crashFixture.client().commit(scenarioSteps.worked(ON_REQUEST), scenarioSteps.node(0));
            Violation.unless(
                    !ended.committed(), "S4: a branch whose constraint does not hold says that it is prepared");
            Violation.unlessEmpty(crashFixture.verifier().verify(ended));
        } finally {
            inBankB("drop function refuse() cascade");
        }
    }

    private void inBankB(String sql) {
        try (Connection connection = crashFixture.stack().bankDatabase(1).connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
