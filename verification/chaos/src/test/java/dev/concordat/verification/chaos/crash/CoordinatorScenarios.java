package dev.concordat.verification.chaos.crash;

import static dev.concordat.protocol.PrepareMode.ON_REQUEST;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.PrepareMode;
import dev.concordat.verification.chaos.crash.agent.CrashPointHelper.Action;
import dev.concordat.verification.chaos.oracle.ObservedResult;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.support.JavaProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/**
 * Fault-matrix scenarios for coordinator responses: under concurrent requests, under a flood of requests, and after a
 * node failure. Each throws a {@link Violation} if a guarantee is broken.
 */
final class CoordinatorScenarios {

    private static final int REQUESTERS = 8;

    /** The point at which a leader checks whether it is still the leader. */
    private static final String LOOKS_WHETHER_IT_LEADS = "LOOKS_WHETHER_IT_LEADS";

    /** The agent rule for that point. */
    static final String RULE = """
            RULE LOOKS_WHETHER_IT_LEADS
            CLASS org.apache.ratis.server.impl.LeaderStateImpl
            METHOD checkLeadership
            HELPER dev.concordat.verification.chaos.crash.agent.CrashPointHelper
            AT ENTRY
            IF reached("LOOKS_WHETHER_IT_LEADS", $0, "")
            DO throw new java.lang.IllegalStateException("not asked for")
            ENDRULE
            """;

    private final CrashFixture crashFixture;
    private final ScenarioSteps scenarioSteps;

    CoordinatorScenarios(CrashFixture crashFixture) {
        this.crashFixture = crashFixture;
        this.scenarioSteps = new ScenarioSteps(crashFixture);
    }

    /**
     * H1: a client begins many transactions and commits none. Each must be rejected or aborted at its deadline, no node
     * may crash, and other clients must make progress.
     */
    void begunAndNeverCommitted(int times) {
        // Lasts until the last begin at 1,000 per second. On a slower machine, not all transactions are open at the
        // same time.
        Duration timeout = Duration.ofSeconds(10).plusMillis(times);
        List<Long> before = processes();
        long begin = System.nanoTime();
        FloodingClient floodingClient = new FloodingClient(crashFixture.stack().coordinators().stream()
                .map(JavaProcess::url)
                .toList());
        CompletableFuture<Map<Integer, Integer>> begins =
                ScenarioSteps.async(() -> floodingClient.begin(times, timeout));
        List<RetryingInitiator.Outcome> others = new ArrayList<>();
        while (!begins.isDone()) {
            others.add(scenarioSteps.carried());
            Sleep.millis(500);
        }
        Map<Integer, Integer> responses = begins.join();
        long committed =
                others.stream().filter(RetryingInitiator.Outcome::committed).count();
        System.out.println("begun and never committed: " + responses + " in " + secondsSince(begin) + " s, meanwhile "
                + committed + " of " + others.size() + " others committed");
        Violation.unless(
                responses.containsKey(201)
                        && Set.of(201, 429, 503, 504).containsAll(responses.keySet())
                        && responses.values().stream()
                                        .mapToInt(Integer::intValue)
                                        .sum()
                                == times,
                "H1: " + times + " begins were answered " + responses);
        Violation.unless(committed * 2 > others.size(), "H1: of " + others.size() + " others " + committed + " got on");

        await().atMost(timeout.plus(ScenarioSteps.LIMIT)).until(() -> count("active") == 0 && count("aborting") == 0);
        System.out.println("nothing of it is open after " + secondsSince(begin) + " s, timeouts " + timeout);
        Violation.unless(count("aborted") > 0, "H1: what was begun and not committed is not aborted");
        // The heaps are bounded (-Xmx), and a process that runs out of memory exits.
        Violation.unless(
                processes().equals(before)
                        && crashFixture.stack().coordinators().stream().allMatch(JavaProcess::isAlive),
                "H1: a coordinator died of it");
        others.forEach(outcome -> Violation.unlessEmpty(crashFixture.verifier().verifyResponses(outcome)));
        Violation.unlessEmpty(crashFixture.verifier().verify(scenarioSteps.carried()));
    }

