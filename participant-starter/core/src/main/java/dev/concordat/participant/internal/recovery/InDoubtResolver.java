package dev.concordat.participant.internal.recovery;

import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.transaction.branch.InDoubtAges;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan.Step;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries one cluster about its in-doubt branches and executes the decisions that it returns. Without a response it
 * takes no action, however long that takes (R8). Not thread-safe: one thread runs it.
 */
final class InDoubtResolver {

    private static final Logger LOG = LoggerFactory.getLogger(InDoubtResolver.class);
    private static final Duration LATE_THRESHOLD = Duration.ofMillis(250);
    private static final Duration INQUIRY_TIMEOUT = Duration.ofSeconds(5);

    private final ParticipantName participant;
    private final Cluster cluster;
    private final PhaseTwo phaseTwo;
    private final RecoveryPlan.Limits limits;
    private final InDoubtAges waitingSince = new InDoubtAges();
    private final StepBackOff steps = new StepBackOff(System::nanoTime);

    /**
     * Creates a resolver for branches that have waited at least {@code grace}. Younger ones are expected to receive
     * their order.
     */
    InDoubtResolver(ParticipantName participant, Cluster cluster, PhaseTwo phaseTwo, Duration grace) {
        this.participant = participant;
        this.cluster = cluster;
        this.phaseTwo = phaseTwo;
        this.limits = new RecoveryPlan.Limits(grace, Limits.MAX_INQUIRIES);
    }

    static List<RecoveryPlan.WaitingBranch> listInDoubt(ResourceRegistry resources) {
        return resources.inDoubt().stream()
                .map(branch -> new RecoveryPlan.WaitingBranch(branch.branch(), branch.age(), branch.timeout()))
                .toList();
    }

    /**
     * Runs one round over this cluster's branches among those found.
     *
     * @param onLate runs if a branch has waited longer than most orders take
     */
    void run(List<RecoveryPlan.WaitingBranch> inDoubt, Runnable onLate) {
        if (!cluster.isConfirmed()) {
            return;
        }
        if (inDoubt.stream()
                .filter(branch -> !StepIds.isStep(branch.branch().branch()))
                .anyMatch(
                        branch -> cluster.owns(branch.branch()) && branch.age().compareTo(LATE_THRESHOLD) > 0)) {
            onLate.run();
        }
        RecoveryPlan plan = new RecoveryPlan(
                participant,
                cluster.asOwner(true),
                inDoubt.stream().filter(steps::tryInquire).toList(),
                waitingSince,
                System.nanoTime(),
                limits);
        Step step = plan.start();
        while (!(step instanceof Step.Done)) {
            step = next(plan, step);
        }
    }

    private Step next(RecoveryPlan plan, Step step) {
        if (step instanceof Step.Inquire inquiry) {
            return inquire(plan, inquiry);
        }
        if (step instanceof Step.Execute execution) {
            return execute(plan, execution);
        }
        throw new IllegalStateException("no such step: " + step);
    }

    private Step inquire(RecoveryPlan plan, Step.Inquire inquiry) {
        Optional<OutcomesResponse> response = cluster.client().outcomes(inquiry.inquiries(), INQUIRY_TIMEOUT);
        if (response.isEmpty()) {
            LOG.debug(
                    "No coordinator responded to the inquiry about branches in doubt, count={}",
                    inquiry.inquiries().size());
            return plan.onNoResponse();
        }
        return plan.onResponse(response.get().outcomes());
    }

    private Step execute(RecoveryPlan plan, Step.Execute execution) {
        LOG.info("Finishing branches in doubt, order={}, branches={}", execution.order(), execution.branches());
        phaseTwo.execute(execution.order(), execution.branches());
        return plan.onExecuted();
    }
}
