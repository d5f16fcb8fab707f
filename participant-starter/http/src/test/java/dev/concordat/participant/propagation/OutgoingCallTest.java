package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.ParticipantName;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the response to a call affects the transaction, independently of the HTTP client. */
class OutgoingCallTest {

    private final BoundTransaction boundTransaction = new BoundTransaction();
    private final OutgoingCall call =
            boundTransaction.calls.opener().open(BoundTransaction.HOTEL, null).orElseThrow();

    @AfterEach
    void end() {
        boundTransaction.close();
    }

    @Test
    void headerNamesTransactionBranchAndRedirectReporting() {
        assertThat(boundTransaction.isHeaderOf("1", false, call.header())).isTrue();
        assertThat(boundTransaction.isHeaderOf("1", true, call.headerReportingRedirects()))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 302, 399})
    void branchesOfASuccessfulResponseAreCommitted(int status) {
        call.recordVotes(status, List.of(BoundTransaction.votes("1")));

        assertThat(boundTransaction.committed()).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 500})
    void theBranchesOfAnErrorAreLeftOut(int status) {
        call.recordVotes(status, List.of(BoundTransaction.votes("1")));

        assertThat(boundTransaction.registry.sealForCompletion())
                .isInstanceOfSatisfying(
                        CompletionIntent.NothingToCommit.class,
                        nothingToCommit -> assertThat(nothingToCommit.leftOut())
                                .extracting(BranchRequest::branch)
                                .containsExactly("1"));
    }

    @Test
    void multipleHeaderFieldsFormOneListAndEmptyOnesAreIgnored() {
        call.recordVotes(200, List.of(" ", BoundTransaction.votes("1"), "", BoundTransaction.votes("1.1")));

        assertThat(boundTransaction.committed()).containsExactly("1", "1.1");
    }

    @ParameterizedTest
    @CsvSource({
        "199, lost-call",
        "200, no-participant",
        "204, no-participant",
        "299, no-participant",
        "300, lost-call",
        "500, lost-call"
    })
    void responseOfANonParticipantCannotBeCommitted(int status, String reason) {
        call.recordVotes(status, null);

        assertThat(boundTransaction.abortCause()).isEqualTo(reason);
    }

    @Test
    void successWithoutBranchesEndsTheCallAsPossiblyPrepared() {
        boundTransaction.calls.opener().recordParticipant(BoundTransaction.HOTEL, new ParticipantName("hotel"));

        call.recordVotes(200, List.of());

        assertThat(boundTransaction.registry.branchesToAbort())
                .containsExactly(new BranchRequest("1", "hotel", null, null));
    }

    @Test
    void unreadableResponseForcesAnAbortAsPossiblyPrepared() {
        boundTransaction.calls.opener().recordParticipant(BoundTransaction.HOTEL, new ParticipantName("hotel"));

        call.recordVotes(200, List.of("!"));

        assertThat(boundTransaction.registry.rollbackCause().map(AbortCause::reason))
                .contains("malformed-answer");
        assertThat(boundTransaction.registry.branchesToAbort())
                .containsExactly(new BranchRequest("1", "hotel", null, null));
    }

    @Test
    void branchesOfAnotherCallCannotBeCommitted() {
        call.recordVotes(200, List.of(BoundTransaction.votes("2")));

        assertThat(boundTransaction.abortCause()).isEqualTo("malformed-answer");
    }

    @Test
    void lostCallForcesAnAbortThatListsTheLastKnownParticipant() {
        boundTransaction.calls.opener().recordParticipant(BoundTransaction.HOTEL, new ParticipantName("hotel"));

        call.onNoResponse("ConnectException");

        assertThat(boundTransaction.registry.rollbackCause())
                .contains(new AbortCause(
                        "lost-call",
                        "no response from http://localhost/rooms (hotel): ConnectException",
                        "a call to hotel at localhost got no response (ConnectException)"));
        assertThat(boundTransaction.registry.branchesToAbort())
                .containsExactly(new BranchRequest("1", "hotel", null, null));
    }

    @Test
    void eventsAfterTheEndOfACallAreIgnored() {
        call.recordVotes(200, List.of(BoundTransaction.votes("1")));
        call.onNoResponse("cancelled");
        call.recordVotes(200, null);

        assertThat(boundTransaction.abortCause()).isEqualTo("none");
        assertThat(boundTransaction.committed()).containsExactly("1");
    }

    @Test
    void responseAfterTheCallWasAbandonedIsIgnored() {
        call.onNoResponse("nobody waited for it");
        call.recordVotes(200, List.of(BoundTransaction.votes("1")));

        assertThat(boundTransaction.abortCause()).isEqualTo("lost-call");
    }

    @ParameterizedTest
    @CsvSource({"1, hotel", "1.orders, hotel", "1.1, ", "1.1.orders, "})
    void participantAtAUrlIsLearnedFromTheCallsOwnBranch(String branch, String known) {
        call.recordVotes(200, List.of(BoundTransaction.votes(branch)));

        assertThat(boundTransaction.calls.opener().participantAt(BoundTransaction.HOTEL))
                .isEqualTo(known == null ? null : new ParticipantName(known));
    }

    @Test
    void participantAtAUrlIsNotLearnedFromASimilarBranchName() {
        call.recordVotes(
                200,
                List.of("\"1x\";participant=\"other\";instance=\"other-0\","
                        + " \"17.orders\";participant=\"other\";instance=\"other-0\""));

        assertThat(boundTransaction.calls.opener().participantAt(BoundTransaction.HOTEL))
                .isNull();
    }

    @Test
    void urlIsShownWithoutUserAndQueryWhichMayHoldSecrets() {
        assertThat(CallTarget.of(URI.create("http://user:secret@hotel:0/rooms?token=secret")))
                .hasToString("http://hotel:0/rooms");
        assertThat(CallTarget.of(URI.create("http://user:secret@my_hotel?token=secret")))
                .hasToString("http://my_hotel");
    }

    @Test
    void badGatewayNamesTheHeaderSizeLimit() {
        call.recordVotes(502, null);

        assertThat(boundTransaction.registry.rollbackCause().orElseThrow().detail())
                .contains("4 KiB", "proxy_buffer_size");
        assertThat(boundTransaction.scope.failureHint().orElseThrow()).contains("4 KiB", "proxy_buffer_size");
    }

    /** An RFC 9651 library sends no field for an empty list, so such a participant sends this item instead. */
    @ParameterizedTest
    @ValueSource(ints = {200, 409})
    void readOnlyItemIsEquivalentToAnEmptyList(int status) {
        call.recordVotes(status, List.of("\"1\";participant=\"hotel\";vote=read-only"));

        assertThat(boundTransaction.registry.sealForCompletion())
                .isEqualTo(new CompletionIntent.NothingToCommit(List.of(), false));
    }

    @Test
    void missingHeaderIsExplainedWithTheCostOfExcludingTheHost() {
        call.recordVotes(200, null);

        assertThat(boundTransaction.registry.rollbackCause().orElseThrow().detail())
                .contains("read-only item", "gives up atomicity");
    }
}
