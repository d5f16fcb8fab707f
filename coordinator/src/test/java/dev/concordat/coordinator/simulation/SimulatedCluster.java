package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.StateMachineVariant;
import dev.concordat.coordinator.transaction.Transition;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One cluster of a {@link MultiClusterSimulation}. While it is down it handles nothing, and it keeps its state. */
final class SimulatedCluster {

    private final MultiClusterSimulation context;
    private final String id;
    private CoordinatorState state = CoordinatorState.empty();
    private long downUntil;

    SimulatedCluster(MultiClusterSimulation context, String id) {
        this.context = context;
        this.id = id;
    }

    void kill(long millis) {
        downUntil = context.eventQueue.now() + millis;
    }

    boolean isUp() {
        return context.eventQueue.now() >= downUntil;
    }

    boolean isFinished() {
        return state.table().unfinished().isEmpty();
    }

    boolean knows(TransactionId transaction) {
        return state.table().find(transaction) != null;
    }

    boolean hasCommitted(TransactionId transaction) {
        return state.table().find(transaction) instanceof Decided decided && decided.decision() == Decision.COMMIT;
    }

    void commit(TransactionId transaction, List<BranchRequest> branches, Consumer<CommitReply> response) {
        request(
                () -> {
                    apply(new Command.DecideCommit(transaction, specs(branches)));
                    return hasCommitted(transaction)
                            ? new CommitReply.Committed(false)
                            : new CommitReply.Aborted("decided before");
                },
                response);
    }

    void abort(TransactionId transaction, List<BranchRequest> branches) {
        request(
                () -> apply(new Command.DecideAbort(transaction, AbortReason.REQUESTED, null, specs(branches))),
                ignored -> {});
    }

    void inquire(List<Inquiry> inquiries, Consumer<List<BranchOutcome>> response) {
        request(() -> inquiries.stream().map(this::outcome).toList(), response);
    }

    private BranchOutcome outcome(Inquiry inquiry) {
        TransactionId transaction = TransactionId.parse(inquiry.transaction());
        BranchId branch = new BranchId(inquiry.branch());
        if (Boolean.TRUE.equals(inquiry.expired()) && !knows(transaction)) {
            apply(new Command.InquireExpired(transaction, branch));
        }
        return new BranchOutcome(
                inquiry.transaction(),
                inquiry.branch(),
                state.outcomeOf(transaction, branch, null).wireName());
    }

    private <T> void request(Supplier<T> handler, Consumer<T> response) {
        context.send(() -> {
            if (isUp()) {
                T result = handler.get();
                context.send(() -> response.accept(result));
            }
        });
    }

    private Reply apply(Command command) {
        Transition transition = StateMachineVariant.PRODUCTION.apply(
                state, command, new LogTime(SimulationContext.START + context.eventQueue.now()));
        state = transition.state();
        for (Effect effect : transition.effects()) {
            if (effect instanceof Effect.Deliver deliver) {
                deliver(deliver.delivery(), new AtomicBoolean());
            }
        }
        return transition.reply();
    }

    /** Repeats the order until it is acknowledged. The pauses are long, so that inquiries often come first. */
    private void deliver(Delivery delivery, AtomicBoolean acknowledged) {
        if (acknowledged.get()) {
            return;
        }
        context.eventQueue.after(context.random.nextLong(500, 5_000), () -> deliver(delivery, acknowledged));
        Order order = delivery.decision() == Decision.COMMIT ? Order.COMMIT : Order.ABORT;
        if (isUp()) {
            context.send(() -> {
                if (context.service(delivery.participant())
                        .receive(id, order, delivery.transaction(), delivery.branch())) {
                    request(
                            () -> apply(new Command.Acknowledge(delivery.transaction(), delivery.branch())),
                            ignored -> acknowledged.set(true));
                }
            });
        }
    }

    private static List<BranchSpec> specs(List<BranchRequest> branches) {
        return branches.stream()
                .map(branch -> new BranchSpec(
                        new BranchId(branch.branch()),
                        new ParticipantName(branch.participant()),
                        null,
                        branch.vote() == null ? null : Vote.fromWire(branch.vote())))
                .toList();
    }
}
