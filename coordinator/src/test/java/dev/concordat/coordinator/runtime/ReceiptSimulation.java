package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.branch.Conversation;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptTotals;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one conversation whose calls pass proxies that repeat, reorder and discard. The starter's registries and {@link Conversation},
 * the header and {@link CommitPlan} are the production ones. No instance recognizes a repeat, as if each reached another.
 */
final class ReceiptSimulation {

    private static final long NOW = 1_750_000_000_000L;
    private static final TransactionId ID = TransactionId.of(NOW, new byte[10]);
    private static final ParticipantName HOLDER = new ParticipantName("holder");
    private static final ParticipantName MIDDLE = new ParticipantName("middle");
    private static final BranchId HELD = new BranchId("held");
    private static final int MAX_DEPTH = 2;

    /** A broken rule, and the start of the message that reports it. */
    enum Mutant {
        SENDS_NO_TOTALS("S31"),
        COUNTS_EXECUTIONS("S31"),
        MARKS_NO_SAVEPOINT("S31"),
        REQUIRES_NO_RECEIPTS("S31");

        final String violates;

        Mutant(String violates) {
            this.violates = violates;
        }
    }

    enum Result {
        COMMITTED,
        COMMITTED_WITHOUT_ANY_SUM,
        RECEIPTS_LOST,
        MISMATCH_AT_THE_COORDINATOR,
        MISMATCH_AT_THE_INITIATOR,
        SUM_FORGOTTEN,
        NOT_PREPARED
    }

    private final SplittableRandom random;
    private final @Nullable Mutant mutant;
    private final List<Runnable> steps = new ArrayList<>();
    private final Conversation conversation = new Conversation();

    /** The executions whose writes are in the held transaction. */
    private final List<Context> kept = new ArrayList<>();

    private Result result = Result.NOT_PREPARED;

    ReceiptSimulation(long seed, @Nullable Mutant mutant) {
        this.random = new SplittableRandom(seed);
        this.mutant = mutant;
    }

    /** The initiator, or one execution of a call. */
    private static final class Context {
        final BranchRegistry registry;
        final Set<Context> accepted = new HashSet<>();
        boolean lacksReceipts;

        Context(BranchRegistry registry) {
            this.registry = registry;
        }
    }

    private record Response(
            Context from,
            boolean succeeded,
            BranchesHeader branches,
            @Nullable String receipts) {}

