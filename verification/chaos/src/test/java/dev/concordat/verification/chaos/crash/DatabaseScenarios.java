package dev.concordat.verification.chaos.crash;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.chaos.crash.agent.CrashPointHelper.Action;
import dev.concordat.verification.chaos.oracle.ObservedResult;
import dev.concordat.verification.support.JavaProcess;
import java.net.URI;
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

    /** D1: the database crashes while a branch is at the given point. */
    void databaseCrash(CrashPoint at) {
        whileHeld(at, crashFixture.stack().postgres()::crash);
    }

    /** D1: the database's machine loses power. Requires a separate disk. */
    void databasePowerLoss(CrashPoint at) {
        whileHeld(at, () -> crashFixture.disks().cutPower(crashFixture.stack().postgres()));
    }

    private void whileHeld(CrashPoint at, Runnable death) {
        int account = crashFixture.nextAccount();
        CrashTrigger crashTrigger = crashFixture.trigger(crashFixture.stack().bankB());
        crashTrigger.arm(at.name(), Action.HOLD);
        String leader = crashFixture.leader().name();
        CompletableFuture<RetryingInitiator.Outcome> outcome =
                ScenarioSteps.async(() -> crashFixture.client().run(CrashPoint.Workload.CARRIED, leader, account));
        crashTrigger.awaitReached();

        death.run();
        crashFixture.stack().postgres().restart();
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
        String prepared = crashFixture.client().newId();
        int account = crashFixture.nextAccount();
        crashFixture.client().work(prepared, account);
        List<String> taken = new ArrayList<>();
        try (Connection connection = crashFixture.stack().postgres().admin().connect();
                Statement statement = connection.createStatement()) {
            try {
                takeAllSlots(statement, taken);
                Violation.unless(
                        !crashFixture.client().work(crashFixture.client().newId(), crashFixture.nextAccount()),
                        "D5: a branch says that it is prepared, where no slot is left");
                RetryingInitiator.Outcome ended = crashFixture.client().commit(prepared, scenarioSteps.node(0));
                Violation.unless(ended.committed(), "D5: what was prepared before cannot be committed");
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
     * D6, S6: both branches of a decided transaction are finished manually in the database before they receive the
     * decision. They are at the same bank, so the total is unaffected.
     */
    void completedManually(boolean committedByHand) {
        String transaction = preparedAtBankB();
        JavaProcess bank = crashFixture.stack().bankB();
        CrashFixture.signal("STOP", bank);
        ObservedResult decided = scenarioSteps.decided(transaction, """
                {"await":"decision","branches":[{"branch":"1","participant":"bank-b","vote":"prepared"},
                {"branch":"2","participant":"bank-b","vote":"prepared"}]}""");
        finish(committedByHand ? "commit" : "rollback", transaction);
        CrashFixture.signal("CONT", bank);
        if (decided != ObservedResult.COMMITTED) {
            throw new IllegalStateException("the commit was answered " + decided);
        }

        String expected = committedByHand ? "committed" : "hazard";
        try {
            await().atMost(ScenarioSteps.LIMIT)
                    .until(() -> scenarioSteps.states(transaction), List.of(expected, expected)::equals);
        } catch (org.awaitility.core.ConditionTimeoutException e) {
            Violation.unless(false, "S6: the branches are " + scenarioSteps.states(transaction) + ", not " + expected);
        }
        if (!committedByHand) {
            for (String branch : List.of("1", "2")) {
                crashFixture
                        .coordinators()
                        .resolve(scenarioSteps.node(0), transaction, branch, "aborted", "rolled back by hand");
            }
        }
        Violation.unlessEmpty(crashFixture.verifier().verifyLedgers());
    }

    /**
     * D6, S7: both branches are committed manually, and the transaction is then aborted. They must not be reported as
     * aborted.
     */
    void committedByHandAndAborted() {
        String transaction = preparedAtBankB();
        finish("commit", transaction);
        ObservedResult observedResult = ObservedResult.UNKNOWN;
        for (int i = 0; observedResult != ObservedResult.ABORTED; i++) {
            observedResult = crashFixture.coordinators().abort("initiator", scenarioSteps.node(i), transaction, """
                    {"branches":[{"branch":"1","participant":"bank-b"},{"branch":"2","participant":"bank-b"}]}""");
        }
        await().atMost(ScenarioSteps.LIMIT).until(() -> scenarioSteps
                .view(transaction)
                .toString()
                .contains("this branch is committed at the participant"));
        Violation.unless(
                scenarioSteps.view(transaction).path("status").asString("").equals("aborting"),
                "S7: aborted, and yet committed: " + scenarioSteps.view(transaction));
        Violation.unless(
                crashFixture.verifier().audit().toString().contains(transaction),
                "D6: the audit does not see " + transaction);

        // Repair it as an operator would: undo the work manually and resolve the branches.
        inBankB("update account set balance_cents = balance_cents - (select amount_cents from ledger_entry e"
                + " where e.account_id = account.id and e.transaction_id = '" + transaction + "') where id in"
                + " (select account_id from ledger_entry where transaction_id = '" + transaction + "')");
        inBankB("delete from ledger_entry where transaction_id = '" + transaction + "'");
        inBankB("delete from concordat_fence where transaction_id = '" + transaction + "'");
        for (String branch : List.of("1", "2")) {
            crashFixture
                    .coordinators()
                    .resolve(scenarioSteps.node(0), transaction, branch, "aborted", "undone by hand");
        }
        Violation.unlessEmpty(crashFixture.verifier().verifyLedgers());
    }

    private String preparedAtBankB() {
        String transaction = crashFixture.client().newId();
        URI bank = crashFixture.stack().bankB().url();
        boolean worked = crashFixture.client().postEntry(bank, transaction, "1", crashFixture.nextAccount(), "-1.00")
                        == RetryingInitiator.PostingResult.PREPARED
                && crashFixture.client().postEntry(bank, transaction, "2", crashFixture.nextAccount(), "1.00")
                        == RetryingInitiator.PostingResult.PREPARED;
        if (!worked) {
            throw new IllegalStateException("the work failed");
        }
        return transaction;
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
    void prepareResponseLost(DatabaseProxy.Loss loss) {
        Undecided work = prepareWhile(loss);
        boolean done = loss == DatabaseProxy.Loss.REPLY;
        Violation.unless(
                work.result()
                        == (done ? RetryingInitiator.PostingResult.PREPARED : RetryingInitiator.PostingResult.REFUSED),
                "S4: of a branch whose PREPARE was " + (done ? "done" : "lost") + " is told " + work.result());
        RetryingInitiator.Outcome ended = done
                ? crashFixture.client().commit(work.transaction(), scenarioSteps.node(0))
                : crashFixture.client().abort(work.transaction(), scenarioSteps.node(0));
        Violation.unless(ended.committed() == done, "it was decided otherwise than all had voted");
        Violation.unlessEmpty(crashFixture.verifier().verify(ended));
    }

    /**
     * P3: the PREPARE of a broken connection executes after its branch was reported as lost, or even after its abort.
     */
    void latePrepare(boolean afterTheAbort) {
        Undecided work = prepareWhile(DatabaseProxy.Loss.LATE);
        Violation.unless(
                work.result() == RetryingInitiator.PostingResult.REFUSED,
                "S4: of a branch that nothing is known of is told " + work.result());
        if (afterTheAbort) {
            crashFixture.client().abort(work.transaction(), scenarioSteps.node(0));
            scenarioSteps.awaitAborted(work.transaction());
            work.broken().release();
            Violation.unless(
                    crashFixture.ledgers().prepared().isEmpty(), "S11: prepared after its abort was acknowledged");
        } else {
            work.broken().release();
            if (crashFixture.ledgers().prepared().size() != 2) {
                throw new IllegalStateException(
                        "it is not prepared: " + crashFixture.ledgers().prepared());
            }
            crashFixture.client().abort(work.transaction(), scenarioSteps.node(0));
        }
        Violation.unlessEmpty(crashFixture.verifier().verify(new RetryingInitiator.Outcome(work.transaction(), false)));
    }

    private record Undecided(String transaction, RetryingInitiator.PostingResult result, DatabaseProxy.Break broken) {}

    /** Writes at both banks while the second bank's database connection breaks. */
    private Undecided prepareWhile(DatabaseProxy.Loss loss) {
        int account = crashFixture.nextAccount();
        String transaction = crashFixture.client().newId();
        crashFixture.client().postEntry(crashFixture.stack().bankA().url(), transaction, "1", account, "-1.00");
        DatabaseProxy.Break broken = crashFixture.databaseProxy().breakAt("prepare transaction", loss);
        RetryingInitiator.PostingResult result =
                crashFixture.client().postEntry(crashFixture.stack().bankB().url(), transaction, "2", account, "1.00");
        broken.awaitBroken();
        return new Undecided(transaction, result, broken);
    }

    /** P9: the work fails unnoticed, so that PREPARE would roll it back silently. */
    void undetectedWorkFailure() {
        crashFixture
                .trigger(crashFixture.stack().bankB())
                .arm(CrashPoint.P2_WORKED_AND_NOT_PREPARED.name(), Action.SPOIL);
        String transaction = crashFixture.client().newId();
        boolean voted = crashFixture.client().work(transaction, crashFixture.nextAccount());
        crashFixture.trigger(crashFixture.stack().bankB()).awaitReached();
        Violation.unless(!voted, "S4: a branch whose work has failed says that it is prepared");
        Violation.unlessEmpty(
                crashFixture.verifier().verify(crashFixture.client().abort(transaction, scenarioSteps.node(0))));
    }

    /** P9: a deferred constraint fails at PREPARE. */
    void aConstraintFailsAtPrepare() {
        String transaction = crashFixture.client().newId();
        inBankB("""
                create function refuse() returns trigger language plpgsql as
                $$ begin raise exception 'refused at the end'; end $$;
                create constraint trigger refuse after insert on ledger_entry deferrable initially deferred
                for each row execute function refuse()""");
        try {
            Violation.unless(
                    !crashFixture.client().work(transaction, crashFixture.nextAccount()),
                    "S4: a branch whose constraint does not hold says that it is prepared");
        } finally {
            inBankB("drop function refuse() cascade");
        }
        Violation.unlessEmpty(
                crashFixture.verifier().verify(crashFixture.client().abort(transaction, scenarioSteps.node(0))));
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
