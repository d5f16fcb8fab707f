package dev.concordat.test.internal;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.recovery.lifecycle.LocalDatabases;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.test.internal.coordinator.Wait;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;

/** Finds the branches that a test left unfinished, and finishes them, because their locks would block the next test. */
final class UnfinishedBranches {

    /** The time for an abort that the starter sends in the background. */
    private static final Duration UNDECIDED_GRACE = Duration.ofSeconds(2);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(UnfinishedBranches.class);

    private final InMemoryCoordinator coordinator;
    private final DefaultTester tester;
    private final ObjectProvider<ResourceRegistry> resources;
    private final ObjectProvider<PhaseTwo> phaseTwo;
    private final ObjectProvider<LocalDatabases> databases;

    /** A branch that cannot be finished fails only the test that left it. */
    private final Set<BranchKey> reported = new HashSet<>();

    UnfinishedBranches(
            InMemoryCoordinator coordinator,
            DefaultTester tester,
            ObjectProvider<ResourceRegistry> resources,
            ObjectProvider<PhaseTwo> phaseTwo,
            ObjectProvider<LocalDatabases> databases) {
        this.databases = databases;
        this.coordinator = coordinator;
        this.tester = tester;
        this.resources = resources;
        this.phaseTwo = phaseTwo;
    }

    /** @throws AssertionError if a branch was left, after trying to finish it */
    synchronized void verifyNone() {
        boolean held = coordinator.faults().isHolding();
        if (unfinished().isEmpty() || (!held && awaitCompletion())) {
            return;
        }
        List<BranchKey> remaining = unfinished();
        coordinator.faults().reset();
        Wait.until(TIMEOUT, () -> {
            unfinished().forEach(this::finish);
            return unfinished().isEmpty();
        });
        List<BranchKey> stuck = unfinished();
        reported.addAll(remaining);
        if (!remaining.isEmpty()) {
            throw new AssertionError("The test left prepared or open branches: " + remaining + ". "
                    + (held
                            ? "Call releasePhaseTwo() after holdPhaseTwo(). "
                            : "End every transaction with commit() or abort(). ")
                    + (stuck.isEmpty()
                            ? "They have been finished, so later tests are not affected."
                            : "These could not be finished, see the log: " + stuck));
        }
    }

    private boolean awaitCompletion() {
        Wait.until(TIMEOUT, () -> tester.inPhaseTwo().isEmpty());
        return Wait.until(UNDECIDED_GRACE, () -> unfinished().isEmpty());
    }

    /** Outside of draining, the starter lists a database's branches only if its last periodic check found some. */
    private List<BranchKey> unfinished() {
        databases.ifAvailable(all -> all.setDraining(true));
        try {
            return inDoubt();
        } finally {
            databases.ifAvailable(all -> all.setDraining(false));
        }
    }

    /** Steps count only once their saga is decided, because a test may leave a saga suspended. */
    private List<BranchKey> inDoubt() {
        Stream<BranchKey> prepared = resources.stream()
                .flatMap(resource -> resource.inDoubt().stream())
                .map(PreparedBranch::branch)
                .filter(key -> !StepIds.isStep(key.branch()));
        Stream<BranchKey> steps = tester.inPhaseTwo().stream()
                .flatMap(view -> view.branches().stream()
                        .filter(branch -> branch.kind() != null
                                && !Set.of("committed", "aborted").contains(branch.state()))
                        .map(branch -> new BranchKey(
                                TransactionId.parse(view.transaction()), new BranchId(branch.branch()), null)));
        return Stream.concat(prepared, steps)
                .filter(branch -> !reported.contains(branch))
                .distinct()
                .toList();
    }

    /** Follows the decision if there is one, and otherwise decides to abort. */
    private void finish(BranchKey branch) {
        Outcome outcome = coordinator
                .transactions()
                .inquire(new Inquiry(
                        branch.transaction().value(), branch.branch().value(), true, null));
        if (outcome == Outcome.PENDING) {
            return;
        }
        try {
            phaseTwo.getObject().executeNow(outcome == Outcome.COMMIT ? Order.COMMIT : Order.ABORT, branch);
        } catch (RuntimeException e) {
            LOG.warn("Could not finish a branch that a test left, branch={}, problem={}", branch, e.toString());
        }
    }
}
