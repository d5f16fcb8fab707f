package dev.concordat.coordinator.console;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchState;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.coordinator.transaction.GlobalTransaction;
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
 * failed delivery, or has not acknowledged within {@link #PATIENCE}. A delivery that is merely in flight is not stuck.
 */
record Backlog(int active, int committing, int aborting, Stuck stuck) {

    /** Deliveries take milliseconds, and a participant's restart takes a few seconds. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    static final int DEBTORS_SHOWN = 20;
    static final int DEBTS_SHOWN = 10;

    /**
     * Counts the transactions in the state.
     *
     * @param clock this node's time, because log time does not advance while nothing is written
     */
    static Backlog of(CoordinatorState state, Instant clock) {
        return new Count(LogTime.max(state.now(), new LogTime(clock.toEpochMilli()))
                        .minus(PATIENCE))
                .over(state);
    }

    /** One scan of all unfinished transactions, oldest first. */
    private static final class Count {

        private final LogTime patienceEnds;
        private final SortedMap<ParticipantName, Owed> owed = new TreeMap<>();
        private int active;
        private int undecided;
        private int committing;
        private int aborting;
        private int stuck;
        private @Nullable LogTime since;

        Count(LogTime patienceEnds) {
            this.patienceEnds = patienceEnds;
        }

        Backlog over(CoordinatorState state) {
            for (TransactionId id : state.table().unfinished()) {
                GlobalTransaction transaction = state.table().find(id);
                if (transaction != null) {
                    add(transaction);
                }
            }
            List<Stuck.Debtor> debtors = owed.entrySet().stream()
                    .map(entry -> entry.getValue().debtor(entry.getKey()))
                    .sorted(Comparator.comparing((Stuck.Debtor debtor) -> debtor.hazards() == 0)
                            .thenComparing(Stuck.Debtor::since))
                    .toList();
            List<Stuck.Debtor> shown = debtors.subList(0, Math.min(debtors.size(), DEBTORS_SHOWN));
            return new Backlog(
                    active,
                    committing,
                    aborting,
                    new Stuck(
                            stuck,
                            since == null ? null : since.instant(),
                            undecided,
                            shown,
                            debtors.size() - shown.size()));
        }

        private void add(GlobalTransaction transaction) {
            switch (transaction) {
                case Active begun -> {
                    active++;
                    undecided += begun.deadline().isBefore(patienceEnds) ? 1 : 0;
                }
                case Undelivered decided -> add(decided);
                case Finished finished -> {
                    // Never among the unfinished transactions.
                }
            }
        }

        private void add(Undelivered decided) {
            if (decided instanceof Committing) {
                committing++;
            } else {
                aborting++;
            }
            boolean waits = false;
            for (Branch branch : decided.branches().all()) {
                if (isStuck(branch, decided.decidedAt())) {
                    waits = true;
                    owed.computeIfAbsent(branch.participant(), name -> new Owed())
                            .add(decided, branch);
                }
            }
            if (waits) {
                stuck++;
                since = since == null ? decided.decidedAt() : LogTime.min(since, decided.decidedAt());
            }
        }

        private boolean isStuck(Branch branch, LogTime decidedAt) {
            return switch (branch.state()) {
                case HAZARD -> true;
                case ENLISTED, PREPARED -> branch.delivery().lastError() != null || decidedAt.isBefore(patienceEnds);
                case READ_ONLY, COMMITTED, ABORTED, RESOLVED -> false;
            };
        }
    }

    /** The stuck branches of one participant. */
    private static final class Owed {

        private final List<Stuck.Debt> hazards = new ArrayList<>();
        private final List<Stuck.Debt> others = new ArrayList<>();
        private int branches;
        private int hazardCount;
        private LogTime since = new LogTime(Long.MAX_VALUE);

        void add(Undelivered decided, Branch branch) {
            boolean hazard = branch.state() == BranchState.HAZARD;
            branches++;
            hazardCount += hazard ? 1 : 0;
            since = LogTime.min(since, decided.decidedAt());
            List<Stuck.Debt> list = hazard ? hazards : others;
            if (list.size() < DEBTS_SHOWN) {
                list.add(debt(decided, branch));
            }
        }

        Stuck.Debtor debtor(ParticipantName name) {
            List<Stuck.Debt> shown = new ArrayList<>(hazards);
            shown.addAll(others.subList(0, Math.min(others.size(), DEBTS_SHOWN - hazards.size())));
            return new Stuck.Debtor(name.value(), branches, hazardCount, since.instant(), List.copyOf(shown));
        }

        private static Stuck.Debt debt(Undelivered decided, Branch branch) {
            LogTime next = branch.delivery().nextAttemptAt();
            return new Stuck.Debt(
                    decided.id().value(),
                    decided.header().name(),
                    branch.id().value(),
                    branch.state().wireName(),
                    decided.decision().wireName(),
                    decided.decidedAt().instant(),
                    branch.delivery().attempts(),
                    branch.delivery().lastError(),
                    next == null ? null : next.instant());
        }
    }
}