    private static long secondsSince(long begin) {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin);
    }

    /** Returns the number of transactions with the status on the first page, or -1 if there is no response. */
    private int count(String status) {
        JsonNode items = crashFixture
                .coordinators()
                .getJson(scenarioSteps.node(0), "/v1/transactions?limit=1&status=" + status)
                .path("items");
        return items.isArray() ? items.size() : -1;
    }

    private List<Long> processes() {
        return crashFixture.stack().coordinators().stream()
                .map(JavaProcess::pid)
                .toList();
    }

    /** A2: two nodes receive the same commit concurrently. */
    void concurrentCommits(PrepareMode mode) {
        DirectTransaction transaction = scenarioSteps.worked(mode);
        CompletableFuture<RetryingInitiator.Outcome> other =
                ScenarioSteps.async(() -> crashFixture.client().commit(transaction, scenarioSteps.node(1)));
        RetryingInitiator.Outcome one = crashFixture.client().commit(transaction, scenarioSteps.node(0));
        Violation.unless(one.committed() && other.join().committed(), "S15: the two were told different things");
        Violation.unlessEmpty(crashFixture.verifier().verify(one));
    }

    /** A3: a commit and an abort arrive concurrently. */
    void concurrentCommitAndAbort(PrepareMode mode, int times) {
        List<RetryingInitiator.Outcome> all = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            DirectTransaction transaction = scenarioSteps.worked(mode);
            CompletableFuture<RetryingInitiator.Outcome> abort =
                    ScenarioSteps.async(() -> crashFixture.client().abort(transaction, scenarioSteps.node(1)));
            RetryingInitiator.Outcome commit = crashFixture.client().commit(transaction, scenarioSteps.node(0));
            Violation.unless(
                    commit.committed() == abort.join().committed(),
                    "S2: commit and abort of " + transaction + " both won");
            all.add(commit);
        }
        Violation.unlessEmpty(crashFixture.verifier().verifyLedgers());
        all.forEach(outcome -> Violation.unlessEmpty(crashFixture.verifier().verifyResponses(outcome)));
    }

    /**
     * S14: a leader is paused while a new one is elected and decides. It then resumes and serves reads before it checks
     * its leadership.
     */
    void pausedLeaderServesNoStaleReads(int times) {
        for (int i = 0; i < times; i++) {
            JavaProcess leader = crashFixture.leader();
            String other = crashFixture.followersOf(leader).getFirst().name();
            DirectTransaction transaction = crashFixture.client().begin(ON_REQUEST);
            crashFixture.trigger(leader).arm(LOOKS_WHETHER_IT_LEADS, Action.HOLD);
            crashFixture.trigger(leader).awaitReached();
            // After this read, the leader has confirmed everything that is committed.
            crashFixture.coordinators().get("judge", leader.name(), transaction.id());
            CrashFixture.signal("STOP", leader);
            await().atMost(ScenarioSteps.LIMIT).until(() -> crashFixture.isLedByAnotherThan(leader));
            crashFixture.client().abort(transaction, other);
            List<CompletableFuture<ObservedResult>> requests = new ArrayList<>();
            for (int k = 0; k < REQUESTERS; k++) {
                requests.add(ScenarioSteps.async(
                        () -> crashFixture.coordinators().get("judge", leader.name(), transaction.id())));
            }
            CrashFixture.signal("CONT", leader);
            Sleep.millis(300);
            crashFixture.trigger(leader).release();
            List<ObservedResult> reported =
                    requests.stream().map(CompletableFuture::join).toList();
            Violation.unless(
                    !reported.contains(ObservedResult.ABSENT) && !reported.contains(ObservedResult.ACTIVE),
                    "S14: aborted by one leader, and then told by the one before: " + reported);
            if (!reported.contains(ObservedResult.ABORTED)) {
                throw new IllegalStateException("nobody was told anything: " + reported);
            }
            crashFixture.heal();
        }
    }

    /** S14: after one node acknowledges a decision, the next call to any other node sees it. */
    void readsAreRecent(int times) {
        for (int i = 0; i < times; i++) {
            DirectTransaction transaction = crashFixture.client().begin(ON_REQUEST);
            crashFixture.client().abort(transaction, scenarioSteps.node(i));
            for (int other = 1; other <= 2; other++) {
                ObservedResult observedResult =
                        crashFixture.verifier().reportedOutcome(scenarioSteps.node(i + other), transaction.id());
                Violation.unless(
                        observedResult == ObservedResult.ABORTED,
                        "S14: aborted at one node, and then " + observedResult + " at another: " + transaction);
            }
        }
    }

    /** F1: a follower crashes again while it catches up. */
    void followerCrashDuringCatchUp() {
        JavaProcess follower = crashFixture.followersOf(crashFixture.leader()).getFirst();
        follower.kill();
        for (int i = 0; i < 5; i++) {
            scenarioSteps.carried();
        }
        crashFixture.trigger(follower).arm(CrashPoint.F1_FLUSHED_BEFORE_THE_FOLLOWER_RESPONDS.name(), Action.HALT);
        follower.start();
        crashFixture.trigger(follower).awaitReached();
        await().atMost(ScenarioSteps.LIMIT).until(() -> !follower.isAlive());
        crashFixture.heal();
        Violation.unlessEmpty(crashFixture.verifier().verify(scenarioSteps.carried()));
    }
}
