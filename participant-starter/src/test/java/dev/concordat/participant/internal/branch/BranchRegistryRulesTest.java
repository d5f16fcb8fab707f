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
    class ACallThatFailed {

        @Test
        void cannotReportBranchesOfOtherCalls() {
            BranchId call = registry.openCall();

            assertThatIllegalArgumentException().isThrownBy(() -> registry.failed(call, header("2", Vote.PREPARED)));
            assertThatIllegalArgumentException().isThrownBy(() -> registry.failed(call, header("11", Vote.PREPARED)));
            assertThat(registry.isOpenCall(call)).isTrue();
        }

        @Test
        void endsExactlyOnce() {
            BranchId call = registry.openCall();
            registry.failed(call, new BranchesHeader(List.of()));

            assertThat(registry.isOpenCall(call)).isFalse();
            assertThatIllegalStateException().isThrownBy(() -> registry.failed(call, new BranchesHeader(List.of())));
            assertThat(registry.conclusion()).isEqualTo(new Conclusion.Nothing(List.of()));
        }

        @Test
        void needsNoAbortIfItOnlyRead() {
            registry.failed(registry.openCall(), header("1", Vote.READ_ONLY));

            assertThat(registry.conclusion()).isEqualTo(new Conclusion.Nothing(List.of()));
        }
    }

    @Nested
    class WhatACaller {

        @Test
        void openLocalTransactionIsNotAnOpenCall() {
            BranchId local = registry.openLocal();
            BranchId call = registry.openCall();

            assertThat(registry.isOpenCall(local)).isFalse();
            assertThat(registry.isOpenCall(call)).isTrue();
            assertThat(registry.isOpenCall(new BranchId("9"))).isFalse();
        }

        @Test
        void registryWithAnOpenCallIsNotEmpty() {
            assertThat(registry.isEmpty()).isTrue();
            BranchId call = registry.openCall();
            assertThat(registry.isEmpty()).isFalse();
            assertThat(call).hasToString("1");
        }

        @Test
        void sealedRegistryAcceptsNothingMore() {
            assertThat(registry.isSealed()).isFalse();
            registry.seal();
            assertThat(registry.isSealed()).isTrue();
            registry.rolledBack(new BranchId("1"));
            assertThat(registry.isEmpty()).isTrue();
        }

        @Test
        void registryOfACallKnowsItsOwnBranch() {
            assertThat(BranchRegistry.ofCall(new BranchId("4"), BANK).own()).contains(new BranchId("4"));
            assertThat(registry.own()).isEmpty();
        }

        @Test
        void registryListsOnlyLocallyPreparedBranches() {
            BranchId prepared = registry.openLocal();
            registry.voted(prepared, Vote.PREPARED);
            registry.voted(registry.openLocal(), Vote.READ_ONLY);
            registry.answered(registry.openCall(), header("3", Vote.PREPARED));

            assertThat(registry.prepared()).containsExactly(prepared);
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
            registry.voted(registry.openLocal(), Vote.READ_ONLY);
            registry.rolledBack(registry.openLocal());
            registry.answered(registry.openCall(), new BranchesHeader(List.of()));

            assertThat(abort(registry).mustBeTold()).isFalse();
            assertThat(registry.toAbort()).containsExactly(new BranchRequest("1", "bank", "read-only", null));
        }

        @Test
        void isSentAfterALostCallToAnUnknownParticipant() {
            tolerant.lost(tolerant.openCall(), null, "no answer");

            assertThat(abort(tolerant))
                    .isEqualTo(new Conclusion.Abort(new AbortCause("why", "because"), List.of(), true));
        }

        @Test
        void isSentForAPreparedBranch() {
            registry.answered(registry.openCall(), PREPARED);

            assertThat(abort(registry).mustBeTold()).isTrue();
        }

        @Test
        void isSentForAFailedCallThatHadPrepared() {
            registry.failed(registry.openCall(), PREPARED);

            assertThat(abort(registry))
                    .isEqualTo(new Conclusion.Abort(
                            new AbortCause("why", "because"), List.of(named("1", "ledger")), true));
        }

        @Test
        void listsARefusedBranchBecauseItMayBePrepared() {
            registry.voted(registry.openLocal(), Vote.REFUSED);

            assertThat(registry.conclusion()).isInstanceOfSatisfying(Conclusion.Abort.class, abort -> {
                assertThat(abort.mustBeTold()).isTrue();
                assertThat(abort.branches()).containsExactly(named("1", "bank"));
            });
        }

        @Test
        void listsAnOpenLocalTransaction() {
            registry.openLocal();

            assertThat(abort(registry).branches()).containsExactly(named("1", "bank"));
        }

        @Test
        void keepsTheFirstReason() {
            registry.setRollbackOnly("first", "a");
            registry.setRollbackOnly("second", "b");

            assertThat(registry.rollbackOnly()).contains(new AbortCause("first", "a"));
        }
    }

    @Nested
    class WorkThatIsRepeated {

        private final LocalWork work = new LocalWork("Notes.write", false);

        @Test
        void refusedAttemptStillNeedsAnAbort() {
            registry.voted(registry.openLocal(), Vote.REFUSED, work, "full");
            registry.voted(registry.openLocal(), Vote.READ_ONLY, work, "");

            assertThat(registry.conclusion()).isEqualTo(new Conclusion.Nothing(List.of(named("1", "bank"))));
        }

        @Test
        void rolledBackAttemptLeavesNothing() {
            registry.rolledBack(registry.openLocal(), work);
            registry.voted(registry.openLocal(), Vote.READ_ONLY, work, "");

            assertThat(registry.conclusion()).isEqualTo(new Conclusion.Nothing(List.of()));
        }
    }

    @Test
    void readOnlyBranchMayEndAfterTheRegistryIsSealed() {
        BranchRegistry registry = BranchRegistry.ofInitiator(BANK, false);
        BranchId read = registry.openLocal();
        registry.seal();

        registry.leftAfterReading(read);

        assertThat(registry.rollbackOnly().map(AbortCause::reason)).contains("still-open");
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
            fill(registry);

            assertThat(registry.conclusion())
                    .isInstanceOfSatisfying(Conclusion.Commit.class, commit -> assertThat(commit.branches())
                            .hasSize(Limits.MAX_BRANCHES));
        }

        @Test
        void heldBranchesCountTowardTheLimit() {
            BranchId call = registry.openCall();
            registry.answered(call, new BranchesHeader(List.of(Entry.held(call, LEDGER, "i-1"))));
            fill(registry);

            assertThatIllegalStateException().isThrownBy(registry::openLocal).withMessageContaining("64 branches");
        }

        private void read(BranchRegistry of, int times) {
            for (int i = 0; i < times; i++) {
                BranchId call = of.openCall();
                of.answered(call, header(call.value(), Vote.READ_ONLY));
            }
        }

        @Test
        void readOnlyBranchesDoNotCountAndAreDroppedFromFullLists() {
            read(registry, 70);
            fill(registry);
            read(registry, 70);

            assertThat(registry.conclusion())
                    .isInstanceOfSatisfying(Conclusion.Commit.class, commit -> assertThat(commit.branches())
                            .hasSize(Limits.MAX_BRANCHES)
                            .allMatch(branch -> "prepared".equals(branch.vote()))
                            .isEqualTo(registry.toAbort()));
        }

        @Test
        void concurrentCallsDoNotCountBeforeTheyVote() {
            List<BranchId> calls =
                    Stream.generate(registry::openCall).limit(100).toList();
            calls.forEach(call -> registry.answered(call, header(call.value(), Vote.READ_ONLY)));

            assertThat(registry.conclusion()).isInstanceOf(Conclusion.Nothing.class);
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
                registry.answered(registry.openCall(), new BranchesHeader(List.of()));
            }

            assertThatIllegalStateException().isThrownBy(registry::openCall).withMessageContaining("10000 calls");
            assertThat(registry.fatalCause()).isPresent();
        }

        @Test
        void workInAHeldTransactionIsNotASeparateBranch() {
            BranchId first = registry.openLocal();
            registry.joined(first, first, "i-1", LocalWork.UNKNOWN);
            for (int i = 0; i < 2 * Limits.MAX_BRANCHES; i++) {
                registry.joined(registry.openLocal(), first, "i-1", LocalWork.UNKNOWN);
                registry.answered(registry.openCall(), new BranchesHeader(List.of(Entry.held(first, LEDGER, "i-1"))));
            }

            assertThat(registry.isSealed()).isFalse();
            assertThat(registry.openLocal()).isNotNull();
        }

        @Test
        void callThatExceedsTheBranchLimitCausesAnAbort() {
            for (int i = 1; i < Limits.MAX_BRANCHES; i++) {
                registry.voted(registry.openLocal(), Vote.PREPARED);
            }
            BranchId call = registry.openCall();
            List<Entry> two = new ArrayList<>();
            two.add(new Entry(call, LEDGER, Vote.PREPARED));
            two.add(new Entry(call.child(1), LEDGER, Vote.PREPARED));
            registry.answered(call, new BranchesHeader(two));

            assertThat(registry.conclusion()).isInstanceOfSatisfying(Conclusion.Abort.class, abort -> {
                assertThat(abort.cause().reason()).isEqualTo("too-large");
                assertThat(abort.branches()).hasSize(Limits.MAX_BRANCHES);
                assertThat(abort.mustBeTold()).isTrue();
            });
        }
    }
}
