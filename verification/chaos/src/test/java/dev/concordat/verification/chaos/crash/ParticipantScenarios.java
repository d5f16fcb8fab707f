package dev.concordat.verification.chaos.crash;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.chaos.crash.agent.CrashPointHelper.Action;
import dev.concordat.verification.chaos.oracle.ObservedResult;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.stack.Findings;
import dev.concordat.verification.support.JavaProcess;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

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

    /** P7, S11: the abort arrives before the work is done, or before it is prepared. */
    void workAfterTheAbort(CrashPoint held) {
        int account = crashFixture.nextAccount();
        String transaction = crashFixture.client().newId();
        CrashTrigger crashTrigger = crashFixture.trigger(crashFixture.stack().bankB());
        crashTrigger.arm(held.name(), Action.HOLD);
        crashFixture.client().postEntry(crashFixture.stack().bankA().url(), transaction, "1", account, "-1.00");
        CompletableFuture<RetryingInitiator.PostingResult> late = ScenarioSteps.async(() ->
                crashFixture.client().postEntry(crashFixture.stack().bankB().url(), transaction, "2", account, "1.00"));
        crashTrigger.awaitReached();

        crashFixture.client().abort(transaction, scenarioSteps.node(0));
        scenarioSteps.awaitAborted(transaction);
        crashTrigger.release();

        Violation.unless(
                late.join() == RetryingInitiator.PostingResult.REFUSED,
                "S11: work that came after its abort was acknowledged is " + late.join());
        crashFixture.heal();
        Violation.unlessEmpty(crashFixture.verifier().verify(new RetryingInitiator.Outcome(transaction, false)));
    }

    /** P8: a second instance receives a branch that the first is working on, and must vote no. */
    void twoInstancesDoTheSameBranch() {
        JavaProcess second = crashFixture.secondBankB();
        try {
            int account = crashFixture.nextAccount();
            String transaction = crashFixture.client().newId();
            URI first = crashFixture.stack().bankB().url();
            crashFixture.client().postEntry(crashFixture.stack().bankA().url(), transaction, "1", account, "-1.00");
            CrashTrigger crashTrigger =
                    crashFixture.trigger(crashFixture.stack().bankB());
            crashTrigger.arm(CrashPoint.P2_WORKED_AND_NOT_PREPARED.name(), Action.HOLD);
            CompletableFuture<RetryingInitiator.PostingResult> held = ScenarioSteps.async(
                    () -> crashFixture.client().postEntry(first, transaction, "2", account, "1.00"));
            crashTrigger.awaitReached();
            RetryingInitiator.PostingResult other =
                    crashFixture.client().postEntry(second.url(), transaction, "2", account, "1.00");
            crashTrigger.release();
            Violation.unless(
                    held.join() == RetryingInitiator.PostingResult.PREPARED
                            && other == RetryingInitiator.PostingResult.REFUSED,
                    "S12: of two instances one says " + held.join() + ", the other " + other);
            RetryingInitiator.Outcome ended = crashFixture.client().commit(transaction, scenarioSteps.node(0));
            Violation.unlessEmpty(crashFixture.verifier().verify(ended));
        } finally {
            second.kill();
        }
    }

    /** P10: a participant is down. Its transaction waits, others do not, and an operator can resolve it. */
    void participantDown() {
        String transaction = crashFixture.client().newId();
        crashFixture.client().work(transaction, crashFixture.nextAccount());
        crashFixture.stack().bankB().kill();
        RetryingInitiator.Outcome ended = crashFixture.client().commit(transaction, scenarioSteps.node(0));
        Violation.unless(ended.committed(), "R1: a dead participant that has voted undid the commit");

        int account = crashFixture.nextAccount();
        int other = crashFixture.nextAccount();
        String local = crashFixture.client().newId();
        URI bankA = crashFixture.stack().bankA().url();
        boolean worked = crashFixture.client().postEntry(bankA, local, "1", account, "-1.00")
                        == RetryingInitiator.PostingResult.PREPARED
                && crashFixture.client().postEntry(bankA, local, "2", other, "1.00")
                        == RetryingInitiator.PostingResult.PREPARED;
        ObservedResult committed = scenarioSteps.decided(local, """
                {"branches":[{"branch":"1","participant":"bank-a","vote":"prepared"},
                {"branch":"2","participant":"bank-a","vote":"prepared"}]}""");
        Violation.unless(
                worked && committed == ObservedResult.COMMITTED, "L5: others wait for a participant that is gone");
        await().atMost(ScenarioSteps.LIMIT)
                .until(() -> scenarioSteps.states(local), List.of("committed", "committed")::equals);

        Violation.unless(
                scenarioSteps.view(transaction).path("status").asString("").equals("committing"),
                "R7: finished without the branch that is gone");
        await().atMost(ScenarioSteps.LIMIT).until(() -> {
            crashFixture
                    .coordinators()
                    .resolve(scenarioSteps.node(2), transaction, "2", "committed", "it is gone, and its books say so");
            return scenarioSteps.view(transaction).path("status").asString("").equals("committed");
        });
        crashFixture.heal();
        Violation.unlessEmpty(crashFixture.verifier().verify(ended));
    }

    /** P11: a participant does not respond to a prepare order in time. */
    void slowParticipant() {
        String transaction = crashFixture.client().newId();
        crashFixture.client().work(transaction, crashFixture.nextAccount());
        JavaProcess bank = crashFixture.stack().bankB();
        CrashFixture.signal("STOP", bank);
        ObservedResult observedResult = scenarioSteps.decided(transaction, """
                {"timeout":"PT2S","branches":[{"branch":"1","participant":"bank-a"},
                {"branch":"2","participant":"bank-b"}]}""");
        CrashFixture.signal("CONT", bank);
        Violation.unless(
                observedResult == ObservedResult.ABORTED, "R5: without a vote in time it is " + observedResult);
        Violation.unlessEmpty(crashFixture.verifier().verify(new RetryingInitiator.Outcome(transaction, false)));
    }

    /** S9, P10: a branch is unreachable for longer than the outcome retention. Requires a short retention. */
    void outageLongerThanRetention(Duration retention) {
        int account = crashFixture.nextAccount();
        String transaction = crashFixture.client().newId();
        crashFixture.client().work(transaction, account);
        crashFixture.stack().bankB().kill();
        RetryingInitiator.Outcome ended = crashFixture.client().commit(transaction, scenarioSteps.node(0));
        if (!ended.committed()) {
            throw new IllegalStateException("it was not committed");
        }
        Sleep.millis(retention.toMillis() * 3 / 2);
        crashFixture.heal();
        await().atMost(ScenarioSteps.LIMIT)
                .until(() -> crashFixture.ledgers().prepared().isEmpty());
        Findings findings = crashFixture.ledgers().audit();
        Violation.unless(
                findings.posted().contains(transaction) && findings.unbalanced().isEmpty(),
                "S1: acknowledged as committed, and not done everywhere: " + transaction);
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