    Result run() {
        Context initiator = new Context(BranchRegistry.ofInitiator(HOLDER, false));
        makeCalls(initiator, random.nextInt(1, 3), 0, () -> complete(initiator));
        while (!steps.isEmpty()) {
            steps.remove(random.nextInt(steps.size())).run();
        }
        return result;
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    /** Makes calls one after the other. The proxy may send each a second time, and discards that response. */
    private void makeCalls(Context caller, int count, int depth, Runnable then) {
        if (count == 0) {
            steps.add(then);
            return;
        }
        BranchId call = caller.registry.calls().open();
        if (oneIn(depth == 0 ? 2 : 8)) {
            steps.add(() -> execute(call, depth + 1, discarded -> {}));
        }
        steps.add(() -> execute(call, depth + 1, response -> {
            receive(caller, call, response);
            makeCalls(caller, count - 1, depth, then);
        }));
    }

    private void receive(Context caller, BranchId call, Response response) {
        if (!response.succeeded()) {
            caller.registry.calls().recordErrorResponse(call, response.branches());
            return;
        }
        Map<BranchId, Long> sums = ReceiptsHeader.parse(response.receipts(), call);
        caller.registry.calls().recordResponse(call, response.branches(), sums);
        caller.accepted.addAll(response.from().accepted);
        caller.lacksReceipts |= response.from().lacksReceipts;
    }

    private void execute(BranchId id, int depth, Consumer<Response> reply) {
        if (oneIn(2)) {
            enter(id, depth, reply);
            return;
        }
        Context middle = new Context(BranchRegistry.ofCall(id, MIDDLE));
        boolean older = oneIn(10);
        makeCalls(middle, nestedCalls(depth), depth, () -> reply.accept(respond(middle, id, !oneIn(8), older)));
    }

    private int nestedCalls(int depth) {
        return depth > MAX_DEPTH ? 0 : random.nextInt(MAX_DEPTH + 2 - depth);
    }

    private void enter(BranchId id, int depth, Consumer<Response> reply) {
        Context execution = new Context(BranchRegistry.ofCall(id, HOLDER));
        Conversation.Call call = new Conversation.Call(id);
        switch (conversation.enter(call)) {
            case Conversation.EntryResult.Wait wait -> steps.add(() -> enter(id, depth, reply));
            case Conversation.EntryResult.Refused refused -> reply.accept(respond(execution, id, false, false));
            case Conversation.EntryResult.Entered entered -> {
                int savepoint = kept.size();
                if (mutant != Mutant.MARKS_NO_SAVEPOINT) {
                    conversation.markSavepoint(call);
                }
                execution
                        .registry
                        .local()
                        .recordJoin(execution.registry.local().open(), HELD, "i-1", LocalWork.UNKNOWN);
                kept.add(execution);
                execution.accepted.add(execution);
                makeCalls(execution, nestedCalls(depth), depth, () -> {
                    boolean succeeded = !oneIn(3);
                    leave(execution, call, succeeded, savepoint);
                    reply.accept(respond(execution, id, succeeded, false));
                });
            }
        }
    }

    private void leave(Context execution, Conversation.Call call, boolean succeeded, int savepoint) {
        if (!conversation.isActive(call)) {
            return;
        }
        conversation.leave(call, succeeded);
        long receipt = random.nextLong();
        receipt = mutant == Mutant.COUNTS_EXECUTIONS ? 1 : receipt;
        if (!succeeded) {
            kept.subList(Math.min(savepoint, kept.size()), kept.size()).clear();
        } else if (execution.registry.local().recordReceipt(HELD, receipt)) {
            conversation.addReceipt(receipt);
        }
    }

    private static Response respond(Context execution, BranchId id, boolean succeeded, boolean older) {
        BranchRegistry registry = execution.registry;
        if (!succeeded) {
            return new Response(execution, false, registry.sealAndReportFailure(List.of()), null);
        }
        execution.lacksReceipts |= older && !registry.heldBranches().isEmpty();
        return new Response(
                execution,
                true,
                registry.sealAndReport(),
                older ? null : ReceiptsHeader.format(registry.receipts(), id));
    }

    private void complete(Context initiator) {
        BranchRegistry registry = initiator.registry;
        if (initiator.accepted.isEmpty()
                || registry.rollbackCause().isPresent()
                || !(conversation.requestVote() instanceof Conversation.VoteAction.PrepareTransaction)) {
            return;
        }
        String sum = ReceiptsHeader.voteDetail(conversation.receipts());
        boolean ownBranch = oneIn(4);
        if (ownBranch) {
            registry.local().recordHeldVote(HELD, Vote.PREPARED, sum, true);
        }
        if (registry.sealForCompletion() instanceof CompletionIntent.Abort abort) {
            if (abort.cause().detail().contains("receipts")) {
                checkAbort(initiator, Result.MISMATCH_AT_THE_INITIATOR);
            }
        } else if (ownBranch) {
            checkCommit(initiator);
        } else {
            // After a leader change the round is repeated, and a restarted holder no longer has its sum.
            boolean forgotten = oneIn(10);
            if (commits(registry, forgotten ? Map.of() : Map.of(HELD, sum))) {
                if (forgotten && initiator.lacksReceipts) {
                    // Such a holder cannot be told from one that issues no receipts.
                    result = Result.COMMITTED_WITHOUT_ANY_SUM;
                } else {
                    checkCommit(initiator);
                }
            } else if (forgotten) {
                result = Result.SUM_FORGOTTEN;
            } else {
                checkAbort(initiator, Result.MISMATCH_AT_THE_COORDINATOR);
            }
        }
    }

    private boolean commits(BranchRegistry initiator, Map<BranchId, String> details) {
        ReceiptTotals totals =
                mutant == Mutant.SENDS_NO_TOTALS ? ReceiptTotals.UNCHECKED : initiator.receiptsForCommit();
        String header = ReceiptsHeader.format(totals.sums(), null);
        boolean required = totals.required() && mutant != Mutant.REQUIRES_NO_RECEIPTS;
        List<BranchSpec> branches = List.of(new BranchSpec(HELD, HOLDER, null, null, "i-1", false));
        CommitPlan plan = new CommitPlan(
                new CommitSpec(ID, branches, Duration.ofSeconds(5), Duration.ZERO)
                        .withReceipts(new ReceiptTotals(ReceiptsHeader.parse(header, null), required)),
                0);
        plan.start();
        assertThat(plan.onRead(CoordinatorState.empty(), NOW)).isInstanceOf(CommitPlan.Step.RequestVotes.class);
        return plan.onVotes(new RoundResult.Unanimous(new TreeMap<>(Map.of(HELD, Vote.PREPARED)), details))
                        instanceof CommitPlan.Step.Apply apply
                && apply.command() instanceof Command.DecideCommit;
    }

    private void checkCommit(Context initiator) {
        result = Result.COMMITTED;
        if (!initiator.accepted.equals(Set.copyOf(kept))) {
            throw new AssertionError("S31: the branch commits other executions than the accepted ones");
        }
    }

    private void checkAbort(Context initiator, Result mismatch) {
        result = initiator.lacksReceipts ? Result.RECEIPTS_LOST : mismatch;
        if (!initiator.lacksReceipts && initiator.accepted.equals(Set.copyOf(kept))) {
            throw new AssertionError("Needless abort: the branch has kept exactly the accepted executions");
        }
    }
}
