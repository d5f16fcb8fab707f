package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.CancelReasons;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.Optional;

/** Queries the coordinators about a branch whose handler is due. Thread-safe. */
public final class BranchQueries {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Clusters clusters;
    private final ParticipantName participant;

    public BranchQueries(Clusters clusters, ParticipantName participant) {
        this.clusters = clusters;
        this.participant = participant;
    }

    /**
     * What the coordinators know about a branch.
     *
     * @param resolved whether an operator has resolved it, and so has done the work of its handler
     */
    record Facts(boolean resolved, CancelReason reason) {}

    /** Returns empty if no coordinator responded. */
    Optional<Facts> query(BranchKey branch) {
        if (!clusters.containsOwnerOf(branch)) {
            return Optional.of(new Facts(false, CancelReasons.of(null)));
        }
        Inquiry inquiry =
                new Inquiry(branch.transaction().value(), branch.branch().value(), null, participant.value());
        CoordinatorClient cluster = clusters.ownerOf(branch).client();
        return cluster.outcomeWithCause(inquiry, TIMEOUT)
                .flatMap(response -> response.outcomes().stream().findFirst())
                .map(outcome -> new Facts(
                        Boolean.TRUE.equals(outcome.resolved()) || isForgottenStep(branch, outcome),
                        CancelReasons.of(outcome.cause())));
    }

    /** The coordinators forget a saga only when each step is acknowledged or resolved (R16), and an open step is not acknowledged. */
    private static boolean isForgottenStep(BranchKey branch, BranchOutcome outcome) {
        return outcome.forgottenBy() != null && StepIds.isStep(branch.branch());
    }
}
