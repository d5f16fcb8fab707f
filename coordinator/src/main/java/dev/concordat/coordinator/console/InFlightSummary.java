package dev.concordat.coordinator.console;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchState;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the in-flight transactions on this node. Pure.
 *
 * <p>A transaction is <em>stuck</em> if it is decided and one of its branches is a hazard (heuristic outcome), has a
 * failed delivery, or has not acknowledged within {@link #STUCK_AFTER}. A delivery that is merely in flight is not stuck.
 */
record InFlightSummary(int active, int committing, int aborting, StuckTransactions stuck) {

    /** Deliveries take milliseconds, and a participant's restart takes a few seconds. */
    static final Duration STUCK_AFTER = Duration.ofSeconds(5);

    static final int MAX_PARTICIPANTS_SHOWN = 20;
    static final int MAX_BRANCHES_SHOWN = 10;

    /**
     * Counts the transactions in the state.
     *
     * @param now this node's time, because log time does not advance while nothing is written
     */
    static InFlightSummary of(CoordinatorState state, Instant now) {
        return new Collector(LogTime.max(state.now(), new LogTime(now.toEpochMilli()))
                        .minus(STUCK_AFTER))
                .scan(state);
    }

    /** One scan of all unfinished transactions, oldest first. */
    private static final class Collector {

        private final LogTime stuckBefore;
        private final SortedMap<ParticipantName, ParticipantTotals> byParticipant = new TreeMap<>();
        private int active;
        private int committing;
        private int aborting;
        private int stuck;
        private @Nullable LogTime since;

        Collector(LogTime stuckBefore) {
            this.stuckBefore = stuckBefore;
        }

        InFlightSummary scan(CoordinatorState state) {
            for (TransactionId id : state.table().unfinished()) {
                GlobalTransaction transaction = state.table().find(id);
                Undelivered decided = Undelivered.partOf(transaction);
                if (decided != null) {
                    add(decided);
                } else if (transaction instanceof Active) {
                    active++;
                }
            }
            List<StuckTransactions.StuckParticipant> participants = byParticipant.entrySet().stream()
                    .map(entry -> entry.getValue().toStuckParticipant(entry.getKey()))
                    .sorted(Comparator.comparing(
                                    (StuckTransactions.StuckParticipant participant) -> participant.hazards() == 0)
                            .thenComparing(StuckTransactions.StuckParticipant::since))
                    .toList();
            List<StuckTransactions.StuckParticipant> shown =
                    participants.subList(0, Math.min(participants.size(), MAX_PARTICIPANTS_SHOWN));
            int undecided = state.expiredAt(stuckBefore.minus(Duration.ofMillis(1)), Integer.MAX_VALUE)
                    .size();
            return new InFlightSummary(
                    active + state.table().activeSagas(),
                    committing,
                    aborting,
                    new StuckTransactions(
                            stuck,
                            since == null ? null : since.instant(),
                            undecided,
                            shown,
                            participants.size() - shown.size()));
        }

        private void add(Undelivered decided) {
            if (decided instanceof Committing) {
                committing++;
            } else {
                aborting++;
            }
            boolean hasStuckBranch = false;
            for (Branch branch : decided.branches().all()) {
                if (decided.blockerOf(branch) == null && isStuck(branch, dueSince(decided, branch))) {
                    hasStuckBranch = true;
                    byParticipant
                            .computeIfAbsent(branch.participant(), name -> new ParticipantTotals())
                            .add(decided, branch);
                }
            }
            if (hasStuckBranch) {
                stuck++;
                since = since == null ? decided.decidedAt() : LogTime.min(since, decided.decidedAt());
            }
        }

        /** A cancel becomes due only when the previous one has ended, so a long chain that makes progress is not stuck. */
        private static LogTime dueSince(Undelivered decided, Branch branch) {
            return branch.awaitsCancel(decided.decision())
                    ? decided.timeline().events().getLast().at()
                    : decided.decidedAt();
        }

        private boolean isStuck(Branch branch, LogTime dueSince) {
            return switch (branch.state()) {
                case HAZARD -> true;
                case ENLISTED, PREPARED -> branch.delivery().lastError() != null || dueSince.isBefore(stuckBefore);
                case READ_ONLY, COMMITTED, ABORTED, RESOLVED -> false;
            };
        }
    }

    /** The stuck branches of one participant. */
    private static final class ParticipantTotals {

        private final List<StuckTransactions.StuckBranch> hazards = new ArrayList<>();
        private final List<StuckTransactions.StuckBranch> others = new ArrayList<>();
        private int branches;
        private int hazardCount;
        private LogTime since = new LogTime(Long.MAX_VALUE);

        void add(Undelivered decided, Branch branch) {
            boolean hazard = branch.state() == BranchState.HAZARD;
            branches++;
            hazardCount += hazard ? 1 : 0;
            since = LogTime.min(since, decided.decidedAt());
            List<StuckTransactions.StuckBranch> list = hazard ? hazards : others;
            if (list.size() < MAX_BRANCHES_SHOWN) {
                list.add(toStuckBranch(decided, branch));
            }
        }

        StuckTransactions.StuckParticipant toStuckParticipant(ParticipantName name) {
            List<StuckTransactions.StuckBranch> shown = new ArrayList<>(hazards);
            shown.addAll(others.subList(0, Math.min(others.size(), MAX_BRANCHES_SHOWN - hazards.size())));
            return new StuckTransactions.StuckParticipant(
                    name.value(), branches, hazardCount, since.instant(), List.copyOf(shown));
        }

        private static StuckTransactions.StuckBranch toStuckBranch(Undelivered decided, Branch branch) {
            Label label = decided.header().label();
            LogTime next = branch.delivery().nextAttemptAt();
            return new StuckTransactions.StuckBranch(
                    decided.id().value(),
                    decided.header().name(),
                    label == null ? null : label.text(),
                    branch.id().value(),
                    branch.spec().name(),
                    branch.state().wireName(),
                    branch.orderAfter(decided.decision()).wireName(),
                    decided.decidedAt().instant(),
                    branch.delivery().attempts(),
                    branch.delivery().lastError(),
                    next == null ? null : next.instant());
        }
    }
}
