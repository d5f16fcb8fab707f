package dev.concordat.participant.internal.branch;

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
class BranchBookRulesTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final ParticipantName LEDGER = new ParticipantName("ledger");
    private static final BranchesHeader PREPARED = header("1", Vote.PREPARED);

    private final BranchRegistry book = BranchRegistry.ofInitiator(BANK, false);
    private final BranchRegistry tolerant = BranchRegistry.ofInitiator(BANK, true);

    private static BranchesHeader header(String branch, Vote vote) {
        return new BranchesHeader(List.of(new Entry(new BranchId(branch), LEDGER, vote)));
    }

    private static BranchRequest named(String branch, String participant) {
        return new BranchRequest(branch, participant, null, null);
    }

    @Nested
    class ACallThatFailed {

        @Test
        void cannotReportBranchesOfOtherCalls() {
            BranchId call = book.openCall();

            assertThatIllegalArgumentException().isThrownBy(() -> book.failed(call, header("2", Vote.PREPARED)));
            assertThatIllegalArgumentException().isThrownBy(() -> book.failed(call, header("11", Vote.PREPARED)));
            assertThat(book.isOpenCall(call)).isTrue();
        }

        @Test
        void endsExactlyOnce() {
            BranchId call = book.openCall();
            book.failed(call, new BranchesHeader(List.of()));

            assertThat(book.isOpenCall(call)).isFalse();
            assertThatIllegalStateException().isThrownBy(() -> book.failed(call, new BranchesHeader(List.of())));
            assertThat(book.conclusion()).isEqualTo(new Conclusion.Nothing(List.of()));
        }

        @Test
        void needsNoAbortIfItOnlyRead() {
            book.failed(book.openCall(), header("1", Vote.READ_ONLY));

            assertThat(book.conclusion()).isEqualTo(new Conclusion.Nothing(List.of()));
        }
    }

    @Nested
    class WhatACaller {

        @Test
        void openLocalTransactionIsNotAnOpenCall() {
            BranchId local = book.openLocal();
            BranchId call = book.openCall();

            assertThat(book.isOpenCall(local)).isFalse();
            assertThat(book.isOpenCall(call)).isTrue();
            assertThat(book.isOpenCall(new BranchId("9"))).isFalse();
        }

        @Test
        void registryWithAnOpenCallIsNotEmpty() {
            assertThat(book.isEmpty()).isTrue();
            BranchId call = book.openCall();
            assertThat(book.isEmpty()).isFalse();
            assertThat(call).hasToString("1");
        }

        @Test
        void sealedRegistryAcceptsNothingMore() {
            assertThat(book.isSealed()).isFalse();
            book.seal();
            assertThat(book.isSealed()).isTrue();
            book.rolledBack(new BranchId("1"));
            assertThat(book.isEmpty()).isTrue();
        }

        @Test
        void registryOfACallKnowsItsOwnBranch() {
            assertThat(BranchRegistry.ofCall(new BranchId("4"), BANK).own()).contains(new BranchId("4"));
            assertThat(book.own()).isEmpty();
        }

        @Test
        void registryListsOnlyLocallyPreparedBranches() {
            BranchId prepared = book.openLocal();
            book.voted(prepared, Vote.PREPARED);
            book.voted(book.openLocal(), Vote.READ_ONLY);
            book.answered(book.openCall(), header("3", Vote.PREPARED));

            assertThat(book.prepared()).containsExactly(prepared);
        }
    }

    @Nested
    class AnAbort {

        private Conclusion.Abort abort(BranchRegistry of) {
            of.setRollbackOnly("why", "because");
            return (Conclusion.Abort) of.conclusion();
        }

        @Test
        void isNotSentIfNothingMayBePrepared() {
            book.voted(book.openLocal(), Vote.READ_ONLY);
            book.rolledBack(book.openLocal());
            book.answered(book.openCall(), new BranchesHeader(List.of()));

            assertThat(abort(book).mustBeTold()).isFalse();
            assertThat(book.toAbort()).containsExactly(new BranchRequest("1", "bank", "read-only", null));
        }

        @Test
        void isSentAfterALostCallToAnUnknownParticipant() {
            tolerant.lost(tolerant.openCall(), null, "no answer");

            assertThat(abort(tolerant))
                    .isEqualTo(new Conclusion.Abort(new AbortCause("why", "because"), List.of(), true));
        }

        @Test
        void isSentForAPreparedBranch() {
            book.answered(book.openCall(), PREPARED);

            assertThat(abort(book).mustBeTold()).isTrue();
        }

        @Test
        void isSentForAFailedCallThatHadPrepared() {
            book.failed(book.openCall(), PREPARED);

            assertThat(abort(book))
                    .isEqualTo(new Conclusion.Abort(
                            new AbortCause("why", "because"), List.of(named("1", "ledger")), true));
        }

        @Test
        void listsARefusedBranchBecauseItMayBePrepared() {
            book.voted(book.openLocal(), Vote.REFUSED);

            assertThat(book.conclusion()).isInstanceOfSatisfying(Conclusion.Abort.class, abort -> {
                assertThat(abort.mustBeTold()).isTrue();
                assertThat(abort.branches()).containsExactly(named("1", "bank"));
            });
        }

        @Test
        void listsAnOpenLocalTransaction() {
            book.openLocal();

            assertThat(abort(book).branches()).containsExactly(named("1", "bank"));
        }

        @Test
        void keepsTheFirstReason() {
            book.setRollbackOnly("first", "a");
            book.setRollbackOnly("second", "b");

            assertThat(book.rollbackOnly()).contains(new AbortCause("first", "a"));
        }
    }

    @Nested
    class WorkThatIsRepeated {

        private final LocalWork work = new LocalWork("Notes.write", false);

        @Test
        void refusedAttemptStillNeedsAnAbort() {
            book.voted(book.openLocal(), Vote.REFUSED, work, "full");
            book.voted(book.openLocal(), Vote.READ_ONLY, work, "");

            assertThat(book.conclusion()).isEqualTo(new Conclusion.Nothing(List.of(named("1", "bank"))));
        }

        @Test
        void rolledBackAttemptLeavesNothing() {
            book.rolledBack(book.openLocal(), work);
            book.voted(book.openLocal(), Vote.READ_ONLY, work, "");

            assertThat(book.conclusion()).isEqualTo(new Conclusion.Nothing(List.of()));
        }
    }

    @Test
    void readOnlyBranchMayEndAfterTheRegistryIsSealed() {
        BranchRegistry book = BranchRegistry.ofInitiator(BANK, false);
        BranchId read = book.openLocal();
        book.seal();

        book.leftAfterReading(read);

        assertThat(book.rollbackOnly().map(AbortCause::reason)).contains("still-open");
    }

    @Nested
    class Reports {

        @Test
        void failureReportListsOnlyPossiblyPreparedBranches() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.voted(call.openLocal(), Vote.READ_ONLY);
            call.answered(call.openCall(), header("4.1", Vote.READ_ONLY));
            call.answered(call.openCall(), header("4.2", Vote.PREPARED));
            call.lost(call.openCall(), null, "no answer");
            call.lost(call.openCall(), LEDGER, "no answer");
            call.failed(call.openCall(), header("4.5", Vote.PREPARED));

            assertThat(call.reportFailure(List.of()).branches())
                    .containsExactly(
                            new Entry(new BranchId("4.2"), LEDGER, Vote.REFUSED),
                            new Entry(new BranchId("4.4"), LEDGER, Vote.REFUSED),
                            new Entry(new BranchId("4.5"), LEDGER, Vote.REFUSED));
        }

        @Test
        void reportingSealsTheRegistry() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.reportFailure(List.of());

            assertThat(call.isSealed()).isTrue();
        }

        @Test
        void refusalReportIncludesTheCauseAndTheNote() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.note("the disk is slow");
            call.voted(call.openLocal(), Vote.REFUSED, LocalWork.UNKNOWN, "its time was up");

            assertThat(call.report().branches())
                    .containsExactly(Entry.refused(new BranchId("4"), BANK, "its time was up (the disk is slow)"));
        }
    }

    @Nested
    class Bounds {

        private void fill(BranchRegistry of) {
            for (int i = 0; i < Limits.MAX_BRANCHES; i++) {
                of.voted(of.openLocal(), Vote.PREPARED);
            }
        }

        @Test
        void commitAcceptsTheMaximumNumberOfBranches() {
            fill(book);

            assertThat(book.conclusion())
                    .isInstanceOfSatisfying(Conclusion.Commit.class, commit -> assertThat(commit.branches())
                            .hasSize(Limits.MAX_BRANCHES));
        }

        @Test
        void heldBranchesCountTowardTheLimit() {
            BranchId call = book.openCall();
            book.answered(call, new BranchesHeader(List.of(Entry.held(call, LEDGER, "i-1"))));
            fill(book);

            assertThatIllegalStateException().isThrownBy(book::openLocal).withMessageContaining("64 branches");
        }

        private void read(BranchRegistry of, int times) {
            for (int i = 0; i < times; i++) {
                BranchId call = of.openCall();
                of.answered(call, header(call.value(), Vote.READ_ONLY));
            }
        }

        @Test
        void readOnlyBranchesDoNotCountAndAreDroppedFromFullLists() {
            read(book, 70);
            fill(book);
            read(book, 70);

            assertThat(book.conclusion())
                    .isInstanceOfSatisfying(Conclusion.Commit.class, commit -> assertThat(commit.branches())
                            .hasSize(Limits.MAX_BRANCHES)
                            .allMatch(branch -> "prepared".equals(branch.vote()))
                            .isEqualTo(book.toAbort()));
        }

        @Test
        void concurrentCallsDoNotCountBeforeTheyVote() {
            List<BranchId> calls = Stream.generate(book::openCall).limit(100).toList();
            calls.forEach(call -> book.answered(call, header(call.value(), Vote.READ_ONLY)));

            assertThat(book.conclusion()).isInstanceOf(Conclusion.Nothing.class);
        }

        @Test
        void responseListsEveryPreparedBranchButOnlyAFewReadOnlyOnes() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            read(call, 200);
            call.voted(call.openLocal(), Vote.PREPARED);

            assertThat(call.report().branches())
                    .hasSizeLessThan(10)
                    .contains(new Entry(new BranchId("4"), BANK, Vote.PREPARED));
        }

        @Test
        void callDepthLimitIsNamedAndFailsTheTransaction() {
            BranchRegistry deep = BranchRegistry.ofCall(new BranchId("1" + ".1".repeat(15)), BANK);
            deep.voted(deep.openLocal(), Vote.PREPARED);

            assertThatIllegalStateException()
                    .isThrownBy(deep::openCall)
                    .withMessageContainingAll("call depth", "16 levels");
            assertThatIllegalStateException()
                    .isThrownBy(() -> deep.openLocalIn("da"))
                    .withMessageContaining("call depth");
            assertThat(deep.fatalCause()).map(AbortCause::reason).contains("too-large");
        }

        @Test
        void operationLimitIsNamedAndFailsTheTransaction() {
            for (int i = 0; i < ExceededLimit.MAX_OPERATIONS; i++) {
                book.answered(book.openCall(), new BranchesHeader(List.of()));
            }

            assertThatIllegalStateException().isThrownBy(book::openCall).withMessageContaining("10000 calls");
            assertThat(book.fatalCause()).isPresent();
        }

        @Test
        void workInAHeldTransactionIsNotASeparateBranch() {
            BranchId first = book.openLocal();
            book.joined(first, first, "i-1", LocalWork.UNKNOWN);
            for (int i = 0; i < 2 * Limits.MAX_BRANCHES; i++) {
                book.joined(book.openLocal(), first, "i-1", LocalWork.UNKNOWN);
                book.answered(book.openCall(), new BranchesHeader(List.of(Entry.held(first, LEDGER, "i-1"))));
            }

            assertThat(book.isSealed()).isFalse();
            assertThat(book.openLocal()).isNotNull();
        }

        @Test
        void callThatExceedsTheBranchLimitCausesAnAbort() {
            for (int i = 1; i < Limits.MAX_BRANCHES; i++) {
                book.voted(book.openLocal(), Vote.PREPARED);
            }
            BranchId call = book.openCall();
            List<Entry> two = new ArrayList<>();
            two.add(new Entry(call, LEDGER, Vote.PREPARED));
            two.add(new Entry(call.child(1), LEDGER, Vote.PREPARED));
            book.answered(call, new BranchesHeader(two));

            assertThat(book.conclusion()).isInstanceOfSatisfying(Conclusion.Abort.class, abort -> {
                assertThat(abort.cause().reason()).isEqualTo("too-large");
                assertThat(abort.branches()).hasSize(Limits.MAX_BRANCHES);
                assertThat(abort.mustBeTold()).isTrue();
            });
        }
    }
}
