package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class BranchRegistryTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final ParticipantName LEDGER = new ParticipantName("ledger");

    private final BranchRegistry registry = BranchRegistry.ofInitiator(BANK, false);

    private static BranchesHeader header(String value) {
        return BranchesHeader.parse(value);
    }

    @Test
    void localTransactionsAndCallsShareOneSequence() {
        assertThat(registry.local().open()).hasToString("1");
        assertThat(registry.calls().open()).hasToString("2");
        assertThat(registry.local().open()).hasToString("3");
    }

    @Test
    void aCallsFirstLocalTransactionIsItsOwnBranchAndTheRestAreChildren() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);

        assertThat(call.local().open()).hasToString("4");
        assertThat(call.calls().open()).hasToString("4.1");
        assertThat(call.local().open()).hasToString("4.2");
    }

    @Test
    void branchNameEndsWithTheDatabaseTagIfThereAreSeveral() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);

        assertThat(call.local().openIn("da")).hasToString("4.da");
        assertThat(call.local().openIn("db")).hasToString("4.db");
        assertThat(call.calls().open()).hasToString("4.1");
        assertThat(call.local().openIn("da")).hasToString("4.2.da");
        assertThat(registry.local().openIn("da")).hasToString("1.da");
        assertThat(registry.calls().open()).hasToString("2");
    }

    @Test
    void onlyTheFirstLocalTransactionHasACallerAssignedName() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);

        assertThat(call.local().callerAssignedId(call.local().openIn("da"), "da"))
                .contains(new BranchId("4"));
        assertThat(call.local().callerAssignedId(call.local().openIn("da"), "da"))
                .isEmpty();
        assertThat(registry.local().callerAssignedId(registry.local().openIn("da"), "da"))
                .isEmpty();
    }

    @Test
    void preparedAndReadOnlyBranchesAreListedInTheCommit() {
        registry.local().recordVote(registry.local().open(), Vote.PREPARED);
        registry.calls()
                .recordResponse(
                        registry.calls().open(),
                        header(
                                "\"2\";participant=\"ledger\";vote=read-only, \"2.1\";participant=\"ledger\";vote=prepared"));

        assertThat(registry.sealForCompletion())
                .isInstanceOfSatisfying(
                        CompletionIntent.Commit.class,
                        commit -> assertThat(commit.branches())
                                .containsExactly(
                                        new BranchRequest("1", "bank", "prepared", null),
                                        new BranchRequest("2", "ledger", "read-only", null),
                                        new BranchRequest("2.1", "ledger", "prepared", null)));
    }

    @Test
    void withoutAnythingPreparedThereIsNothingToDecide() {
        registry.local().recordVote(registry.local().open(), Vote.READ_ONLY);
        registry.local().recordRollback(registry.local().open(), new LocalWork("Notes.write", true));
        registry.calls().recordResponse(registry.calls().open(), header(""));

        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.NothingToCommit.class);
    }

    @Test
    void refusalMarksTheTransactionRollbackOnly() {
        registry.local().recordVote(registry.local().open(), Vote.PREPARED);
        registry.calls().recordResponse(registry.calls().open(), header("\"2\";participant=\"ledger\";vote=refused"));

        assertThat(registry.sealForCompletion()).isInstanceOfSatisfying(CompletionIntent.Abort.class, abort -> {
            assertThat(abort.cause().reason()).isEqualTo("vote-refused");
            assertThat(abort.branches())
                    .containsExactly(
                            new BranchRequest("1", "bank", "prepared", null),
                            new BranchRequest("2", "ledger", null, null));
        });
    }

    @Test
    void lostCallForcesAnAbortAndIsListedIfItsParticipantIsKnown() {
        registry.calls().recordLost(registry.calls().open(), LEDGER, "no answer");
        registry.calls().recordLost(registry.calls().open(), null, "no answer either");

        assertThat(registry.sealForCompletion()).isInstanceOfSatisfying(CompletionIntent.Abort.class, abort -> {
            assertThat(abort.cause()).isEqualTo(new AbortCause("lost-call", "no answer"));
            assertThat(abort.branches()).containsExactly(new BranchRequest("1", "ledger", null, null));
            assertThat(abort.requestRequired()).isTrue();
        });
    }

    @Test
    void branchStillOpenAtTheEndForcesAnAbortAndCannotVote() {
        BranchId open = registry.local().open();

        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
        assertThatIllegalStateException().isThrownBy(() -> registry.local().recordVote(open, Vote.PREPARED));
        assertThatIllegalStateException().isThrownBy(registry.local()::open);
        assertThatIllegalStateException().isThrownBy(registry.calls()::open);
    }

    @Test
    void aBranchEndsOnce() {
        BranchId branch = registry.local().open();
        registry.local().recordVote(branch, Vote.PREPARED);

        assertThatIllegalStateException().isThrownBy(() -> registry.local().recordVote(branch, Vote.PREPARED));
        assertThatIllegalStateException().isThrownBy(() -> registry.calls().recordLost(branch, null, ""));
    }

    @Test
    void responseCannotReportBranchesOfOtherCalls() {
        registry.local().recordVote(registry.local().open(), Vote.PREPARED);
        BranchId call = registry.calls().open();

        for (String foreign : new String[] {"1", "20", "3"}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> registry.calls()
                            .recordResponse(call, header("\"" + foreign + "\";participant=\"ledger\";vote=read-only")));
        }
    }

    @Test
    void participantReportsRollbackOnlyAsItsOwnRefusal() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
        call.local().recordVote(call.local().open(), Vote.PREPARED);
        call.calls().recordLost(call.calls().open(), LEDGER, "no answer");

        assertThat(call.sealAndReport().format())
                .isEqualTo("\"4\";participant=\"bank\";vote=refused;cause=\"no answer\","
                        + " \"4.1\";participant=\"ledger\";vote=refused,"
                        + " \"4.f\";participant=\"bank\";vote=read-only;cause=\"failed-work *\"");
    }

    @Nested
    class FailedCall {

        @Test
        void isLeftOutOfTheCommitRegardlessOfItsVote() {
            registry.local().recordVote(registry.local().open(), Vote.PREPARED);
            registry.calls()
                    .recordErrorResponse(registry.calls().open(), header("\"2\";participant=\"ledger\";vote=prepared"));

            assertThat(registry.sealForCompletion())
                    .isEqualTo(new CompletionIntent.Commit(List.of(new BranchRequest("1", "bank", "prepared", null))));
        }

        @Test
        void isListedInAnAbort() {
            registry.calls()
                    .recordErrorResponse(
                            registry.calls().open(),
                            header(
                                    "\"1\";participant=\"ledger\";vote=refused, \"1.1\";participant=\"bank\";vote=read-only"));
            registry.setRollbackOnly(AbortCode.REQUESTED, "no");

            assertThat(registry.sealForCompletion())
                    .isInstanceOfSatisfying(
                            CompletionIntent.Abort.class,
                            abort -> assertThat(abort.branches())
                                    .containsExactly(new BranchRequest("1", "ledger", null, null)));
        }

        @Test
        void isAbortedWhenThereIsNothingToCommit() {
            registry.calls()
                    .recordErrorResponse(registry.calls().open(), header("\"1\";participant=\"ledger\";vote=refused"));

            assertThat(registry.sealForCompletion())
                    .isEqualTo(new CompletionIntent.NothingToCommit(
                            List.of(new BranchRequest("1", "ledger", null, null)), false));
        }

        @Test
        void isLeftOutOfAnIntermediateCallersSuccessReport() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.local().recordVote(call.local().open(), Vote.PREPARED);
            call.calls()
                    .recordErrorResponse(call.calls().open(), header("\"4.1\";participant=\"ledger\";vote=refused"));

            assertThat(call.sealAndReport().format())
                    .isEqualTo(
                            "\"4\";participant=\"bank\";vote=prepared, \"4.x\";participant=\"bank\";vote=read-only;cause=\"left-out\"");
        }
    }

    @Nested
    class FailureReport {

        private final BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);

        @Test
        void omitsRolledBackBranchesAndListsTheRestAsRefused() {
            call.local().recordVote(call.local().open(), Vote.PREPARED);
            call.calls().recordResponse(call.calls().open(), header("\"4.1\";participant=\"ledger\";vote=prepared"));
            call.local().recordVote(call.local().open(), Vote.READ_ONLY);
            call.local().recordRollback(call.local().open(), LocalWork.UNKNOWN);
            assertThat(call.local().prepared()).containsExactly(new BranchId("4"));

            assertThat(call.sealAndReportFailure(call.local().prepared()).format())
                    .isEqualTo("\"4.1\";participant=\"ledger\";vote=refused");
        }

        @Test
        void listsBranchesThatCouldNotBeRolledBack() {
            call.local().recordVote(call.local().open(), Vote.PREPARED);
            call.local().open();

            assertThat(call.sealAndReportFailure(List.of()).format())
                    .isEqualTo("\"4\";participant=\"bank\";vote=refused, \"4.1\";participant=\"bank\";vote=refused");
        }
    }

    @Nested
    class RolledBackWork {

        private final LocalWork booking = new LocalWork("Rooms.book", false);

        @Test
        void failsTheCommitAndIsNamed() {
            registry.local().recordVote(registry.local().open(), Vote.PREPARED);
            registry.local().recordRollback(registry.local().open(), booking);

            assertThat(registry.sealForCompletion()).isInstanceOfSatisfying(CompletionIntent.Abort.class, abort -> {
                assertThat(abort.cause().reason()).isEqualTo("rolled-back");
                assertThat(abort.cause().detail()).contains("branch 2 of bank", "Rooms.book", "@ToleratesRollback");
                assertThat(abort.branches()).containsExactly(new BranchRequest("1", "bank", "prepared", null));
            });
        }

        @Test
        void isSupersededByARetryOfTheSameWork() {
            registry.local().recordRollback(registry.local().open(), booking);
            registry.local().recordVote(registry.local().open(), Vote.REFUSED, booking, "too late");
            registry.local().recordVote(registry.local().open(), Vote.PREPARED, booking, "");

            assertThat(registry.sealForCompletion())
                    .isEqualTo(new CompletionIntent.Commit(List.of(new BranchRequest("3", "bank", "prepared", null))));
        }

        @Test
        void isNotSupersededByOtherWork() {
            registry.local().recordRollback(registry.local().open(), booking);
            registry.local()
                    .recordVote(registry.local().open(), Vote.PREPARED, new LocalWork("Rooms.price", false), "");

            assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
        }

        @Test
        void isNotSupersededByAnEarlierSuccessOrUnnamedWork() {
            registry.local().recordVote(registry.local().open(), Vote.PREPARED, booking, "");
            registry.local().recordRollback(registry.local().open(), booking);
            BranchRegistry nameless = BranchRegistry.ofInitiator(BANK, false);
            nameless.local().recordRollback(nameless.local().open(), LocalWork.UNKNOWN);
            nameless.local().recordVote(nameless.local().open(), Vote.PREPARED);

            assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
            assertThat(nameless.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
        }

        @Test
        void isReportedByAParticipantAsARefusalWithItsCause() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.local().recordRollback(call.local().open(), booking);
            call.local().recordProblem("java.lang.IllegalStateException: full");

            BranchesHeader reported = BranchesHeader.parse(call.sealAndReport().format());
            assertThat(reported.branches()).singleElement().satisfies(entry -> {
                assertThat(entry.vote()).isEqualTo(Vote.REFUSED);
                assertThat(entry.cause()).contains("Rooms.book").contains("IllegalStateException: full");
            });

            registry.calls()
                    .recordResponse(
                            registry.calls().open(),
                            header(call.sealAndReport().format().replace("\"4\"", "\"1\"")));
            assertThat(registry.rollbackCause())
                    .hasValueSatisfying(
                            cause -> assertThat(cause.detail()).contains("branch 1 of bank refused: ", "full"));
        }
    }

    @Test
    void callLostAfterTheEndChangesNothing() {
        BranchId call = registry.calls().open();
        registry.seal();
        registry.calls().recordLost(call, LEDGER, "late");

        assertThat(registry.rollbackCause()).map(AbortCause::reason).contains("still-open");
    }

    @Test
    void limitsTheNumberOfBranches() {
        for (int i = 0; i < 64; i++) {
            registry.local().recordVote(registry.local().open(), Vote.PREPARED);
        }
        registry.local().recordVote(registry.local().open(), Vote.PREPARED);

        assertThatIllegalStateException()
                .isThrownBy(registry.local()::open)
                .withMessageContainingAll("64 branches", "Process several items");
        assertThat(registry.globalAbortCause()).map(AbortCause::reason).contains("too-large");
        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
    }
}
