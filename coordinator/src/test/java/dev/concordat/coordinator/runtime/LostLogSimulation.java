package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LogStart;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs one transaction against the production {@link Coordinator}, which may lose its log between any two events (I14). Responses
 * are lost, and operators, deadlines, deadlocks, inquiries and late lock requests compete with the initiator.
 */
final class LostLogSimulation {

    private static final int EVENTS = 30;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final List<BranchId> BRANCHES = List.of(new BranchId("1"), new BranchId("2"), new BranchId("3"));

    /** A message that a new log wrongly takes as proof. */
    enum Mutant {
        /** The rule of 0.12.0. */
        TRUSTS_EVERY_REQUESTED_ABORT,
        TRUSTS_LISTED_VOTES,
        ABORTS_UNLISTED_BRANCHES
    }

    enum Goal {
        LOG_LOST_WHILE_HALF_COMMITTED,
        LOG_LOST_WHILE_HALF_ROLLED_BACK,
        ABORT_AFTER_UNKNOWN_OUTCOME_REJECTED,
        NEW_LOG_COMPLETED_A_COMMIT,
        LATE_LOCK_BEGAN_IT_AGAIN,
        COMMITTED_WITH_A_CLOCK_BEHIND,
        ABORTED_WITH_A_CLOCK_BEHIND
    }

    private enum Work {
        OPEN,
        PREPARED,
        COMMITTED,
        ROLLED_BACK
    }

    private final SplittableRandom random;
    private final @Nullable Mutant mutant;
    private final Set<Goal> reached;
    private final Map<BranchId, Work> work = new TreeMap<>();
    private final boolean clockBehind;
    private final boolean losesLog;
    private final TransactionId id;
    private final List<BranchSpec> listed;

    private RuntimeFixture node = new RuntimeFixture();
    private boolean commitMayBeAccepted;
    private boolean givenUp;
    private @Nullable Decision reported;

    LostLogSimulation(int seed, @Nullable Mutant mutant, Set<Goal> reached) {
        this.random = new SplittableRandom(seed);
        this.mutant = mutant;
        this.reached = reached;
        this.clockBehind = random.nextBoolean();
        this.losesLog = random.nextInt(4) > 0;
        this.id = node.idCreatedAt(RuntimeFixture.NOW.minusSeconds(clockBehind ? 20 : 0));
        this.givenUp = random.nextInt(6) == 0;
        BRANCHES.forEach(branch -> work.put(branch, random.nextInt(3) == 0 ? Work.OPEN : Work.PREPARED));
        this.listed = BRANCHES.stream()
                .map(branch ->
                        RuntimeFixture.branch(branch.value(), work.get(branch) == Work.PREPARED ? Vote.PREPARED : null))
                .toList();
        startLog();
    }

    void run() {
        for (int event = 0; event < EVENTS; event++) {
            switch (random.nextInt(losesLog ? 16 : 14)) {
                case 0, 1, 2 -> actAsInitiator();
                case 3, 4, 5, 6 -> deliverOneOrder();
                case 7, 8 -> inquire(BRANCHES.get(random.nextInt(BRANCHES.size())), random.nextInt(4) == 0);
                case 9 -> abortFromElsewhere();
                case 10 -> node.advance(Duration.ofSeconds(6));
                case 11 -> node.access.apply(new Command.AbortIfExpired(id));
                case 14 -> loseLog();
                case 15 -> requestLock();
                default -> node.advance(Duration.ofMillis(100));
            }
            checkAtomicity();
        }
        if (!losesLog && reported != null) {
            checkLocksAreReleased();
        }
    }

    private void startLog() {
        node.coordinator.register(LogStart.record("n1", Duration.ZERO));
        node.voting.during = this::vote;
    }

    private void loseLog() {
        if (work.containsValue(Work.PREPARED)) {
            coverIf(work.containsValue(Work.COMMITTED), Goal.LOG_LOST_WHILE_HALF_COMMITTED);
            coverIf(work.containsValue(Work.ROLLED_BACK), Goal.LOG_LOST_WHILE_HALF_ROLLED_BACK);
        }
        Duration elapsed = Duration.between(RuntimeFixture.NOW, node.clock.instant());
        node = new RuntimeFixture();
        node.advance(elapsed.plusSeconds(1));
        startLog();
    }

    /** Repeats the commit for a while, and then aborts, whether or not the outcome is known. */
    private void actAsInitiator() {
        if (reported != null) {
            return;
        }
        Reply reply = givenUp ? abort(listed, !commitMayBeAccepted) : commit();
        boolean responseLost = random.nextInt(3) == 0;
        if (!givenUp) {
            commitMayBeAccepted |= responseLost;
            givenUp = random.nextInt(3) == 0;
        } else {
            coverIf(
                    isOlderThanLog(reply) && work.containsValue(Work.COMMITTED),
                    Goal.ABORT_AFTER_UNKNOWN_OUTCOME_REJECTED);
        }
        reported = responseLost ? null : decisionIn(reply);
    }

