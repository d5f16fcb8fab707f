package dev.concordat.participant.internal.branch;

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
        assertThat(registry.openLocal()).hasToString("1");
        assertThat(registry.openCall()).hasToString("2");
        assertThat(registry.openLocal()).hasToString("3");
    }

    @Test
    void aCallsFirstLocalTransactionIsItsOwnBranchAndTheRestAreChildren() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);

        assertThat(call.openLocal()).hasToString("4");
        assertThat(call.openCall()).hasToString("4.1");
        assertThat(call.openLocal()).hasToString("4.2");
    }

    @Test
    void branchNameEndsWithTheDatabaseTagIfThereAreSeveral() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);

        assertThat(call.openLocalIn("da")).hasToString("4.da");
        assertThat(call.openLocalIn("db")).hasToString("4.db");
        assertThat(call.openCall()).hasToString("4.1");
        assertThat(call.openLocalIn("da")).hasToString("4.2.da");
        assertThat(registry.openLocalIn("da")).hasToString("1.da");
        assertThat(registry.openCall()).hasToString("2");
    }

    @Test
    void onlyTheFirstLocalTransactionHasACallerAssignedName() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);

        assertThat(call.callerAssignedId(call.openLocalIn("da"), "da")).contains(new BranchId("4"));
        assertThat(call.callerAssignedId(call.openLocalIn("da"), "da")).isEmpty();
        assertThat(registry.callerAssignedId(registry.openLocalIn("da"), "da")).isEmpty();
    }

    @Test
    void preparedAndReadOnlyBranchesAreListedInTheCommit() {
        registry.recordVote(registry.openLocal(), Vote.PREPARED);
        registry.recordResponse(
                registry.openCall(),
                header("\"2\";participant=\"ledger\";vote=read-only, \"2.1\";participant=\"ledger\";vote=prepared"));

        assertThat(registry.sealForCompletion())
                .isInstanceOfSatisfying(CompletionIntent.Commit.class, commit -> assertThat(commit.branches())
                        .containsExactly(
                                new BranchRequest("1", "bank", "prepared", null),
                                new BranchRequest("2", "ledger", "read-only", null),
                                new BranchRequest("2.1", "ledger", "prepared", null)));
    }

    @Test
    void withoutAnythingPreparedThereIsNothingToDecide() {
        registry.recordVote(registry.openLocal(), Vote.READ_ONLY);
        registry.recordRollback(registry.openLocal(), new LocalWork("Notes.write", true));
        registry.recordResponse(registry.openCall(), header(""));

        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.NothingToCommit.class);
    }

    @Test
    void refusalMarksTheTransactionRollbackOnly() {
        registry.recordVote(registry.openLocal(), Vote.PREPARED);
        registry.recordResponse(registry.openCall(), header("\"2\";participant=\"ledger\";vote=refused"));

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
        registry.recordLostCall(registry.openCall(), LEDGER, "no answer");
        registry.recordLostCall(registry.openCall(), null, "no answer either");

        assertThat(registry.sealForCompletion()).isInstanceOfSatisfying(CompletionIntent.Abort.class, abort -> {
            assertThat(abort.cause()).isEqualTo(new AbortCause("lost-call", "no answer"));
            assertThat(abort.branches()).containsExactly(new BranchRequest("1", "ledger", null, null));
            assertThat(abort.requestRequired()).isTrue();
        });
    }

    @Test
    void branchStillOpenAtTheEndForcesAnAbortAndCannotVote() {
        BranchId open = registry.openLocal();

        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
        assertThatIllegalStateException().isThrownBy(() -> registry.recordVote(open, Vote.PREPARED));
        assertThatIllegalStateException().isThrownBy(registry::openLocal);
        assertThatIllegalStateException().isThrownBy(registry::openCall);
    }

    @Test
    void aBranchEndsOnce() {
        BranchId branch = registry.openLocal();
        registry.recordVote(branch, Vote.PREPARED);

        assertThatIllegalStateException().isThrownBy(() -> registry.recordVote(branch, Vote.PREPARED));
        assertThatIllegalStateException().isThrownBy(() -> registry.recordLostCall(branch, null, ""));
    }

    @Test
    void responseCannotReportBranchesOfOtherCalls() {
        registry.recordVote(registry.openLocal(), Vote.PREPARED);
        BranchId call = registry.openCall();

        for (String foreign : new String[] {"1", "20", "3"}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> registry.recordResponse(
                            call, header("\"" + foreign + "\";participant=\"ledger\";vote=read-only")));
        }
    }

    @Test
    void participantReportsRollbackOnlyAsItsOwnRefusal() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
        call.recordVote(call.openLocal(), Vote.PREPARED);
        call.recordLostCall(call.openCall(), LEDGER, "no answer");

        assertThat(call.sealAndReport().format())
                .isEqualTo("\"4\";participant=\"bank\";vote=refused;cause=\"no answer\","
                        + " \"4.1\";participant=\"ledger\";vote=refused");
    }

    @Nested
    class FailedCall {

        @Test
        void isLeftOutOfTheCommitRegardlessOfItsVote() {
            registry.recordVote(registry.openLocal(), Vote.PREPARED);
            registry.recordErrorResponse(registry.openCall(), header("\"2\";participant=\"ledger\";vote=prepared"));

            assertThat(registry.sealForCompletion())
                    .isEqualTo(new CompletionIntent.Commit(List.of(new BranchRequest("1", "bank", "prepared", null))));
        }

        @Test
        void isListedInAnAbort() {
            registry.recordErrorResponse(
                    registry.openCall(),
                    header("\"1\";participant=\"ledger\";vote=refused, \"1.1\";participant=\"bank\";vote=read-only"));
            registry.setRollbackOnly("requested", "no");

            assertThat(registry.sealForCompletion())
                    .isInstanceOfSatisfying(CompletionIntent.Abort.class, abort -> assertThat(abort.branches())
                            .containsExactly(new BranchRequest("1", "ledger", null, null)));
        }

        @Test
        void isAbortedWhenThereIsNothingToCommit() {
            registry.recordErrorResponse(registry.openCall(), header("\"1\";participant=\"ledger\";vote=refused"));

            assertThat(registry.sealForCompletion())
                    .isEqualTo(new CompletionIntent.NothingToCommit(
                            List.of(new BranchRequest("1", "ledger", null, null))));
        }

        @Test
        void isLeftOutOfAnIntermediateCallersSuccessReport() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.recordVote(call.openLocal(), Vote.PREPARED);
            call.recordErrorResponse(call.openCall(), header("\"4.1\";participant=\"ledger\";vote=refused"));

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
            call.recordVote(call.openLocal(), Vote.PREPARED);
            call.recordResponse(call.openCall(), header("\"4.1\";participant=\"ledger\";vote=prepared"));
            call.recordVote(call.openLocal(), Vote.READ_ONLY);
            call.recordRollback(call.openLocal());
            assertThat(call.preparedBranches()).containsExactly(new BranchId("4"));

            assertThat(call.sealAndReportFailure(call.preparedBranches()).format())
                    .isEqualTo("\"4.1\";participant=\"ledger\";vote=refused");
        }

        @Test
        void listsBranchesThatCouldNotBeRolledBack() {
            call.recordVote(call.openLocal(), Vote.PREPARED);
            call.openLocal();

            assertThat(call.sealAndReportFailure(List.of()).format())
                    .isEqualTo("\"4\";participant=\"bank\";vote=refused, \"4.1\";participant=\"bank\";vote=refused");
        }
    }

    @Nested
    class RolledBackWork {

        private final LocalWork booking = new LocalWork("Rooms.book", false);

        @Test
        void failsTheCommitAndIsNamed() {
            registry.recordVote(registry.openLocal(), Vote.PREPARED);
            registry.recordRollback(registry.openLocal(), booking);

            assertThat(registry.sealForCompletion()).isInstanceOfSatisfying(CompletionIntent.Abort.class, abort -> {
                assertThat(abort.cause().reason()).isEqualTo("rolled-back");
                assertThat(abort.cause().detail()).contains("branch 2 of bank", "Rooms.book", "@ToleratesRollback");
                assertThat(abort.branches()).containsExactly(new BranchRequest("1", "bank", "prepared", null));
            });
        }

        @Test
        void isSupersededByARetryOfTheSameWork() {
            registry.recordRollback(registry.openLocal(), booking);
            registry.recordVote(registry.openLocal(), Vote.REFUSED, booking, "too late");
            registry.recordVote(registry.openLocal(), Vote.PREPARED, booking, "");

            assertThat(registry.sealForCompletion())
                    .isEqualTo(new CompletionIntent.Commit(List.of(new BranchRequest("3", "bank", "prepared", null))));
        }

        @Test
        void isNotSupersededByOtherWork() {
            registry.recordRollback(registry.openLocal(), booking);
            registry.recordVote(registry.openLocal(), Vote.PREPARED, new LocalWork("Rooms.price", false), "");

            assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
        }

        @Test
        void isNotSupersededByAnEarlierSuccessOrUnnamedWork() {
            registry.recordVote(registry.openLocal(), Vote.PREPARED, booking, "");
            registry.recordRollback(registry.openLocal(), booking);
            BranchRegistry nameless = BranchRegistry.ofInitiator(BANK, false);
            nameless.recordRollback(nameless.openLocal());
            nameless.recordVote(nameless.openLocal(), Vote.PREPARED);

            assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
            assertThat(nameless.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
        }

        @Test
        void isReportedByAParticipantAsARefusalWithItsCause() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.recordRollback(call.openLocal(), booking);
            call.recordProblem("java.lang.IllegalStateException: full");

            BranchesHeader reported = BranchesHeader.parse(call.sealAndReport().format());
            assertThat(reported.branches()).singleElement().satisfies(entry -> {
                assertThat(entry.vote()).isEqualTo(Vote.REFUSED);
                assertThat(entry.cause()).contains("Rooms.book").contains("IllegalStateException: full");
            });

            registry.recordResponse(
                    registry.openCall(), header(call.sealAndReport().format().replace("\"4\"", "\"1\"")));
            assertThat(registry.rollbackCause()).hasValueSatisfying(cause -> assertThat(cause.detail())
                    .contains("branch 1 of bank refused: ", "full"));
        }
    }

    @Test
    void callLostAfterTheEndChangesNothing() {
        BranchId call = registry.openCall();
        registry.seal();
        registry.recordLostCall(call, LEDGER, "late");

        assertThat(registry.rollbackCause()).map(AbortCause::reason).contains("still-open");
    }

    @Test
    void limitsTheNumberOfBranches() {
        for (int i = 0; i < 64; i++) {
            registry.recordVote(registry.openLocal(), Vote.PREPARED);
        }
        registry.recordVote(registry.openLocal(), Vote.PREPARED);

        assertThatIllegalStateException()
                .isThrownBy(registry::openLocal)
                .withMessageContainingAll("64 branches", "ON_REQUEST");
        assertThat(registry.globalAbortCause()).map(AbortCause::reason).contains("too-large");
        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
    }
}
