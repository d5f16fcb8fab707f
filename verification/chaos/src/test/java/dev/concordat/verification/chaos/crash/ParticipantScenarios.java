package dev.concordat.verification.chaos.crash;

import static dev.concordat.protocol.PrepareMode.ON_REQUEST;
import static dev.concordat.protocol.PrepareMode.ON_RETURN;
import static org.awaitility.Awaitility.await;

import dev.concordat.sample.driver.TransferClient;
import dev.concordat.verification.chaos.crash.DirectTransaction.Result;
import dev.concordat.verification.chaos.crash.agent.CrashPointHelper.Action;
import dev.concordat.verification.chaos.oracle.ObservedResult;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.support.JavaProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Fault-matrix scenarios in which a participant is late, duplicated, slow or down. Each throws a {@link Violation} if a
 * guarantee is broken.
 */
final class ParticipantScenarios {

    private final CrashFixture crashFixture;
    private final ScenarioSteps scenarioSteps;

    ParticipantScenarios(CrashFixture crashFixture) {
        this.crashFixture = crashFixture;
        this.scenarioSteps = new ScenarioSteps(crashFixture);
    }

    /** P7: the abort overtakes a call of a conversation. The branch that the call may open must not stay until its timeout. */
    void callAfterTheAbort() {
        DirectTransaction transaction = crashFixture.client().begin(ON_REQUEST);
        abortDuring(
                transaction,
                CrashPoint.P1_CALL_RECEIVED,
                () -> crashFixture.client().work(transaction, crashFixture.nextAccount()));
        verifyAborted(transaction);
    }

    /** P7, S11: the abort arrives while a held branch is about to prepare. */
    void voteAfterTheAbort() {
        DirectTransaction transaction = scenarioSteps.worked(ON_REQUEST);
        RetryingInitiator.Outcome ended = abortDuring(
                transaction,
                CrashPoint.P2_WORKED_AND_NOT_PREPARED,
                () -> crashFixture.client().commit(transaction, scenarioSteps.node(0)));
        Violation.unless(!ended.committed(), "S2: committed after its abort");
        Violation.unless(
                crashFixture.ledgers().prepared().stream().noneMatch(name -> name.contains(transaction.id())),
                "S11: prepared after its abort was acknowledged");
        verifyAborted(transaction);
    }

    /** P7, S11: with early prepare, the abort arrives before the work is done, or before it is prepared. */
    void workAfterTheAbort(CrashPoint held) {
        int account = crashFixture.nextAccount();
        DirectTransaction transaction = crashFixture.client().begin(ON_RETURN);
        transaction.post(crashFixture.stack().bankA(), "1", account, -100);
        Result late = abortDuring(
                transaction, held, () -> transaction.post(crashFixture.stack().bankB(), "2", account, 100));
        Violation.unless(late == Result.REFUSED, "S11: work that came after its abort was acknowledged is " + late);
        verifyAborted(transaction);
    }

    /** Holds the step at a point of bank-b until all branches have acknowledged an abort, and returns its result. */
    private <T> T abortDuring(DirectTransaction transaction, CrashPoint held, Supplier<T> step) {
        CrashTrigger crashTrigger = crashFixture.trigger(crashFixture.stack().bankB());
        crashTrigger.arm(held.name(), Action.HOLD);
        CompletableFuture<T> late = ScenarioSteps.async(step);
        crashTrigger.awaitReached();
        crashFixture.client().abort(transaction, scenarioSteps.node(0));
        scenarioSteps.awaitStatus(transaction.id(), "aborted");
        crashTrigger.release();
        return late.join();
    }

    private void verifyAborted(DirectTransaction transaction) {
        Violation.unlessEmpty(crashFixture.verifier().verify(new RetryingInitiator.Outcome(transaction.id(), false)));
    }

    /** A1: an initiator with early prepare dies permanently when both banks have prepared. */
    void initiatorDiesAfterEarlyPrepare() {
        Map<String, Long> before = crashFixture.ledgers().balances();
        CrashTrigger crashTrigger = crashFixture.trigger(crashFixture.stack().bankB());
        JavaProcess initiator = crashFixture.stack().startTransferInstance(List.of("--transfer.early-prepare=true"));
        try {
            TransferClient client = new TransferClient(initiator.url());
            String request = RetryingInitiator.transferRequest(crashFixture.nextAccount());
            crashTrigger.arm(CrashPoint.P4_PREPARED_AND_NOT_VOTED.name(), Action.HOLD);
            var unused = ScenarioSteps.async(
                    () -> client.send(request, UUID.randomUUID().toString()));
            crashTrigger.awaitReached();
        } finally {
            initiator.kill();
        }
        crashTrigger.release();
        Violation.unlessEmpty(crashFixture.verifier().verifyLedgers());
        Violation.unless(crashFixture.ledgers().balances().equals(before), "A1: money has moved without a commit");
    }

