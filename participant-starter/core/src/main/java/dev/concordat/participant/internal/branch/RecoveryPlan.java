package dev.concordat.participant.internal.branch;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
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
    public record Waiting(BranchKey branch, Duration age, Duration timeout) {

        /** Whether it has waited longer than its timeout. */
        public boolean isExpired() {
            return age.compareTo(timeout) > 0;
        }
    }

    /**
     * The limits of a round.
     *
     * @param grace minimum age for an inquiry; younger branches are expected to receive their order
     * @param mostInquiries maximum number of inquiries per request
     */
    public record Bounds(Duration grace, int mostInquiries) {}

    /** The next step for the runner to execute. */
    public sealed interface Step {

        /** Send the inquiries, then call {@link RecoveryPlan#answered} or {@link RecoveryPlan#unanswered}. */
        record Ask(List<Inquiry> inquiries) implements Step {}

        /**
         * Execute the order for these branches, then call {@link RecoveryPlan#carriedOut}, regardless of the result.
         */
        record CarryOut(Order order, List<BranchKey> branches) implements Step {}

        /** Final step: the round is complete. */
        record Over() implements Step {}
    }

    private final ParticipantName self;
    private final OwningCluster cluster;
    private final Deque<List<Waiting>> calls = new ArrayDeque<>();
    private final Deque<Step> orders = new ArrayDeque<>();
    private List<Waiting> asked = List.of();

    /**
     * Creates a round for the branches that are currently prepared in the database.
     *
     * @param self the inquiring participant, so that the response is not about another participant's branches with the
     *     same ids
     * @param cluster the cluster that receives the inquiries. Branches of other clusters are skipped: it would abort them
     * @param since when earlier rounds first saw each branch; updated with this round
     * @param nanos current reading of this process's monotonic clock
     */
    public RecoveryPlan(
            ParticipantName self,
            OwningCluster cluster,
            Collection<Waiting> found,
            WaitingSince since,
            long nanos,
            Bounds bounds) {
        this.self = self;
        this.cluster = cluster;
        List<Waiting> own =
                found.stream().filter(one -> cluster.owns(one.branch())).toList();
        since.look(own.stream().map(Waiting::branch).toList(), nanos);
        List<Waiting> old = own.stream()
                .map(one -> new Waiting(one.branch(), since.age(one.branch(), one.age(), nanos), one.timeout()))
                .filter(one -> one.age().compareTo(bounds.grace()) >= 0)
                .toList();
        for (int start = 0; start < old.size(); start += bounds.mostInquiries()) {
            calls.add(old.subList(start, Math.min(old.size(), start + bounds.mostInquiries())));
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
        if (calls.isEmpty()) {
            return new Step.Over();
        }
        asked = calls.remove();
        return new Step.Ask(asked.stream().map(this::inquiry).toList());
    }

    private Inquiry inquiry(Waiting about) {
        return new Inquiry(
                about.branch().transaction().value(),
                about.branch().branch().value(),
                about.isExpired() ? Boolean.TRUE : null,
                self.value());
    }

    /**
     * Continues with a coordinator's response. Outcomes that are pending or were not requested produce no order.
     *
     * @throws IllegalArgumentException if the response is malformed; no part of it is then executed, and the round ends
     */
    public Step answered(List<BranchOutcome> outcomes) {
        Set<BranchKey> about = new LinkedHashSet<>();
        asked.forEach(one -> about.add(one.branch()));
        Map<Order, Set<BranchKey>> ordered = new EnumMap<>(Order.class);
        for (BranchOutcome told : outcomes) {
            BranchKey key = cluster.key(TransactionId.parse(told.transaction()), new BranchId(told.branch()));
            Outcome outcome = Outcome.fromWire(told.outcome());
            if (outcome != Outcome.PENDING && about.contains(key)) {
                ordered.computeIfAbsent(order(outcome), none -> new LinkedHashSet<>())
                        .add(key);
            }
        }
        ordered.forEach((order, keys) -> orders.add(new Step.CarryOut(order, new ArrayList<>(keys))));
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
    public Step unanswered() {
        return next();
    }

    /** Continues after an attempt to execute an order; unfinished branches are included in the next round. */
    public Step carriedOut() {
        return next();
    }
}
