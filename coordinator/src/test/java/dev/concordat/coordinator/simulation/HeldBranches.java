package dev.concordat.coordinator.simulation;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.Conversation;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The local transactions that one instance holds open in memory: one per global transaction, under the branch of the
 * call that opened it. The starter's {@link Conversation} decides which call may use one and how it votes. They are
 * lost when the process dies.
 */
final class HeldBranches {

    private static final int REPEATED = 99;

    /** The response to a call: the branch that the call belongs to, and the instance that holds it. */
    record Item(BranchId branch, String instance) {}

    private static final class HeldBranch {
        final BranchKey key;
        final long deadline;
        final Conversation conversation = new Conversation();
        final Deque<Runnable> calls = new ArrayDeque<>();
        final Deque<Runnable> orders = new ArrayDeque<>();
        PostgresModel.LocalTransaction work;
        boolean preparing;

        HeldBranch(BranchKey key, long deadline, PostgresModel.LocalTransaction work) {
            this.key = key;
            this.deadline = deadline;
            this.work = work;
        }
    }

    private final SimulationContext context;
    private final SimulatedService service;
    private final SimulatedService.Instance instance;
    private final Map<TransactionId, HeldBranch> all = new LinkedHashMap<>();

    HeldBranches(SimulationContext context, SimulatedService service, SimulatedService.Instance instance) {
        this.context = context;
        this.service = service;
        this.instance = instance;
    }

    /** Returns the branches that can be continued or prepared, for the checks. */
    List<BranchKey> open() {
        List<BranchKey> open = new ArrayList<>();
        for (HeldBranch held : all.values()) {
            if (held.work.isConnected()) {
                open.add(held.key);
            }
        }
        return open;
    }

    /** Lets the database detect that the process is gone. */
    void die() {
        all.values().forEach(held -> {
            if (held.work.isOpen()) {
                context.cover(CoverageGoal.HELD_DIED_WITH_ITS_PROCESS);
            }
            service.database.disconnect(held.work);
        });
        all.clear();
    }

    void call(SimulatedService.Task task, Consumer<SimulatedService.TaskResult> reply) {
        BranchKey key = new BranchKey(task.id(), task.branch());
        HeldBranch held = all.get(task.id());
        if (held == null) {
            if (!service.database.isUp() || service.database.fence(key) != null) {
                context.cover(CoverageGoal.LATE_WORK_REFUSED);
                refuse(task, reply);
                return;
            }
            held = begin(key, task.timeout());
        }
        enter(held, task, new Conversation.Call(task.branch()), reply);
    }

    private HeldBranch begin(BranchKey key, long timeout) {
        HeldBranch held = new HeldBranch(key, context.eventQueue.now() + timeout, service.database.begin(key));
        all.put(key.transaction(), held);
        context.checks.held(key, instance);
        instance.after(timeout, () -> {
            // The entry is kept, so that a repeated call does not reopen the branch.
            if (!context.is(Mutation.HOLDS_A_BRANCH_BEYOND_ITS_DEADLINE) && held.conversation.end("its time is up")) {
                context.cover(CoverageGoal.HELD_ENDED_BY_ITS_DEADLINE);
                service.database.rollBack(held.work);
            }
        });
        return held;
    }

    private void enter(
            HeldBranch held,
            SimulatedService.Task task,
            Conversation.Call call,
            Consumer<SimulatedService.TaskResult> reply) {
        boolean repeats = context.is(Mutation.EXECUTES_DUPLICATE_CALL);
        Conversation.Call known =
                repeats ? new Conversation.Call(task.branch().child(REPEATED + held.work.calls.size())) : call;
        switch (held.conversation.enter(known)) {
            case Conversation.EntryResult.Entered entered -> {
                if (!task.branch().equals(held.key.branch())) {
                    context.cover(CoverageGoal.HELD_CALL_CONTINUED);
                }
                instance.after(context.between(1, 20), () -> update(held, task, known, 4, reply));
            }
            case Conversation.EntryResult.Wait wait -> held.calls.add(() -> enter(held, task, call, reply));
            case Conversation.EntryResult.Refused refused -> {
                boolean finished = held.conversation.endReason() != null;
                context.cover(finished ? CoverageGoal.HELD_CALL_AFTER_THE_END : CoverageGoal.HELD_CALL_REPEATED);
                if (finished && context.is(Mutation.ACCEPTS_CALL_AFTER_VOTE)) {
                    respond(held, new BranchKey(task.id(), task.branch()), reply);
                } else {
                    refuse(task, reply);
                }
            }
        }
    }

