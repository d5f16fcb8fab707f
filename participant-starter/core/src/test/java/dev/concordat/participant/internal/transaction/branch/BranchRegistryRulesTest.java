package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/**
 * Tests the branch registry's rules that {@link BranchRegistryTest} does not cover: failed calls, possibly prepared
 * branches, and limits.
 */
class BranchRegistryRulesTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final ParticipantName LEDGER = new ParticipantName("ledger");
    private static final BranchesHeader PREPARED = header("1", Vote.PREPARED);

    private final BranchRegistry registry = BranchRegistry.ofInitiator(BANK, false);
    private final BranchRegistry tolerant = BranchRegistry.ofInitiator(BANK, true);

    private static BranchesHeader header(String branch, Vote vote) {
        return new BranchesHeader(List.of(new Entry(new BranchId(branch), LEDGER, vote)));
    }

    private static BranchRequest named(String branch, String participant) {
        return new BranchRequest(branch, participant, null, null);
    }

    @Nested
    class FailedCall {

        @Test
        void cannotReportBranchesOfOtherCalls() {
            BranchId call = registry.calls().open();

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> registry.calls().recordErrorResponse(call, header("2", Vote.PREPARED)));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> registry.calls().recordErrorResponse(call, header("11", Vote.PREPARED)));
            assertThat(registry.calls().isOpen(call)).isTrue();
        }

        @Test
        void endsExactlyOnce() {
            BranchId call = registry.calls().open();
            registry.calls().recordErrorResponse(call, new BranchesHeader(List.of()));

            assertThat(registry.calls().isOpen(call)).isFalse();
            assertThatIllegalStateException()
                    .isThrownBy(() -> registry.calls().recordErrorResponse(call, new BranchesHeader(List.of())));
            assertThat(registry.sealForCompletion()).isEqualTo(new CompletionIntent.NothingToCommit(List.of(), false));
        }

        @Test
        void needsNoAbortIfItOnlyRead() {
            registry.calls().recordErrorResponse(registry.calls().open(), header("1", Vote.READ_ONLY));

            assertThat(registry.sealForCompletion()).isEqualTo(new CompletionIntent.NothingToCommit(List.of(), false));
        }
    }

    @Nested
    class CallerReport {

        @Test
        void openLocalTransactionIsNotAnOpenCall() {
            BranchId local = registry.local().open();
            BranchId call = registry.calls().open();

            assertThat(registry.calls().isOpen(local)).isFalse();
            assertThat(registry.calls().isOpen(call)).isTrue();
            assertThat(registry.calls().isOpen(new BranchId("9"))).isFalse();
        }

        @Test
        void registryWithAnOpenCallIsNotEmpty() {
            assertThat(registry.isEmpty()).isTrue();
            BranchId call = registry.calls().open();
            assertThat(registry.isEmpty()).isFalse();
            assertThat(call).hasToString("1");
        }

        @Test
        void sealedRegistryAcceptsNothingMore() {
            assertThat(registry.isSealed()).isFalse();
            registry.seal();
            assertThat(registry.isSealed()).isTrue();
            registry.local().recordRollback(new BranchId("1"), LocalWork.UNKNOWN);
            assertThat(registry.isEmpty()).isTrue();
        }

        @Test
        void registryOfACallKnowsItsOwnBranch() {
            assertThat(BranchRegistry.ofCall(new BranchId("4"), BANK).ownBranch())
                    .contains(new BranchId("4"));
            assertThat(registry.ownBranch()).isEmpty();
        }

        @Test
        void registryListsOnlyLocallyPreparedBranches() {
            BranchId prepared = registry.local().open();
            registry.local().recordVote(prepared, Vote.PREPARED);
            registry.local().recordVote(registry.local().open(), Vote.READ_ONLY);
            registry.calls().recordResponse(registry.calls().open(), header("3", Vote.PREPARED));

            assertThat(registry.local().prepared()).containsExactly(prepared);
        }
    }

    @Nested
    class Aborts {

        private CompletionIntent.Abort abort(BranchRegistry of) {
            of.setRollbackOnly(new AbortCause("why", "because"));
            return (CompletionIntent.Abort) of.sealForCompletion();
        }

        @Test
        void isNotSentIfNothingMayBePrepared() {
            registry.local().recordVote(registry.local().open(), Vote.READ_ONLY);
            registry.local().recordRollback(registry.local().open(), LocalWork.UNKNOWN);
            registry.calls().recordResponse(registry.calls().open(), new BranchesHeader(List.of()));

            assertThat(abort(registry).requestRequired()).isFalse();
            assertThat(registry.branchesToAbort()).containsExactly(new BranchRequest("1", "bank", "read-only", null));
        }

        @Test
        void isSentAfterALostCallToAnUnknownParticipant() {
            tolerant.calls().recordLost(tolerant.calls().open(), null, "no answer");

            assertThat(abort(tolerant))
                    .isEqualTo(new CompletionIntent.Abort(new AbortCause("why", "because"), List.of(), true));
        }

        @Test
        void isSentForAPreparedBranch() {
            registry.calls().recordResponse(registry.calls().open(), PREPARED);

            assertThat(abort(registry).requestRequired()).isTrue();
        }

        @Test
        void isSentForAFailedCallThatHadPrepared() {
            registry.calls().recordErrorResponse(registry.calls().open(), PREPARED);

            assertThat(abort(registry))
                    .isEqualTo(new CompletionIntent.Abort(
                            new AbortCause("why", "because"), List.of(named("1", "ledger")), true));
        }

        @Test
        void listsARefusedBranchBecauseItMayBePrepared() {
            registry.local().recordVote(registry.local().open(), Vote.REFUSED);

            assertThat(registry.sealForCompletion()).isInstanceOfSatisfying(CompletionIntent.Abort.class, abort -> {
                assertThat(abort.requestRequired()).isTrue();
                assertThat(abort.branches()).containsExactly(named("1", "bank"));
            });
        }

        @Test
        void listsAnOpenLocalTransaction() {
            registry.local().open();

            assertThat(abort(registry).branches()).containsExactly(named("1", "bank"));
        }

        @Test
        void keepsTheFirstReason() {
            registry.setRollbackOnly(new AbortCause("first", "a"));
            registry.setRollbackOnly(new AbortCause("second", "b"));

            assertThat(registry.rollbackCause()).contains(new AbortCause("first", "a"));
        }
    }

    @Nested
    class RetriedWork {

        private final LocalWork work = new LocalWork("Notes.write", false);

        @Test
        void refusedAttemptStillNeedsAnAbort() {
            registry.local().recordVote(registry.local().open(), Vote.REFUSED, work, "full");
            registry.local().recordVote(registry.local().open(), Vote.READ_ONLY, work, "");

            assertThat(registry.sealForCompletion())
                    .isEqualTo(new CompletionIntent.NothingToCommit(List.of(named("1", "bank")), false));
        }

        @Test
        void rolledBackAttemptLeavesNothing() {
            registry.local().recordRollback(registry.local().open(), work);
            registry.local().recordVote(registry.local().open(), Vote.READ_ONLY, work, "");

            assertThat(registry.sealForCompletion()).isEqualTo(new CompletionIntent.NothingToCommit(List.of(), false));
        }
    }

    @Test
    void readOnlyBranchMayEndAfterTheRegistryIsSealed() {
        BranchRegistry registry = BranchRegistry.ofInitiator(BANK, false);
        BranchId read = registry.local().open();
        registry.seal();

        registry.local().recordReadOnlyClose(read);

        assertThat(registry.rollbackCause().map(AbortCause::reason)).contains("still-open");
    }

    @Nested
    class Reports {

        @Test
        void failureReportListsOnlyPossiblyPreparedBranches() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.local().recordVote(call.local().open(), Vote.READ_ONLY);
            call.calls().recordResponse(call.calls().open(), header("4.1", Vote.READ_ONLY));
            call.calls().recordResponse(call.calls().open(), header("4.2", Vote.PREPARED));
            call.calls().recordLost(call.calls().open(), null, "no answer");
            call.calls().recordLost(call.calls().open(), LEDGER, "no answer");
            call.calls().recordErrorResponse(call.calls().open(), header("4.5", Vote.PREPARED));

            assertThat(call.sealAndReportFailure(List.of()).branches())
                    .containsExactly(
                            new Entry(new BranchId("4.2"), LEDGER, Vote.REFUSED),
                            new Entry(new BranchId("4.4"), LEDGER, Vote.REFUSED),
                            new Entry(new BranchId("4.5"), LEDGER, Vote.REFUSED),
                            new Entry(new BranchId("4.f"), BANK, Vote.READ_ONLY, null, "failed-work *"));
        }

        @Test
        void reportingSealsTheRegistry() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.sealAndReportFailure(List.of());

            assertThat(call.isSealed()).isTrue();
        }

        @Test
        void refusalReportIncludesTheCauseAndTheNote() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.local().recordProblem("the disk is slow");
            call.local().recordVote(call.local().open(), Vote.REFUSED, LocalWork.UNKNOWN, "its time was up");

            assertThat(call.sealAndReport().branches())
                    .containsExactly(Entry.refused(new BranchId("4"), BANK, "its time was up (the disk is slow)"));
        }
    }

    @Nested
    class LimitChecks {

        private void fill(BranchRegistry of) {
            for (int i = 0; i < Limits.MAX_BRANCHES; i++) {
                of.local().recordVote(of.local().open(), Vote.PREPARED);
            }
        }

        @Test
        void commitAcceptsTheMaximumNumberOfBranches() {
            fill(registry);

            assertThat(registry.sealForCompletion())
                    .isInstanceOfSatisfying(
                            CompletionIntent.Commit.class,
                            commit -> assertThat(commit.branches()).hasSize(Limits.MAX_BRANCHES));
        }

        @Test
        void heldBranchesCountTowardTheLimit() {
            BranchId call = registry.calls().open();
            registry.calls().recordResponse(call, new BranchesHeader(List.of(Entry.held(call, LEDGER, "i-1"))));
            fill(registry);

            assertThatIllegalStateException().isThrownBy(registry.local()::open).withMessageContaining("64 branches");
        }

        private void read(BranchRegistry of, int times) {
            for (int i = 0; i < times; i++) {
                BranchId call = of.calls().open();
                of.calls().recordResponse(call, header(call.value(), Vote.READ_ONLY));
            }
        }

        @Test
        void readOnlyBranchesDoNotCountAndAreDroppedFromFullLists() {
            read(registry, 70);
            fill(registry);
            read(registry, 70);

            assertThat(registry.sealForCompletion())
                    .isInstanceOfSatisfying(
                            CompletionIntent.Commit.class,
                            commit -> assertThat(commit.branches())
                                    .hasSize(Limits.MAX_BRANCHES)
                                    .allMatch(branch -> "prepared".equals(branch.vote()))
                                    .isEqualTo(registry.branchesToAbort()));
        }

        @Test
        void concurrentCallsDoNotCountBeforeTheyVote() {
            List<BranchId> calls =
                    Stream.generate(registry.calls()::open).limit(100).toList();
            calls.forEach(call -> registry.calls().recordResponse(call, header(call.value(), Vote.READ_ONLY)));

            assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.NothingToCommit.class);
        }

        @Test
        void responseListsEveryPreparedBranchButOnlyAFewReadOnlyOnes() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            read(call, 200);
            call.local().recordVote(call.local().open(), Vote.PREPARED);

            assertThat(call.sealAndReport().branches())
                    .hasSizeLessThan(10)
                    .contains(new Entry(new BranchId("4"), BANK, Vote.PREPARED));
        }

        @Test
        void callDepthLimitIsNamedAndFailsTheTransaction() {
            BranchRegistry deep = BranchRegistry.ofCall(new BranchId("1" + ".1".repeat(15)), BANK);
            deep.local().recordVote(deep.local().open(), Vote.PREPARED);

            assertThatIllegalStateException()
                    .isThrownBy(deep.calls()::open)
                    .withMessageContainingAll("call depth", "16 levels");
            assertThatIllegalStateException()
                    .isThrownBy(() -> deep.local().openIn("da"))
                    .withMessageContaining("call depth");
            assertThat(deep.globalAbortCause()).map(AbortCause::reason).contains("too-large");
        }

        @Test
        void operationLimitIsNamedAndFailsTheTransaction() {
            for (int i = 0; i < ExceededLimit.MAX_OPERATIONS; i++) {
                registry.calls().recordResponse(registry.calls().open(), new BranchesHeader(List.of()));
            }

            assertThatIllegalStateException().isThrownBy(registry.calls()::open).withMessageContaining("10000 calls");
            assertThat(registry.globalAbortCause()).isPresent();
        }

        @Test
        void workInAHeldTransactionIsNotASeparateBranch() {
            BranchId first = registry.local().open();
            registry.local().recordJoin(first, first, "i-1", LocalWork.UNKNOWN);
            for (int i = 0; i < 2 * Limits.MAX_BRANCHES; i++) {
                registry.local().recordJoin(registry.local().open(), first, "i-1", LocalWork.UNKNOWN);
                registry.calls()
                        .recordResponse(
                                registry.calls().open(), new BranchesHeader(List.of(Entry.held(first, LEDGER, "i-1"))));
            }

            assertThat(registry.isSealed()).isFalse();
            assertThat(registry.local().open()).isNotNull();
        }

        @Test
        void callThatExceedsTheBranchLimitCausesAnAbort() {
            for (int i = 1; i < Limits.MAX_BRANCHES; i++) {
                registry.local().recordVote(registry.local().open(), Vote.PREPARED);
            }
            BranchId call = registry.calls().open();
            List<Entry> two = new ArrayList<>();
            two.add(new Entry(call, LEDGER, Vote.PREPARED));
            two.add(new Entry(call.child(1), LEDGER, Vote.PREPARED));
            registry.calls().recordResponse(call, new BranchesHeader(two));

            assertThat(registry.sealForCompletion()).isInstanceOfSatisfying(CompletionIntent.Abort.class, abort -> {
                assertThat(abort.cause().reason()).isEqualTo("too-large");
                assertThat(abort.branches()).hasSize(Limits.MAX_BRANCHES);
                assertThat(abort.requestRequired()).isTrue();
            });
        }
    }
}
