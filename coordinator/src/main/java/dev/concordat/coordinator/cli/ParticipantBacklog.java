package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Steps;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionView;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the decisions that one participant has not acknowledged.
 *
 * @param hazards how many of the branches have a heuristic outcome and wait for an operator
 * @param cancels how many of the branches are saga steps that are due to be cancelled
 * @param since the decision time of the oldest branch
 * @param oldest the oldest transaction, preferring one with a hazard
 * @param lastError the error of the oldest branch that has one
 */
record ParticipantBacklog(
        String participant,
        int branches,
        int hazards,
        int cancels,
        Instant since,
        String oldest,
        @Nullable String lastError) {

    private static final Comparator<ParticipantBacklog> WORST_FIRST = Comparator.comparing(
                    (ParticipantBacklog participantBacklog) -> participantBacklog.hazards > 0)
            .reversed()
            .thenComparing(ParticipantBacklog::since);

    /** Whether the branch has yet to acknowledge a decision. */
    static boolean isOpen(BranchView branch) {
        return isHazard(branch)
                || branch.state().equals("prepared")
                || branch.state().equals("enlisted");
    }

    /** Whether the branch is open, and is not a step that waits for its turn. */
    static boolean isAwaited(BranchView branch) {
        return isOpen(branch) && branch.waitsFor() == null;
    }

    static boolean isHazard(BranchView branch) {
        return branch.state().equals("hazard");
    }

    /** Returns a summary for each participant with open branches, worst first. */
    static List<ParticipantBacklog> of(List<TransactionView> decided) {
        SortedMap<String, ParticipantBacklog> byParticipant = new TreeMap<>();
        decided.stream()
                .sorted(Comparator.comparing(ParticipantBacklog::decidedAt))
                .forEach(view -> view.branches().stream()
                        .filter(ParticipantBacklog::isAwaited)
                        .forEach(branch -> byParticipant.merge(
                                branch.participant(), ofBranch(view, branch), ParticipantBacklog::merge)));
        return byParticipant.values().stream().sorted(WORST_FIRST).toList();
    }

    private static Instant decidedAt(TransactionView view) {
        return Objects.requireNonNullElse(view.decidedAt(), view.createdAt());
    }

    private static ParticipantBacklog ofBranch(TransactionView view, BranchView branch) {
        return new ParticipantBacklog(
                branch.participant(),
                1,
                isHazard(branch) ? 1 : 0,
                Steps.isToBeCancelled(view, branch) ? 1 : 0,
                decidedAt(view),
                view.transaction(),
                branch.lastError());
    }

    /** Merges this summary with one that was decided later. */
    private ParticipantBacklog merge(ParticipantBacklog later) {
        return new ParticipantBacklog(
                participant,
                branches + later.branches,
                hazards + later.hazards,
                cancels + later.cancels,
                since,
                hazards == 0 && later.hazards > 0 ? later.oldest : oldest,
                lastError == null ? later.lastError : lastError);
    }
}