    private void update(
            HeldBranch held,
            SimulatedService.Task task,
            Conversation.Call call,
            int attempts,
            Consumer<SimulatedService.TaskResult> reply) {
        if (context.faults.breaksStatement()) {
            // The connection breaks between two calls: the database rolls back, and the next statement detects that.
            service.database.disconnect(held.work);
        }
        boolean finished = held.conversation.endReason() != null;
        if (context.is(Mutation.CONTINUES_ON_A_NEW_CONNECTION) && !finished && !held.work.isConnected()) {
            held.work = service.database.begin(held.key);
        }
        PostgresModel.SqlResult result = finished
                ? PostgresModel.SqlResult.UNKNOWN
                : service.database.update(held.work, task.account(), task.delta());
        if (result == PostgresModel.SqlResult.LOCK_NOT_AVAILABLE && attempts > 0) {
            instance.after(60, () -> update(held, task, call, attempts - 1, reply));
            return;
        }
        boolean done = result == PostgresModel.SqlResult.DONE;
        held.conversation.leave(call, done);
        if (done) {
            BranchKey key = new BranchKey(task.id(), task.branch());
            held.work.calls.add(key);
            respond(held, key, reply);
        } else {
            // Rolled back to its savepoint: the writes of earlier calls remain, and this call has none.
            context.cover(held.work.isOpen() ? CoverageGoal.LOCK_NOT_ACQUIRED : CoverageGoal.HELD_CONNECTION_LOST);
            refuse(task, reply);
        }
        Runnable next = held.calls.poll();
        if (next != null) {
            next.run();
        }
        instance.crashesAt(CrashPoint.SERVICE_AFTER_HELD_CALL);
    }

    private void respond(HeldBranch held, BranchKey key, Consumer<SimulatedService.TaskResult> reply) {
        context.checks.onHeldCallResponse(held.key, key);
        Item item = new Item(held.key.branch(), instance.id());
        reply.accept(new SimulatedService.TaskResult(new BranchesHeader(List.of()), 0, item));
    }

    private void refuse(SimulatedService.Task task, Consumer<SimulatedService.TaskResult> reply) {
        BranchRegistry registry = BranchRegistry.ofCall(task.branch(), service.name);
        registry.local().recordVote(registry.local().open(), Vote.REFUSED);
        reply.accept(new SimulatedService.TaskResult(registry.sealAndReport(), 0, null));
    }

    /**
     * Ends a branch that is held here: prepares it once, or rolls it back immediately.
     *
     * @param voted receives the held branch's vote, or null if the order must be settled from the database's state
     */
    void order(Order order, BranchKey key, Consumer<@Nullable Vote> voted) {
        HeldBranch held = all.get(key.transaction());
        if (held == null || !held.key.equals(key)) {
            voted.accept(
                    context.is(Mutation.TREATS_UNKNOWN_BRANCH_AS_READ_ONLY)
                                    && order == Order.PREPARE
                                    && service.database.find(key) == null
                                    && service.database.fence(key) == null
                            ? Vote.READ_ONLY
                            : null);
        } else if (held.preparing) {
            held.orders.add(() -> order(order, key, voted));
        } else if (order == Order.PREPARE) {
            prepare(held, voted);
        } else {
            if (!context.is(Mutation.LEAVES_A_HELD_BRANCH_OPEN_WHEN_ABORTED)
                    && held.conversation.end("it is decided")) {
                context.cover(CoverageGoal.HELD_ENDED_BY_AN_ABORT);
                service.database.rollBack(held.work);
            }
            voted.accept(null);
        }
    }

    /**
     * Refuses branches whose vote was requested from an instance that no longer exists. Branches held here under those
     * names are different ones.
     */
    void refuse(List<BranchKey> keys) {
        for (BranchKey key : keys) {
            HeldBranch held = all.get(key.transaction());
            if (held != null && held.key.equals(key) && held.conversation.end("another one was asked for it")) {
                context.cover(CoverageGoal.HELD_REOPENED_AND_REFUSED);
                service.database.rollBack(held.work);
            }
        }
    }

    /**
     * Prepares the branch. A refused branch is settled through the database, and leaves a tombstone like any other that
     * cannot be prepared.
     */
    private void prepare(HeldBranch held, Consumer<@Nullable Vote> voted) {
        switch (held.conversation.requestVote()) {
            case Conversation.VoteAction.Voted before ->
                voted.accept(before.vote() == Vote.READ_ONLY ? Vote.READ_ONLY : null);
            case Conversation.VoteAction.RollBack lost -> {
                service.database.rollBack(held.work);
                held.conversation.recordVote(Vote.REFUSED);
                voted.accept(null);
            }
            case Conversation.VoteAction.PrepareTransaction prepareTransaction -> {
                held.preparing = true;
                instance.vote(held.work, held.deadline, vote -> {
                    held.preparing = false;
                    held.conversation.recordVote(vote);
                    if (vote == Vote.PREPARED) {
                        context.cover(CoverageGoal.HELD_PREPARED);
                    }
                    voted.accept(vote == Vote.REFUSED ? null : vote);
                    List.copyOf(held.orders).forEach(Runnable::run);
                    held.orders.clear();
                });
            }
        }
    }
}
