package dev.concordat.participant.internal.transaction.branch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.Conversation.Call;
import dev.concordat.participant.internal.transaction.branch.Conversation.EntryResult;
import dev.concordat.participant.internal.transaction.branch.Conversation.VoteAction;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random conversations of up to four levels through real registries, with lists as databases. Calls succeed, fail
 * or are lost, and every caller continues. A commit must contain exactly the writes whose calls all succeeded.
 */
@Tag("slow")
class CallTreeTest {

    private static final int SEEDS = 50_000;
    private static final int MAX_DEPTH = 4;
    private static final List<ParticipantName> SERVICES =
            List.of(new ParticipantName("a"), new ParticipantName("b"), new ParticipantName("c"));

    @Test
    void commitContainsExactlyTheWorkOfSuccessfulCalls() {
        int committedAfterFailure = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Run run = new Run(seed);
            Optional<List<Integer>> rows = run.commit();
            if (rows.isPresent()) {
                assertThat(rows.get()).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(run.initiator.required);
                committedAfterFailure += !rows.get().isEmpty() && rows.get().size() < run.writes ? 1 : 0;
            }
        }
        assertThat(committedAfterFailure).isGreaterThan(SEEDS / 50);
    }

    private record Held(BranchId id, Conversation conversation, List<Integer> rows) {}

    private static final class Context {
        final ParticipantName service;
        final BranchRegistry registry;
        final Call call;
        final List<Integer> required = new ArrayList<>();
        int savepoint = -1;

        Context(ParticipantName service, BranchRegistry registry) {
            this.service = service;
            this.registry = registry;
            this.call = new Call(registry.ownBranch().orElse(null));
        }
    }

    private static final class Run {
        private final Random random;
        private final Map<ParticipantName, Held> databases = new HashMap<>();
        private final Context initiator;
        private int writes;

        Run(int seed) {
            random = new Random(seed);
            ParticipantName self = SERVICES.get(0);
            initiator = new Context(self, BranchRegistry.ofInitiator(self, random.nextInt(3) > 0));
        }

        /** Returns the committed rows; empty after an abort. */
        Optional<List<Integer>> commit() {
            work(initiator, 0);
            if (initiator.savepoint >= 0) {
                Held own = requireNonNull(databases.get(initiator.service));
                own.conversation().leave(initiator.call, true);
                Vote vote = prepares(own) ? Vote.PREPARED : Vote.REFUSED;
                own.conversation().recordVote(vote);
                boolean hasCalls = own.conversation().hasIncomingCalls();
                initiator.registry.local().recordHeldVote(own.id(), vote, ReceiptsHeader.voteDetail(0), hasCalls);
            }
            CompletionIntent intent = initiator.registry.sealForCompletion();
            if (!(intent instanceof CompletionIntent.Commit commit)) {
                return intent instanceof CompletionIntent.Abort ? Optional.empty() : Optional.of(List.of());
            }
            List<Integer> rows = new ArrayList<>();
            for (BranchRequest branch : commit.branches()) {
                Held held = requireNonNull(databases.get(new ParticipantName(branch.participant())));
                if (branch.vote() == null && !prepares(held)) {
                    return Optional.empty();
                }
                rows.addAll(held.rows());
            }
            return Optional.of(rows);
        }

        private static boolean prepares(Held held) {
            return held.conversation().requestVote() instanceof VoteAction.PrepareTransaction;
        }

        private void work(Context context, int depth) {
            for (int steps = 1 + random.nextInt(3); steps > 0; steps--) {
                if (depth < MAX_DEPTH && random.nextBoolean()) {
                    call(context, depth + 1);
                } else {
                    write(context);
                }
            }
        }

        private void write(Context context) {
            LocalBranches local = context.registry.local();
            BranchId id = local.open();
            Held held = databases.computeIfAbsent(
                    context.service, any -> new Held(id, new Conversation(), new ArrayList<>()));
            if (context.savepoint < 0) {
                if (!(held.conversation().enter(context.call) instanceof EntryResult.Entered)) {
                    local.recordVote(id, Vote.REFUSED);
                    return;
                }
                context.savepoint = held.rows().size();
            }
            held.rows().add(++writes);
            context.required.add(writes);
            local.recordJoin(id, held.id(), "i-1", LocalWork.UNKNOWN);
        }

        private void call(Context caller, int depth) {
            CallBranches calls = caller.registry.calls();
            BranchId id = calls.open();
            ParticipantName service = SERVICES.get(random.nextInt(SERVICES.size()));
            Context callee = new Context(service, BranchRegistry.ofCall(id, service));
            work(callee, depth);
            boolean fails = random.nextInt(4) == 0;
            BranchesHeader header = BranchesHeader.parse(respond(callee, fails).formatCompact());
            switch (random.nextInt(30)) {
                case 0 -> calls.recordLost(id, random.nextBoolean() ? service : null, "timeout");
                case 1 -> calls.recordAbandoned(id, null);
                case 2 -> {
                    // The call is still in flight when its caller ends.
                }
                default -> {
                    if (fails) {
                        calls.recordErrorResponse(id, header);
                    } else {
                        calls.recordResponse(id, header);
                        caller.required.addAll(callee.required);
                    }
                }
            }
        }

        private BranchesHeader respond(Context callee, boolean fails) {
            callee.registry.seal();
            if (callee.savepoint >= 0) {
                Held held = requireNonNull(databases.get(callee.service));
                if (fails) {
                    held.rows().subList(callee.savepoint, held.rows().size()).clear();
                } else if (callee.registry.rollbackCause().isPresent()) {
                    held.conversation().end("rollback-only");
                }
                held.conversation().leave(callee.call, !fails);
            }
            return fails ? callee.registry.sealAndReportFailure(List.of()) : callee.registry.sealAndReport();
        }
    }
}
