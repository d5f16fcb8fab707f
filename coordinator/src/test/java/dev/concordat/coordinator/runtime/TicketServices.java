package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.Conversation;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The services of a {@link TicketSimulation}, with the production registries and {@link Conversation}. An execution writes in a
 * held branch or prepares its own, and may then make a nested call.
 */
final class TicketServices {

    static final ParticipantName SERVICE = new ParticipantName("service");
    private static final int HOLDERS = 2;
    private static final int MAX_DEPTH = 2;

    /**
     * The end of an execution.
     *
     * @param writes its own write and those of the nested calls that it accepted, each named by the id of its execution
     */
    record Response(boolean succeeded, BranchesHeader branches, String receipts, Set<BranchId> writes) {}

    private record Execution(BranchId id, int depth, BranchRegistry registry, Set<BranchId> writes) {}

    private final RandomSteps steps;
    private final Map<Integer, BranchId> openBranches = new HashMap<>();
    private final Map<BranchId, Conversation> conversations = new HashMap<>();
    private final Set<BranchId> withoutSum = new HashSet<>();

    /** The writes in each local transaction, held or prepared. */
    private final Map<BranchId, List<BranchId>> kept = new HashMap<>();

    TicketServices(RandomSteps steps) {
        this.steps = steps;
    }

    void execute(BranchId id, Consumer<Response> reply) {
        execute(id, 0, reply);
    }

    /** Returns the writes that a commit of this branch makes durable. */
    List<BranchId> writesIn(BranchId branch) {
        return kept.getOrDefault(branch, List.of());
    }

    void rollBack(BranchId branch) {
        kept.remove(branch);
    }

    /** Kills a holder. A prepared branch survives without its sum, and a later call begins a new branch. */
    void killHolder() {
        BranchId branch = openBranches.remove(steps.below(HOLDERS));
        if (branch != null) {
            withoutSum.add(branch);
            if (conversation(branch).end("killed")) {
                rollBack(branch);
            }
        }
    }

    RoundResult requestVotes(List<Branch> branches) {
        SortedMap<BranchId, Vote> votes = new TreeMap<>();
        Map<BranchId, String> details = new HashMap<>();
        for (Branch branch : branches) {
            Conversation conversation = conversation(branch.id());
            Vote vote = switch (conversation.requestVote()) {
                case Conversation.VoteAction.PrepareTransaction prepare -> Vote.PREPARED;
                case Conversation.VoteAction.RollBack rollBack -> Vote.REFUSED;
                case Conversation.VoteAction.Voted voted -> voted.vote();
            };
            conversation.recordVote(vote);
            votes.put(branch.id(), vote);
            if (!withoutSum.contains(branch.id())) {
                details.put(branch.id(), ReceiptsHeader.voteDetail(conversation.receipts()));
            }
        }
        return votes.containsValue(Vote.REFUSED)
                ? new RoundResult.Failed(AbortReason.VOTE_REFUSED, "a holder refused", votes)
                : new RoundResult.Unanimous(votes, details);
    }

    private Conversation conversation(BranchId branch) {
        return Objects.requireNonNull(conversations.get(branch));
    }

    private void execute(BranchId id, int depth, Consumer<Response> reply) {
        Execution execution = new Execution(id, depth, BranchRegistry.ofCall(id, SERVICE), new HashSet<>(Set.of(id)));
        Consumer<Boolean> end = succeeded -> reply.accept(respond(execution, succeeded));
        if (!steps.oneIn(4)) {
            enter(execution, steps.below(HOLDERS), end);
            return;
        }
        BranchId branch = execution.registry().local().open();
        execution.registry().local().recordVote(branch, Vote.PREPARED);
        kept.put(branch, List.of(id));
        handle(execution, end);
    }

    private void enter(Execution execution, int holder, Consumer<Boolean> end) {
        BranchId branch = openBranches.computeIfAbsent(holder, first -> execution.id());
        Conversation conversation = conversations.computeIfAbsent(branch, begun -> new Conversation());
        Conversation.Call call = new Conversation.Call(execution.id());
        switch (conversation.enter(call)) {
            case Conversation.EntryResult.Refused refused -> end.accept(false);
            case Conversation.EntryResult.Wait wait ->
                // The wait has a timeout, which also ends a deadlock of two calls.
                steps.add(steps.fault(30) ? () -> end.accept(false) : () -> enter(execution, holder, end));
            case Conversation.EntryResult.Entered entered -> work(execution, branch, call, end);
        }
    }

    private void work(Execution execution, BranchId branch, Conversation.Call call, Consumer<Boolean> end) {
        Conversation conversation = conversation(branch);
        List<BranchId> writes = kept.computeIfAbsent(branch, begun -> new ArrayList<>());
        int savepoint = writes.size();
        conversation.markSavepoint(call);
        writes.add(execution.id());
        BranchRegistry registry = execution.registry();
        registry.local().recordJoin(registry.local().open(), branch, "i-1", LocalWork.UNKNOWN);
        handle(execution, succeeded -> {
            boolean isActive = conversation.isActive(call);
            if (isActive) {
                conversation.leave(call, succeeded);
                long receipt = steps.nextLong();
                if (!succeeded) {
                    writes.subList(savepoint, writes.size()).clear();
                } else if (registry.local().recordReceipt(branch, receipt)) {
                    conversation.addReceipt(receipt);
                }
            }
            end.accept(succeeded && isActive);
        });
    }

    /** Runs the rest of the handler, which ignores the failure of its nested call. */
    private void handle(Execution execution, Consumer<Boolean> end) {
        Runnable finish = () -> end.accept(!steps.fault(8));
        if (execution.depth() == MAX_DEPTH || !steps.oneIn(3)) {
            steps.add(finish);
            return;
        }
        BranchId call = execution.registry().calls().open();
        if (steps.fault(12)) {
            steps.addLate(() -> execute(call, execution.depth() + 1, lost -> {}));
            execution.registry().calls().recordLost(call, SERVICE, "timed out");
            steps.add(finish);
            return;
        }
        steps.add(() -> execute(call, execution.depth() + 1, response -> {
            receive(execution, call, response);
            steps.add(finish);
        }));
    }

    private static void receive(Execution caller, BranchId call, Response response) {
        if (response.succeeded()) {
            Map<BranchId, Long> sums = ReceiptsHeader.parse(response.receipts(), call);
            caller.registry().calls().recordResponse(call, response.branches(), sums);
            caller.writes().addAll(response.writes());
        } else {
            caller.registry().calls().recordErrorResponse(call, response.branches());
        }
    }

    private static Response respond(Execution execution, boolean succeeded) {
        BranchRegistry registry = execution.registry();
        return succeeded
                ? new Response(
                        true,
                        registry.sealAndReport(),
                        ReceiptsHeader.format(registry.receipts(), execution.id()),
                        execution.writes())
                : new Response(false, registry.sealAndReportFailure(List.of()), "", Set.of());
    }
}