    /** P8: with early prepare, a second instance receives a branch that the first is working on, and must vote no. */
    void twoInstancesDoTheSameBranch() {
        JavaProcess second = crashFixture.secondBankB();
        try {
            int account = crashFixture.nextAccount();
            DirectTransaction transaction = crashFixture.client().begin(ON_RETURN);
            JavaProcess first = crashFixture.stack().bankB();
            transaction.post(crashFixture.stack().bankA(), "1", account, -100);
            CrashTrigger crashTrigger = crashFixture.trigger(first);
            crashTrigger.arm(CrashPoint.P2_WORKED_AND_NOT_PREPARED.name(), Action.HOLD);
            CompletableFuture<Result> held = ScenarioSteps.async(() -> transaction.post(first, "2", account, 100));
            crashTrigger.awaitReached();
            Result other = transaction.post(second, "2", account, 100);
            crashTrigger.release();
            Violation.unless(
                    held.join() == Result.ACCEPTED && other == Result.REFUSED,
                    "S12: of two instances one says " + held.join() + ", the other " + other);
            RetryingInitiator.Outcome ended = crashFixture.client().commit(transaction, scenarioSteps.node(0));
            Violation.unlessEmpty(crashFixture.verifier().verify(ended));
        } finally {
            second.kill();
        }
    }

    /** P10: a participant is down. Its transaction waits, others do not, and an operator can resolve it. */
    void participantDown() {
        String transaction = commitWhileBankBDies();

        DirectTransaction local = scenarioSteps.workedAt(crashFixture.stack().bankA());
        Violation.unless(
                crashFixture.client().commit(local, scenarioSteps.node(0)).committed(),
                "L5: others wait for a participant that is gone");
        scenarioSteps.awaitStatus(local.id(), "committed");

        Violation.unless(
                scenarioSteps.status(transaction).equals("committing"), "R7: finished without the branch that is gone");
        await().atMost(ScenarioSteps.LIMIT).until(() -> {
            crashFixture
                    .coordinators()
                    .resolve(scenarioSteps.node(2), transaction, "2", "committed", "it is gone, and its books say so");
            return scenarioSteps.status(transaction).equals("committed");
        });
        crashFixture.heal();
        Violation.unlessEmpty(crashFixture.verifier().verify(new RetryingInitiator.Outcome(transaction, true)));
    }

    /** Kills bank-b after its vote, and returns the id of the committed conversation. */
    private String commitWhileBankBDies() {
        DirectTransaction transaction = scenarioSteps.worked(ON_REQUEST);
        RetryingInitiator.Outcome ended =
                scenarioSteps.commitWithFault(transaction, crashFixture.stack().bankB()::kill);
        Violation.unless(ended.committed(), "R1: a dead participant that has voted undid the commit");
        return transaction.id();
    }

    /** P11: a participant does not respond to a prepare order in time. */
    void slowParticipant() {
        DirectTransaction transaction = scenarioSteps.worked(ON_REQUEST);
        JavaProcess bank = crashFixture.stack().bankB();
        CrashFixture.signal("STOP", bank);
        RetryingInitiator.Outcome ended = crashFixture
                .client()
                .commit(
                        transaction,
                        scenarioSteps.node(0),
                        "{\"timeout\":\"PT2S\",\"await\":\"decision\",\"branches\":" + transaction.branches(false)
                                + "}");
        CrashFixture.signal("CONT", bank);
        Violation.unless(!ended.committed(), "R5: committed without a vote in time");
        verifyAborted(transaction);
    }

    /** S9, P10: a branch is unreachable for longer than the outcome retention. Requires a short retention. */
    void outageLongerThanRetention(Duration retention) {
        String transaction = commitWhileBankBDies();
        Sleep.millis(retention.toMillis() * 3 / 2);
        crashFixture.heal();
        await().atMost(ScenarioSteps.LIMIT)
                .until(() -> crashFixture.ledgers().prepared().isEmpty());
        Violation.unlessEmpty(crashFixture.outcomes().violations());
        // C10: only now may the transaction be forgotten, and every node forgets it.
        for (int i = 0; i < 3; i++) {
            String node = scenarioSteps.node(i);
            await().atMost(retention.plus(ScenarioSteps.LIMIT))
                    .until(
                            () -> crashFixture.coordinators().get("judge", node, transaction),
                            ObservedResult.FORGOTTEN::equals);
        }
        Violation.unlessEmpty(crashFixture.verifier().verifyLedgers());
    }
}
