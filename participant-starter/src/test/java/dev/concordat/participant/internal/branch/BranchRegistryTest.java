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

    private final BranchRegistry book = BranchRegistry.ofInitiator(BANK, false);

    private static BranchesHeader header(String value) {
        return BranchesHeader.parse(value);
    }

    @Test
    void localTransactionsAndCallsShareOneSequence() {
        assertThat(book.openLocal()).hasToString("1");
        assertThat(book.openCall()).hasToString("2");
        assertThat(book.openLocal()).hasToString("3");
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
        assertThat(book.openLocalIn("da")).hasToString("1.da");
        assertThat(book.openCall()).hasToString("2");
    }

    @Test
    void onlyTheFirstLocalTransactionHasACallerAssignedName() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);

        assertThat(call.givenOut(call.openLocalIn("da"), "da")).contains(new BranchId("4"));
        assertThat(call.givenOut(call.openLocalIn("da"), "da")).isEmpty();
        assertThat(book.givenOut(book.openLocalIn("da"), "da")).isEmpty();
    }

    @Test
    void preparedAndReadOnlyBranchesAreListedInTheCommit() {
        book.voted(book.openLocal(), Vote.PREPARED);
        book.answered(
                book.openCall(),
                header("\"2\";participant=\"ledger\";vote=read-only, \"2.1\";participant=\"ledger\";vote=prepared"));

        assertThat(book.conclusion())
                .isInstanceOfSatisfying(Conclusion.Commit.class, commit -> assertThat(commit.branches())
                        .containsExactly(
                                new BranchRequest("1", "bank", "prepared", null),
                                new BranchRequest("2", "ledger", "read-only", null),
                                new BranchRequest("2.1", "ledger", "prepared", null)));
    }

    @Test
    void withoutAnythingPreparedThereIsNothingToDecide() {
        book.voted(book.openLocal(), Vote.READ_ONLY);
        book.rolledBack(book.openLocal(), new LocalWork("Notes.write", true));
        book.answered(book.openCall(), header(""));

        assertThat(book.conclusion()).isInstanceOf(Conclusion.Nothing.class);
    }

    @Test
    void refusalMarksTheTransactionRollbackOnly() {
        book.voted(book.openLocal(), Vote.PREPARED);
        book.answered(book.openCall(), header("\"2\";participant=\"ledger\";vote=refused"));

        assertThat(book.conclusion()).isInstanceOfSatisfying(Conclusion.Abort.class, abort -> {
            assertThat(abort.cause().reason()).isEqualTo("vote-refused");
            assertThat(abort.branches())
                    .containsExactly(
                            new BranchRequest("1", "bank", "prepared", null),
                            new BranchRequest("2", "ledger", null, null));
        });
    }

    @Test
    void lostCallForcesAnAbortAndIsListedIfItsParticipantIsKnown() {
        book.lost(book.openCall(), LEDGER, "no answer");
        book.lost(book.openCall(), null, "no answer either");

        assertThat(book.conclusion()).isInstanceOfSatisfying(Conclusion.Abort.class, abort -> {
            assertThat(abort.cause()).isEqualTo(new AbortCause("lost-call", "no answer"));
            assertThat(abort.branches()).containsExactly(new BranchRequest("1", "ledger", null, null));
            assertThat(abort.mustBeTold()).isTrue();
        });
    }

    @Test
    void branchStillOpenAtTheEndForcesAnAbortAndCannotVote() {
        BranchId open = book.openLocal();

        assertThat(book.conclusion()).isInstanceOf(Conclusion.Abort.class);
        assertThatIllegalStateException().isThrownBy(() -> book.voted(open, Vote.PREPARED));
        assertThatIllegalStateException().isThrownBy(book::openLocal);
        assertThatIllegalStateException().isThrownBy(book::openCall);
    }

    @Test
    void aBranchEndsOnce() {
        BranchId branch = book.openLocal();
        book.voted(branch, Vote.PREPARED);

        assertThatIllegalStateException().isThrownBy(() -> book.voted(branch, Vote.PREPARED));
        assertThatIllegalStateException().isThrownBy(() -> book.lost(branch, null, ""));
    }

    @Test
    void responseCannotReportBranchesOfOtherCalls() {
        book.voted(book.openLocal(), Vote.PREPARED);
        BranchId call = book.openCall();

        for (String foreign : new String[] {"1", "20", "3"}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() ->
                            book.answered(call, header("\"" + foreign + "\";participant=\"ledger\";vote=read-only")));
        }
    }

    @Test
    void participantReportsRollbackOnlyAsItsOwnRefusal() {
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
        call.voted(call.openLocal(), Vote.PREPARED);
        call.lost(call.openCall(), LEDGER, "no answer");

        assertThat(call.report().format())
                .isEqualTo("\"4\";participant=\"bank\";vote=refused;cause=\"no answer\","
                        + " \"4.1\";participant=\"ledger\";vote=refused");
    }

    @Nested
    class ACallThatFailed {

        @Test
        void isLeftOutOfTheCommitRegardlessOfItsVote() {
            book.voted(book.openLocal(), Vote.PREPARED);
            book.failed(book.openCall(), header("\"2\";participant=\"ledger\";vote=prepared"));

            assertThat(book.conclusion())
                    .isEqualTo(new Conclusion.Commit(List.of(new BranchRequest("1", "bank", "prepared", null))));
        }

        @Test
        void isListedInAnAbort() {
            book.failed(
                    book.openCall(),
                    header("\"1\";participant=\"ledger\";vote=refused, \"1.1\";participant=\"bank\";vote=read-only"));
            book.setRollbackOnly("requested", "no");

            assertThat(book.conclusion())
                    .isInstanceOfSatisfying(Conclusion.Abort.class, abort -> assertThat(abort.branches())
                            .containsExactly(new BranchRequest("1", "ledger", null, null)));
        }

        @Test
        void isAbortedWhenThereIsNothingToCommit() {
            book.failed(book.openCall(), header("\"1\";participant=\"ledger\";vote=refused"));

            assertThat(book.conclusion())
                    .isEqualTo(new Conclusion.Nothing(List.of(new BranchRequest("1", "ledger", null, null))));
        }

        @Test
        void isLeftOutOfAnIntermediateCallersSuccessReport() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.voted(call.openLocal(), Vote.PREPARED);
            call.failed(call.openCall(), header("\"4.1\";participant=\"ledger\";vote=refused"));

            assertThat(call.report().format()).isEqualTo("\"4\";participant=\"bank\";vote=prepared");
        }
    }

    @Nested
    class AFailureReports {

        private final BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);

        @Test
        void omitsRolledBackBranchesAndListsTheRestAsRefused() {
            call.voted(call.openLocal(), Vote.PREPARED);
            call.answered(call.openCall(), header("\"4.1\";participant=\"ledger\";vote=prepared"));
            call.voted(call.openLocal(), Vote.READ_ONLY);
            call.rolledBack(call.openLocal());
            assertThat(call.prepared()).containsExactly(new BranchId("4"));

            assertThat(call.reportFailure(call.prepared()).format())
                    .isEqualTo("\"4.1\";participant=\"ledger\";vote=refused");
        }

        @Test
        void listsBranchesThatCouldNotBeRolledBack() {
            call.voted(call.openLocal(), Vote.PREPARED);
            call.openLocal();

            assertThat(call.reportFailure(List.of()).format())
                    .isEqualTo("\"4\";participant=\"bank\";vote=refused, \"4.1\";participant=\"bank\";vote=refused");
        }
    }

    @Nested
    class WorkThatWasRolledBack {

        private final LocalWork booking = new LocalWork("Rooms.book", false);

        @Test
        void failsTheCommitAndIsNamed() {
            book.voted(book.openLocal(), Vote.PREPARED);
            book.rolledBack(book.openLocal(), booking);

            assertThat(book.conclusion()).isInstanceOfSatisfying(Conclusion.Abort.class, abort -> {
                assertThat(abort.cause().reason()).isEqualTo("rolled-back");
                assertThat(abort.cause().detail()).contains("branch 2 of bank", "Rooms.book", "@ToleratesRollback");
                assertThat(abort.branches()).containsExactly(new BranchRequest("1", "bank", "prepared", null));
            });
        }

        @Test
        void isSupersededByARetryOfTheSameWork() {
            book.rolledBack(book.openLocal(), booking);
            book.voted(book.openLocal(), Vote.REFUSED, booking, "too late");
            book.voted(book.openLocal(), Vote.PREPARED, booking, "");

            assertThat(book.conclusion())
                    .isEqualTo(new Conclusion.Commit(List.of(new BranchRequest("3", "bank", "prepared", null))));
        }

        @Test
        void isNotSupersededByOtherWork() {
            book.rolledBack(book.openLocal(), booking);
            book.voted(book.openLocal(), Vote.PREPARED, new LocalWork("Rooms.price", false), "");

            assertThat(book.conclusion()).isInstanceOf(Conclusion.Abort.class);
        }

        @Test
        void isNotSupersededByAnEarlierSuccessOrUnnamedWork() {
            book.voted(book.openLocal(), Vote.PREPARED, booking, "");
            book.rolledBack(book.openLocal(), booking);
            BranchRegistry nameless = BranchRegistry.ofInitiator(BANK, false);
            nameless.rolledBack(nameless.openLocal());
            nameless.voted(nameless.openLocal(), Vote.PREPARED);

            assertThat(book.conclusion()).isInstanceOf(Conclusion.Abort.class);
            assertThat(nameless.conclusion()).isInstanceOf(Conclusion.Abort.class);
        }

        @Test
        void isReportedByAParticipantAsARefusalWithItsCause() {
            BranchRegistry call = BranchRegistry.ofCall(new BranchId("4"), BANK);
            call.rolledBack(call.openLocal(), booking);
            call.note("java.lang.IllegalStateException: full");

            BranchesHeader reported = BranchesHeader.parse(call.report().format());
            assertThat(reported.branches()).singleElement().satisfies(entry -> {
                assertThat(entry.vote()).isEqualTo(Vote.REFUSED);
                assertThat(entry.cause()).contains("Rooms.book").contains("IllegalStateException: full");
            });

            book.answered(book.openCall(), header(call.report().format().replace("\"4\"", "\"1\"")));
            assertThat(book.rollbackOnly()).hasValueSatisfying(cause -> assertThat(cause.detail())
                    .contains("branch 1 of bank refused: ", "full"));
        }
    }

    @Test
    void callLostAfterTheEndChangesNothing() {
        BranchId call = book.openCall();
        book.seal();
        book.lost(call, LEDGER, "late");

        assertThat(book.rollbackOnly()).map(AbortCause::reason).contains("still-open");
    }

    @Test
    void limitsTheNumberOfBranches() {
        for (int i = 0; i < 64; i++) {
            book.voted(book.openLocal(), Vote.PREPARED);
        }
        book.voted(book.openLocal(), Vote.PREPARED);

        assertThatIllegalStateException()
                .isThrownBy(book::openLocal)
                .withMessageContainingAll("64 branches", "ON_REQUEST");
        assertThat(book.fatalCause()).map(AbortCause::reason).contains("too-large");
        assertThat(book.conclusion()).isInstanceOf(Conclusion.Abort.class);
    }
}
