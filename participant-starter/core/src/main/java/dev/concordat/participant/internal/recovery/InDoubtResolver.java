package dev.concordat.participant.internal.recovery;

import dev.concordat.participant.internal.branch.RecoveryPlan;
import dev.concordat.participant.internal.branch.RecoveryPlan.Step;
import dev.concordat.participant.internal.branch.WaitingSince;
import dev.concordat.participant.internal.cluster.Cluster;
import dev.concordat.participant.internal.resource.PhaseTwo;
import dev.concordat.participant.internal.resource.ResourceRouter;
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
public final class InDoubtResolver {

    private static final Logger LOG = LoggerFactory.getLogger(InDoubtResolver.class);
    private static final Duration LATE = Duration.ofMillis(250);
    private static final Duration BUDGET = Duration.ofSeconds(5);

    private final ParticipantName self;
    private final ResourceRouter resource;
    private final Cluster cluster;
    private final PhaseTwo phaseTwo;
    private final RecoveryPlan.Bounds bounds;
    private final WaitingSince since = new WaitingSince();
    private Runnable onFinished = () -> {};
    private Runnable onLate = () -> {};

    /**
     * Creates a resolver for branches that have waited at least {@code grace}. Younger ones are expected to receive
     * their order.
     */
    public InDoubtResolver(
            ParticipantName self, ResourceRouter resource, Cluster cluster, PhaseTwo phaseTwo, Duration grace) {
        this.self = self;
        this.resource = resource;
        this.cluster = cluster;
        this.phaseTwo = phaseTwo;
        this.bounds = new RecoveryPlan.Bounds(grace, Limits.MAX_INQUIRIES);
    }

    /** Sets a listener that runs when a branch was finished by inquiry, because its order had not arrived. */
    public void onFinished(Runnable listener) {
        onFinished = listener;
    }

    /** Sets a listener that runs in each round in which a branch has waited longer than most orders take. */
    public void onLate(Runnable listener) {
        onLate = listener;
    }

    /** Runs one round over all in-doubt branches. */
    public void run() {
        run(waiting(resource));
    }

    static List<RecoveryPlan.Waiting> waiting(ResourceRouter resource) {
        return resource.inDoubt().stream()
                .map(branch -> new RecoveryPlan.Waiting(branch.branch(), branch.age(), branch.timeout()))
                .toList();
    }

    /** Runs one round over this cluster's branches among those found. */
    void run(List<RecoveryPlan.Waiting> found) {
        if (!cluster.isConfirmed()) {
            return;
        }
        if (found.stream()
                .anyMatch(
                        branch -> cluster.owns(branch.branch()) && branch.age().compareTo(LATE) > 0)) {
            onLate.run();
        }
        RecoveryPlan plan = new RecoveryPlan(self, cluster.owner(true), found, since, System.nanoTime(), bounds);
        Step step = plan.start();
        while (!(step instanceof Step.Over)) {
            step = next(plan, step);
        }
    }

    private Step next(RecoveryPlan plan, Step step) {
        if (step instanceof Step.Ask ask) {
            return ask(plan, ask);
        }
        if (step instanceof Step.CarryOut ordered) {
            return carryOut(plan, ordered);
        }
        throw new IllegalStateException("no such step: " + step);
    }

    private Step ask(RecoveryPlan plan, Step.Ask ask) {
        Optional<OutcomesResponse> response = cluster.client().outcomes(ask.inquiries(), BUDGET);
        if (response.isEmpty()) {
            LOG.debug(
                    "No coordinator responded to the inquiry about branches in doubt, count={}",
                    ask.inquiries().size());
            return plan.unanswered();
        }
        return plan.answered(response.get().outcomes());
    }

    private Step carryOut(RecoveryPlan plan, Step.CarryOut ordered) {
        LOG.info("Finishing branches in doubt, order={}, branches={}", ordered.order(), ordered.branches());
        phaseTwo.carryOut(ordered.order(), ordered.branches());
        onFinished.run();
        return plan.carriedOut();
    }
}
