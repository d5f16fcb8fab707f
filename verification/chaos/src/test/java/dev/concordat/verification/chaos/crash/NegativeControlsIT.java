package dev.concordat.verification.chaos.crash;

import static dev.concordat.protocol.PrepareMode.ON_REQUEST;
import static dev.concordat.protocol.PrepareMode.ON_RETURN;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Negative controls: each of seven mutants must be detected by its scenario, or the scenarios prove nothing. A mutant
 * is created by an agent rule or by a disk that skips flushes. The unmodified build passes each scenario, here or in
 * {@link FaultMatrixIT}. The test takes minutes, so a default build skips it.
 */
@EnabledIfSystemProperty(named = "crash.ways", matches = "all")
@Tag("crash")
@Tag("campaign")
class NegativeControlsIT {

    private static final Duration RETENTION = Duration.ofSeconds(8);
    private static final Setup SHORT_RETENTION = Setup.DEFAULT
            .with("--concordat.max-lifetime=" + RETENTION)
            .with("--concordat.outcome-retention=" + RETENTION);

    /**
     * A mutant.
     *
     * @param name the display name
     * @param setup the setup that injects the defect
     * @param scenarios the scenarios that must each detect it
     * @param property the property that they must report as violated
     */
    record Mutant(String name, Setup setup, List<Consumer<CrashFixture>> scenarios, String property) {

        Mutant(String name, Setup setup, Consumer<CrashFixture> scenario, String property) {
            this(name, setup, List.of(scenario), property);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Mutant> builds() {
        return Stream.of(
                new Mutant(
                        "flushes are pretended",
                        Setup.DEFAULT.withDisksIgnoringFsync(),
                        NegativeControlsIT::powerCut,
                        "S5"),
                new Mutant(
                        "the fence is off",
                        Setup.DEFAULT.withMutation("""
                        RULE an abort of what is not prepared counts as done, without a tombstone
                        CLASS dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan
                        METHOD onFenceLookup
                        AT ENTRY
                        IF $1 == null AND $0.type().order() == dev.concordat.participant.internal.transaction.branch.Order.ABORT
                        DO $1 = dev.concordat.participant.internal.transaction.branch.FenceKind.TOMBSTONE
                        ENDRULE
                        """),
                        List.of(
                                crashFixture -> new ParticipantScenarios(crashFixture).voteAfterTheAbort(),
                                crashFixture -> new ParticipantScenarios(crashFixture)
                                        .workAfterTheAbort(CrashPoint.P2_WORKED_AND_NOT_PREPARED)),
                        "S11"),
                new Mutant(
                        "commits are over, and forgotten, when they are decided",
                        SHORT_RETENTION.withMutation("""
                        RULE no branch counts as open
                        CLASS dev.concordat.coordinator.transaction.Branches
                        METHOD anyOpen
                        AT ENTRY
                        IF true
                        DO RETURN false
                        ENDRULE
                        """),
                        NegativeControlsIT::longOutage,
                        "S1"),
                new Mutant(
                        "a branch is prepared without a guard",
                        Setup.DEFAULT.withMutation("""
                        RULE nothing goes before PREPARE
                        CLASS dev.concordat.participant.internal.jdbc.postgresql.PrepareBatch
                        METHOD sql
                        AT ENTRY
                        IF true
                        DO RETURN "prepare transaction '" + $1.format() + "'"
                        ENDRULE
                        """),
                        List.of(
                                crashFixture -> new DatabaseScenarios(crashFixture).undetectedWorkFailure(ON_REQUEST),
                                crashFixture -> new DatabaseScenarios(crashFixture).undetectedWorkFailure(ON_RETURN)),
                        "S4"),
                new Mutant(
                        "the marker is not looked at",
                        Setup.DEFAULT.withMutation("""
                        RULE what is not prepared counts as committed
                        CLASS dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan
                        METHOD onFenceLookup
                        AT ENTRY
                        IF $1 == null AND $0.type().order() == dev.concordat.participant.internal.transaction.branch.Order.COMMIT
                        DO $1 = dev.concordat.participant.internal.transaction.branch.FenceKind.WORK
                        ENDRULE
                        """),
                        crashFixture -> new DatabaseScenarios(crashFixture).completedManually(false),
                        "S6"),
                new Mutant(
                        "a leader does not ask whether it leads",
                        Setup.DEFAULT.withMutation("""
                        RULE every read counts as confirmed
                        CLASS org.apache.ratis.server.impl.ReadIndexHeartbeats
                        METHOD addAppendEntriesListener
                        AT ENTRY
                        IF true
                        DO RETURN null
                        ENDRULE
                        """),
                        crashFixture -> new CoordinatorScenarios(crashFixture).pausedLeaderServesNoStaleReads(20),
                        "S14"),
                new Mutant(
                        "reads do not ask the leader",
                        Setup.DEFAULT.withMutation("""
                        RULE a node answers from its own state
                        CLASS dev.concordat.coordinator.log.raft.LinearizableReader
                        METHOD read
                        AT ENTRY
                        IF true
                        DO RETURN java.util.concurrent.CompletableFuture.completedFuture($0.replica.applied().state())
                        ENDRULE
                        """),
                        crashFixture -> new CoordinatorScenarios(crashFixture).readsAreRecent(200),
                        "S14"));
    }

    @ParameterizedTest
    @MethodSource("builds")
    @Timeout(600)
    void scenarioDetectsItsMutant(Mutant mutant) {
        needsRootIf(mutant.setup().disks());
        try (CrashFixture crashFixture = new CrashFixture(mutant.setup())) {
            for (Consumer<CrashFixture> scenario : mutant.scenarios()) {
                assertThatThrownBy(() -> scenario.accept(crashFixture))
                        .isInstanceOf(Violation.class)
                        .hasMessageContaining(mutant.property() + ":");
            }
        }
    }

    @Test
    void unmodifiedBuildKeepsAcknowledgedDecisionsAfterPowerLoss() {
        needsRootIf(true);
        try (CrashFixture crashFixture = new CrashFixture(Setup.DEFAULT.withDisks())) {
            powerCut(crashFixture);
            Violation.unlessEmpty(crashFixture.verifier().audit());
        }
    }

    @Test
    void unmodifiedBuildRetainsCommitsWithUndeliveredBranches() {
        try (CrashFixture crashFixture = new CrashFixture(SHORT_RETENTION)) {
            longOutage(crashFixture);
            Violation.unlessEmpty(crashFixture.verifier().audit());
        }
    }

    private static void powerCut(CrashFixture crashFixture) {
        new DiskScenarios(crashFixture).powerLossAfterResponses(10);
    }

    private static void longOutage(CrashFixture crashFixture) {
        // The first calls of a process can take longer than the short lifetime.
        crashFixture
                .client()
                .abort(
                        new ScenarioSteps(crashFixture).worked(ON_REQUEST),
                        crashFixture.leader().name());
        new ParticipantScenarios(crashFixture).outageLongerThanRetention(RETENTION);
    }

    private static void needsRootIf(boolean disks) {
        assumeTrue(!disks || DiskPrerequisites.MISSING.isEmpty(), DiskPrerequisites::text);
    }
}
