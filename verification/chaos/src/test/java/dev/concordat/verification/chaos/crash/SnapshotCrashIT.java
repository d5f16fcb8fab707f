package dev.concordat.verification.chaos.crash;

import static dev.concordat.verification.chaos.crash.ScenarioSteps.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.verification.support.JavaProcess;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills a follower, or cuts its power, at each step of installing a snapshot. It must rejoin with one start.
 * {@code crash.points} selects points, and {@code crash.ways} one of the two failures.
 */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("crash")
class SnapshotCrashIT {

    private final CrashFixture fixture = SharedCrashFixture.get();
    private final ScenarioSteps steps = new ScenarioSteps(fixture);

    static Stream<Arguments> rows() {
        String ways = System.getProperty("crash.ways", "");
        return Stream.of("kill", "power-cut")
                .filter(way -> ways.isEmpty() || ways.equals("all") || ways.contains(way))
                .flatMap(way -> Stream.of(SnapshotPoint.values())
                        .filter(point -> point.name().matches(System.getProperty("crash.points", ".*")))
                        .map(point -> Arguments.of(FailureMode.named(way), point)));
    }

    @AfterEach
    void heal() {
        fixture.heal();
    }

    @ParameterizedTest(name = "{0} {1}", allowZeroInvocations = true)
    @MethodSource("rows")
    void followerRejoinsAfterAFailureWhileInstallingASnapshot(FailureMode mode, SnapshotPoint point) {
        assumeTrue(mode == FailureMode.KILL || fixture.hasDisks(), DiskPrerequisites::text);
        fixture.verifier().tolerateErrors(false);
        steps.awaitService();
        JavaProcess victim = killFollowerAndPurgeItsEntries();

        fixture.trigger(victim).arm(point.name(), mode.action());
        victim.start();
        fixture.trigger(victim).awaitReached();
        if (mode == FailureMode.POWER_CUT) {
            fixture.disks().cutPower(victim);
        }
        victim.awaitExit(LIMIT);
        victim.start();
        victim.awaitReady();

        // Every node must report this transaction, which the victim can only have from the log.
        assertThat(fixture.verifier().verify(steps.carried())).isEmpty();
    }

    /** A new term closes the others' segments, and their snapshots then purge them. */
    private JavaProcess killFollowerAndPurgeItsEntries() {
        JavaProcess leader = fixture.leader();
        List<JavaProcess> followers = fixture.followersOf(leader);
        // The steps query the first node, so that one must stay up.
        JavaProcess victim = followers.getLast();
        JavaProcess successor = followers.getFirst();
        victim.kill();
        steps.awaitService();
        await().atMost(LIMIT).until(() -> {
            fixture.coordinators().transferLeadership(leader.name(), successor.name());
            return fixture.leader() == successor;
        });
        steps.awaitService();
        fixture.coordinators().snapshot(leader.name());
        fixture.coordinators().snapshot(successor.name());
        return victim;
    }
}
