package dev.concordat.verification.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.chaos.crash.agent.CrashPointHelper;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.support.JavaProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The crash matrix of concurrent conversations, whose commits share a request and prepare orders.
 * {@code crash.points} selects points.
 */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("crash")
class CommitBatchCrashIT {

    /** The starter batches commits only while more than four are in flight. */
    private static final int CALLERS = 12;

    private static final long CENTS = 100;
    private static final Pattern COMMITTED = Pattern.compile("transaction=(\\w+), status=200");

    private final CrashFixture fixture = SharedCrashFixture.get();

    static Stream<Arguments> rows() {
        return Stream.of(FailureMode.THROW, FailureMode.KILL)
                .flatMap(mode -> Stream.of(BatchPoint.values())
                        .filter(point -> point.name().matches(System.getProperty("crash.points", ".*")))
                        .map(point -> Arguments.of(mode, point)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("rows")
    void callersAndDatabasesAgreeAfterAFailure(FailureMode mode, BatchPoint point) {
        new ScenarioSteps(fixture).awaitService();
        JavaProcess victim = arm(mode, point);
        Map<String, Long> expected = new HashMap<>(fixture.ledgers().balances());
        AtomicBoolean stopped = new AtomicBoolean();
        Map<Integer, CompletableFuture<List<String>>> callers = new HashMap<>();

        for (int i = 0; i < CALLERS; i++) {
            int account = fixture.nextAccount();
            callers.put(account, ScenarioSteps.async(() -> transferUntil(stopped, account)));
        }
        try {
            victim = awaitFailure(victim, mode, point);
        } finally {
            stopped.set(true);
        }
        if (mode == FailureMode.KILL) {
            victim.awaitExit(ScenarioSteps.LIMIT);
        }
        fixture.heal();

        List<String> acknowledged = new ArrayList<>();
        callers.forEach((account, caller) -> {
            List<String> transactions = caller.join();
            acknowledged.addAll(transactions);
            expected.merge("bank-a/" + account, -CENTS * transactions.size(), Long::sum);
            expected.merge("bank-b/" + account, CENTS * transactions.size(), Long::sum);
        });
        assertThat(fixture.verifier().verifyLedgers()).isEmpty();
        assertThat(fixture.ledgers().balances()).isEqualTo(expected);
        assertBatchOutcomes(mode, point, fixture.trigger(victim).seen(), acknowledged);
    }

    private JavaProcess arm(FailureMode mode, BatchPoint point) {
        JavaProcess victim = fixture.process(point.victim(), fixture.leader());
        fixture.trigger(victim).arm(point.name(), mode.action());
        return victim;
    }

    /** Returns the process that has failed. The load can cause an election before the first batch, so the point follows the leader. */
    private JavaProcess awaitFailure(JavaProcess first, FailureMode mode, BatchPoint point) {
        JavaProcess victim = first;
        long deadline = System.nanoTime() + ScenarioSteps.LIMIT.toNanos();
        while (!fixture.trigger(victim).wasReached() && System.nanoTime() < deadline) {
            if (!victim.equals(fixture.process(point.victim(), fixture.leader()))
                    && fixture.trigger(victim).cancel()) {
                victim = arm(mode, point);
            }
            Sleep.millis(250);
        }
        fixture.trigger(victim).awaitReached();
        return victim;
    }

    /** Checks the transactions of the order or response at which the process failed. */
    private static void assertBatchOutcomes(
            FailureMode mode, BatchPoint point, String seen, List<String> acknowledged) {
        Set<String> batch = CrashPointHelper.transactionsIn(seen);
        assertThat(batch).hasSizeGreaterThan(1);
        if (point == BatchPoint.C7_BATCH_DECIDED_BEFORE_THE_RESPONSE) {
            assertThat(COMMITTED.matcher(seen).results().map(found -> found.group(1)))
                    .isNotEmpty()
                    .isSubsetOf(acknowledged);
        }
        if (point == BatchPoint.P2_SHARED_ORDER_POLLED_AND_NOT_EXECUTED && mode == FailureMode.KILL) {
            assertThat(batch).noneMatch(acknowledged::contains);
        }
    }

    /** Returns the transactions of the transfers that were reported as committed. All others were reported as aborted. */
    private List<String> transferUntil(AtomicBoolean stopped, int account) {
        List<String> committed = new ArrayList<>();
        while (!stopped.get()) {
            RetryingInitiator.Outcome outcome = fixture.client().transfer(account);
            if (outcome.committed()) {
                committed.add(String.valueOf(outcome.transaction()));
            }
        }
        return committed;
    }

    @AfterEach
    void heal() {
        fixture.heal();
    }

    @AfterAll
    void audit() {
        assertThat(fixture.verifier().audit()).isEmpty();
    }
}