    private Reply commit() {
        boolean completes =
                work.containsValue(Work.COMMITTED) && node.coordinator.applied().isLost(id);
        Reply reply = mutant == Mutant.TRUSTS_LISTED_VOTES && listed.stream().allMatch(spec -> spec.vote() != null)
                ? node.access.apply(new Command.DecideCommit(id, listed))
                : node.commit(id, listed.toArray(BranchSpec[]::new));
        coverIf(completes && decisionIn(reply) == Decision.COMMIT, Goal.NEW_LOG_COMPLETED_A_COMMIT);
        return reply;
    }

    private Reply abort(List<BranchSpec> branches, boolean commitRuledOut) {
        return node.coordinator.abort(
                id,
                null,
                branches,
                Requester.UNIDENTIFIED,
                null,
                commitRuledOut || mutant == Mutant.TRUSTS_EVERY_REQUESTED_ABORT);
    }

    private void abortFromElsewhere() {
        switch (random.nextInt(4)) {
            case 0 -> abort(List.of(), false);
            case 1 -> node.access.apply(new Command.DecideAbort(id, AbortReason.DEADLOCK, null, listed.subList(0, 1)));
            case 2 -> node.access.apply(new Command.DecideAbort(id, AbortReason.DEADLINE_PASSED, null, List.of()));
            default -> abort(listed.subList(0, 1), false);
        }
    }

    private void requestLock() {
        coverIf(
                work.containsValue(Work.COMMITTED) && node.coordinator.applied().isLost(id),
                Goal.LATE_LOCK_BEGAN_IT_AGAIN);
        Command.Begin begin = new Command.Begin(id, null, TIMEOUT, null);
        node.access.apply(new Command.Locking(
                random.nextLong(),
                new LockOperation.AcquireForTransaction(begin, List.of(new LockName("stock")), Duration.ZERO)));
    }

    /** A committed branch votes as a prepared one does. */
    private void vote() {
        node.voting.during = this::vote;
        SortedMap<BranchId, Vote> votes = new TreeMap<>();
        for (BranchId branch : node.voting.requests.getLast().branches()) {
            if (random.nextInt(10) == 0) {
                node.voting.next = new RoundResult.Failed(AbortReason.PARTICIPANT_UNREACHABLE, "no instance", votes);
                return;
            }
            if (work.get(branch) == Work.ROLLED_BACK) {
                node.voting.next = new RoundResult.Failed(AbortReason.VOTE_REFUSED, "aborted here", votes);
                return;
            }
            work.replace(branch, Work.OPEN, Work.PREPARED);
            votes.put(branch, Vote.PREPARED);
        }
        node.voting.next = new RoundResult.Unanimous(votes);
    }

    private void deliverOneOrder() {
        if (node.coordinator.applied().table().find(id) instanceof Undelivered undelivered) {
            List<Delivery> orders = undelivered.deliveries();
            Delivery order = orders.get(random.nextInt(orders.size()));
            execute(order.branch(), order.decision() == Decision.COMMIT);
            node.access.apply(new Command.Acknowledge(id, order.branch()));
        }
    }

    private void inquire(BranchId branch, boolean expired) {
        Outcome outcome = node.coordinator
                .outcomes(List.of(new BranchInquiry(id, branch, expired, null)))
                .getFirst();
        if (outcome != Outcome.PENDING) {
            execute(branch, outcome == Outcome.COMMIT);
        } else if (mutant == Mutant.ABORTS_UNLISTED_BRANCHES
                && node.coordinator.applied().table().find(id) instanceof Decided) {
            execute(branch, false);
        }
    }

    private void execute(BranchId branch, boolean commit) {
        work.replace(branch, Work.PREPARED, commit ? Work.COMMITTED : Work.ROLLED_BACK);
        work.replace(branch, Work.OPEN, Work.ROLLED_BACK);
    }

    private void checkAtomicity() {
        boolean committed = work.containsValue(Work.COMMITTED);
        boolean rolledBack = work.containsValue(Work.ROLLED_BACK);
        assertThat(committed && rolledBack).as("S1: %s", work).isFalse();
        assertThat(reported == Decision.COMMIT ? rolledBack : (reported == Decision.ABORT && committed))
                .as("S23: %s, but %s", reported, work)
                .isFalse();
    }

    /** A cluster's first log is new too, and its transactions must end without an operator. */
    private void checkLocksAreReleased() {
        BRANCHES.forEach(branch -> inquire(branch, true));
        assertThat(work.values())
                .as("L2")
                .containsOnly(reported == Decision.COMMIT ? Work.COMMITTED : Work.ROLLED_BACK);
        coverIf(
                clockBehind,
                reported == Decision.COMMIT ? Goal.COMMITTED_WITH_A_CLOCK_BEHIND : Goal.ABORTED_WITH_A_CLOCK_BEHIND);
    }

    private static boolean isOlderThanLog(Reply reply) {
        return reply instanceof Reply.Rejected(Rejection.OlderThanLog _);
    }

    private static @Nullable Decision decisionIn(Reply reply) {
        return switch (reply) {
            case Reply.Accepted(Decided decided, boolean _) -> decided.decision();
            case Reply.Rejected(Rejection.AlreadyCommitted _) -> Decision.COMMIT;
            default -> null;
        };
    }

    private void coverIf(boolean condition, Goal goal) {
        if (condition) {
            reached.add(goal);
        }
    }
}
