package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Plans one round of inquiries about in-doubt branches: which branches to include, how to batch them, and which orders
 * follow from the response. Without a response no order is issued, however long that takes (R8). Each method takes the
 * result of a step and returns the next step. Pure apart from its own fields; not thread-safe.
 */
public final class RecoveryPlan {

    /**
     * A prepared branch that waits for the decision.
     *
     * @param age time since PREPARE, by the database's clock
     * @param timeout age after which the branch counts as expired
     */
    public record WaitingBranch(BranchKey branch, Duration age, Duration timeout) {

        /** The timeout of a branch that is still held open, and so cannot expire yet. */
        public static final Duration NOT_PREPARED = Duration.ofDays(10_000);

        /** Whether it has waited longer than its timeout. */
        public boolean isExpired() {
            return age.compareTo(timeout) > 0;
        }
    }

    /**
     * The limits of a round.
     *
     * @param grace minimum age for an inquiry; younger branches are expected to receive their order
     * @param maxInquiries maximum number of inquiries per request
     */
    public record Limits(Duration grace, int maxInquiries) {}

    /** The next step for the runner to execute. */
    public sealed interface Step {

        /** Send the inquiries, then call {@link RecoveryPlan#onResponse} or {@link RecoveryPlan#onNoResponse}. */
        record Inquire(List<Inquiry> inquiries) implements Step {}

        /**
         * Execute the order for these branches, then call {@link RecoveryPlan#onExecuted}, regardless of the result.
         */
        record Execute(Order order, List<BranchKey> branches) implements Step {}

        /** Final step: the round is complete. */
        record Done() implements Step {}
    }

    private final ParticipantName self;
    private final OwningCluster cluster;
    private final Deque<List<WaitingBranch>> batches = new ArrayDeque<>();
    private final Deque<Step> orders = new ArrayDeque<>();
    private List<WaitingBranch> currentBatch = List.of();

    /**
     * Creates a round for the branches that are currently prepared in the database.
     *
     * @param self the inquiring participant, so that the response is not about another participant's branches with the
     *     same ids
     * @param cluster the cluster that receives the inquiries. Branches of other clusters are skipped: it would abort them
     * @param ages when earlier rounds first saw each branch; updated with this round
     * @param nanos current reading of this process's monotonic clock
     */
    public RecoveryPlan(
            ParticipantName self,
            OwningCluster cluster,
            Collection<WaitingBranch> found,
            InDoubtAges ages,
            long nanos,
            Limits limits) {
        this.self = self;
        this.cluster = cluster;
        List<WaitingBranch> owned =
                found.stream().filter(waiting -> cluster.owns(waiting.branch())).toList();
        // A branch's timeout is what remained at its prepare, so the time for which it was held must not count.
        List<BranchKey> prepared = owned.stream()
                .filter(waiting -> !waiting.timeout().equals(WaitingBranch.NOT_PREPARED))
                .map(WaitingBranch::branch)
                .toList();
        ages.update(prepared, nanos);
        List<WaitingBranch> due = owned.stream()
                .map(waiting -> new WaitingBranch(
                        waiting.branch(), ages.age(waiting.branch(), waiting.age(), nanos), waiting.timeout()))
                .filter(waiting -> waiting.age().compareTo(limits.grace()) >= 0)
                .toList();
        for (int start = 0; start < due.size(); start += limits.maxInquiries()) {
            batches.add(due.subList(start, Math.min(due.size(), start + limits.maxInquiries())));
        }
    }

    /** Returns the first step. */
    public Step start() {
        return next();
    }

    private Step next() {
        if (!orders.isEmpty()) {
            return orders.remove();
        }
        if (batches.isEmpty()) {
            return new Step.Done();
        }
        currentBatch = batches.remove();
        return new Step.Inquire(currentBatch.stream().map(this::inquiry).toList());
    }

    private Inquiry inquiry(WaitingBranch waiting) {
        return new Inquiry(
                waiting.branch().transaction().value(),
                waiting.branch().branch().value(),
                waiting.isExpired() ? Boolean.TRUE : null,
                self.value());
    }

    /**
     * Continues with a coordinator's response. Outcomes that are pending or were not requested produce no order.
     *
     * @throws IllegalArgumentException if the response is malformed; no part of it is then executed, and the round ends
     */
    public Step onResponse(List<BranchOutcome> outcomes) {
        Set<BranchKey> requested = new LinkedHashSet<>();
        currentBatch.forEach(waiting -> requested.add(waiting.branch()));
        Map<Order, Set<BranchKey>> keysByOrder = new EnumMap<>(Order.class);
        for (BranchOutcome reported : outcomes) {
            BranchKey key = cluster.key(TransactionId.parse(reported.transaction()), new BranchId(reported.branch()));
            Outcome outcome = Outcome.fromWire(reported.outcome());
            if (outcome != Outcome.PENDING && requested.contains(key)) {
                keysByOrder
                        .computeIfAbsent(order(outcome), unused -> new LinkedHashSet<>())
                        .add(key);
            }
        }
        keysByOrder.forEach((order, keys) -> orders.add(new Step.Execute(order, new ArrayList<>(keys))));
        return next();
    }

    private static Order order(Outcome outcome) {
        return switch (outcome) {
            case COMMIT -> Order.COMMIT;
            case ABORT -> Order.ABORT;
            case PENDING -> throw new IllegalArgumentException("nothing is to be done about what is pending");
        };
    }

    /** Continues after no coordinator responded; the branches wait for the next round. */
    public Step onNoResponse() {
        return next();
    }

    /** Continues after an attempt to execute an order; unfinished branches are included in the next round. */
    public Step onExecuted() {
        return next();
    }
}
