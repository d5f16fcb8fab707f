package dev.concordat.verification.chaos.crash;

import static dev.concordat.protocol.PrepareMode.ON_REQUEST;
import static dev.concordat.protocol.PrepareMode.ON_RETURN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.protocol.PrepareMode;
import dev.concordat.verification.chaos.crash.agent.CrashPointHelper.Action;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.support.JavaProcess;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects a failure at every crash point of a conversation, and at some with early prepare, in the ways that {@code crash.ways}
 * lists ({@code all} for all). Afterwards all parties must agree on the outcome, nothing may be left, and money must be
 * conserved. Without that property, the test kills at a subset of the points. {@code crash.points} selects points by a regular
 * expression.
 */
@Tag("slow")
@Tag("crash")
class CrashMatrixIT {

    /** Long enough for processes to start on a busy machine. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** The pause of any process except the leader, which is paused until another node is elected. */
    private static final int PAUSE_MILLIS = 1_500;

    /** The exit code of a node that cannot apply a log entry (contract.md, section 5). */
    private static final int LOG_CANNOT_BE_TRUSTED = 2;

    /** Empty for a short run. */
    private static final String NAMED = System.getProperty("crash.ways", "");

    private static final List<FailureMode> WAYS = switch (NAMED) {
        case "" -> List.of(FailureMode.KILL);
        case "all" -> List.of(FailureMode.values());
        default -> Arrays.stream(NAMED.split(",")).map(FailureMode::named).toList();
    };

    private static CrashFixture crashFixture;

    static Stream<Arguments> rows() {
        return NAMED.isEmpty()
                ? Stream.concat(
                        rowsOf(ON_REQUEST, CrashPoint.SHORT_RUN),
                        rowsOf(ON_RETURN, Set.of(CrashPoint.P4_PREPARED_AND_NOT_VOTED)))
                : Stream.concat(
                        rowsOf(ON_REQUEST, EnumSet.allOf(CrashPoint.class)),
                        rowsOf(ON_RETURN, CrashPoint.WITH_EARLY_PREPARE));
    }

    private static Stream<Arguments> rowsOf(PrepareMode mode, Set<CrashPoint> points) {
        return WAYS.stream()
                .flatMap(failureMode -> points.stream()
                        .filter(point -> point.name().matches(System.getProperty("crash.points", ".*")))
                        .filter(failureMode::appliesTo)
                        .map(point -> Arguments.of(failureMode, point, mode)));
    }

    @BeforeAll
    static void start() {
        crashFixture = SharedCrashFixture.get();
    }

    @AfterAll
    static void audit() {
        assertThat(crashFixture.verifier().verifyAbandoned()).isEmpty();
        assertThat(crashFixture.verifier().audit()).isEmpty();
    }

    @AfterEach
    void heal() {
        crashFixture.heal();
    }

    @ParameterizedTest(name = "{0} {1} {2}")
    @MethodSource("rows")
    void systemRecoversConsistentlyFromFailureAtCrashPoint(
            FailureMode failureMode, CrashPoint point, PrepareMode mode) {
        assumeTrue(point.isAvailable(), "needs MariaDB");
        assumeTrue(
                failureMode != FailureMode.POWER_CUT || DiskPrerequisites.MISSING.isEmpty(), DiskPrerequisites::text);
        new ScenarioSteps(crashFixture).awaitService();
        crashFixture.verifier().tolerateErrors(failureMode == FailureMode.THROW);
        JavaProcess leader = crashFixture.leader();
        JavaProcess victim = crashFixture.process(point.victim(), leader);
        int account = crashFixture.nextAccount();
        List<Long> before = balances(account);
        crashFixture.trigger(victim).arm(point.name(), point.isAlone() ? Action.HOLD : failureMode.action());

        CompletableFuture<RetryingInitiator.Outcome> outcome = CompletableFuture.supplyAsync(
                () -> crashFixture.client().run(point, mode, leader.name(), account),
                task -> Thread.ofVirtual().start(task));
        if (point.workload() == CrashPoint.Workload.SNAPSHOT) {
            outcome.join();
            // The response comes only after the snapshot is written, so it may never arrive.
            var unused = CompletableFuture.runAsync(
                    () -> crashFixture.coordinators().snapshot(leader.name()),
                    task -> Thread.ofVirtual().start(task));
        }
        crashFixture.trigger(victim).awaitReached();
        injectFailure(failureMode, point, victim, leader);
        crashFixture.heal();

        RetryingInitiator.Outcome ended = outcome.join();
        crashFixture.heal();
        assertThat(crashFixture.verifier().verify(ended)).isEmpty();
        long moved = ended.committed() ? 100 : 0;
        assertThat(balances(account)).containsExactly(before.get(0) - moved, before.get(1) + moved);
        point.expected(failureMode)
                .ifPresent(expected -> assertThat(ended.committed()).isEqualTo(expected));
    }

    private static void injectFailure(
            FailureMode failureMode, CrashPoint point, JavaProcess victim, JavaProcess leader) {
        if (point.isAlone()) {
            // The held thread has the log's lock, so nothing has been sent yet. With the followers stopped, the
            // appended entry reaches only the leader's own disk.
            crashFixture.followersOf(leader).forEach(follower -> CrashFixture.signal("STOP", follower));
            Sleep.millis(200);
        }
        switch (failureMode) {
            case KILL -> {
                if (point.isAlone()) {
                    victim.kill();
                }
                await().atMost(LIMIT).until(() -> !victim.isAlive());
            }
            case THROW -> {
                if (point == CrashPoint.C12_WHILE_THE_DECISION_IS_APPLIED) {
                    await().atMost(LIMIT).until(() -> victim.exitCode().orElse(0) == LOG_CANNOT_BE_TRUSTED);
                }
            }
            case PAUSE -> {
                CrashFixture.signal("STOP", victim);
                resume(point, leader);
                if (victim == leader) {
                    await().atMost(LIMIT).until(() -> crashFixture.isLedByAnotherThan(leader));
                } else {
                    Sleep.millis(PAUSE_MILLIS);
                }
                CrashFixture.signal("CONT", victim);
                crashFixture.trigger(victim).release();
            }
            case POWER_CUT -> crashFixture.disks().cutPower(victim);
        }
        resume(point, leader);
    }

    private static void resume(CrashPoint point, JavaProcess leader) {
        if (point.isAlone()) {
            crashFixture.followersOf(leader).forEach(follower -> CrashFixture.signal("CONT", follower));
        }
    }

    private static List<Long> balances(int account) {
        return List.of(
                crashFixture.ledgers().balance(0, account),
                crashFixture.ledgers().balance(1, account));
    }
}
