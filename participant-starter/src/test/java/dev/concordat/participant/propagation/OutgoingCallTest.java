package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.branch.Conclusion;
import dev.concordat.participant.internal.http.Target;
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

    private final Begun begun = new Begun();
    private final OutgoingCall call = begun.calls.open(Begun.HOTEL, null).orElseThrow();

    @AfterEach
    void end() {
        begun.close();
    }

    @Test
    void headerNamesTransactionBranchAndRedirectReporting() {
        assertThat(begun.isHeaderOf("1", false, call.header())).isTrue();
        assertThat(begun.isHeaderOf("1", true, call.headerReportingRedirects())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 302, 399})
    void branchesOfASuccessfulResponseAreCommitted(int status) {
        call.answered(status, List.of(Begun.votes("1")));

        assertThat(begun.committed()).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 500})
    void theBranchesOfAnErrorAreLeftOut(int status) {
        call.answered(status, List.of(Begun.votes("1")));

        assertThat(begun.registry.conclusion())
                .isInstanceOfSatisfying(Conclusion.Nothing.class, nothing -> assertThat(nothing.leftOut())
                        .extracting(BranchRequest::branch)
                        .containsExactly("1"));
    }

    @Test
    void multipleHeaderFieldsFormOneListAndEmptyOnesAreIgnored() {
        call.answered(200, List.of(" ", Begun.votes("1"), "", Begun.votes("1.1")));

        assertThat(begun.committed()).containsExactly("1", "1.1");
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
        call.answered(status, null);

        assertThat(begun.abortCause()).isEqualTo(reason);
    }

    @Test
    void successWithoutBranchesEndsTheCallAsPossiblyPrepared() {
        begun.calls.remember(Begun.HOTEL, new ParticipantName("hotel"));

        call.answered(200, List.of());

        assertThat(begun.registry.toAbort()).containsExactly(new BranchRequest("1", "hotel", null, null));
    }

    @Test
    void unreadableResponseForcesAnAbortAsPossiblyPrepared() {
        begun.calls.remember(Begun.HOTEL, new ParticipantName("hotel"));

        call.answered(200, List.of("!"));

        assertThat(begun.registry.rollbackOnly().map(AbortCause::reason)).contains("malformed-answer");
        assertThat(begun.registry.toAbort()).containsExactly(new BranchRequest("1", "hotel", null, null));
    }

    @Test
    void branchesOfAnotherCallCannotBeCommitted() {
        call.answered(200, List.of(Begun.votes("2")));

        assertThat(begun.abortCause()).isEqualTo("malformed-answer");
    }

    @Test
    void lostCallForcesAnAbortThatListsTheLastKnownParticipant() {
        begun.calls.remember(Begun.HOTEL, new ParticipantName("hotel"));

        call.lost("ConnectException");

        assertThat(begun.registry.rollbackOnly())
                .contains(new AbortCause("lost-call", "no response from http://localhost/rooms: ConnectException"));
        assertThat(begun.registry.toAbort()).containsExactly(new BranchRequest("1", "hotel", null, null));
    }

    @Test
    void eventsAfterTheEndOfACallAreIgnored() {
        call.answered(200, List.of(Begun.votes("1")));
        call.lost("cancelled");
        call.answered(200, null);

        assertThat(begun.abortCause()).isEqualTo("none");
        assertThat(begun.committed()).containsExactly("1");
    }

    @Test
    void responseAfterTheCallWasAbandonedIsIgnored() {
        call.lost("nobody waited for it");
        call.answered(200, List.of(Begun.votes("1")));

        assertThat(begun.abortCause()).isEqualTo("lost-call");
    }

    @ParameterizedTest
    @CsvSource({"1, hotel", "1.orders, hotel", "1.1, ", "1.1.orders, "})
    void participantAtAUrlIsLearnedFromTheCallsOwnBranch(String branch, String known) {
        call.answered(200, List.of(Begun.votes(branch)));

        assertThat(begun.calls.seenAt(Begun.HOTEL)).isEqualTo(known == null ? null : new ParticipantName(known));
    }

    @Test
    void participantAtAUrlIsNotLearnedFromASimilarBranchName() {
        call.answered(
                200,
                List.of("\"1x\";participant=\"other\";instance=\"other-0\","
                        + " \"17.orders\";participant=\"other\";instance=\"other-0\""));

        assertThat(begun.calls.seenAt(Begun.HOTEL)).isNull();
    }

    @Test
    void urlIsShownWithoutUserAndQueryWhichMayHoldSecrets() {
        assertThat(Target.of(URI.create("http://user:secret@hotel:0/rooms?token=secret")))
                .hasToString("http://hotel:0/rooms");
        assertThat(Target.of(URI.create("http://user:secret@my_hotel?token=secret")))
                .hasToString("http://my_hotel");
    }

    @Test
    void badGatewayNamesTheHeaderSizeLimit() {
        call.answered(502, null);

        assertThat(begun.registry.rollbackOnly().orElseThrow().detail()).contains("4 KiB", "proxy_buffer_size");
        assertThat(begun.scope.hint().orElseThrow()).contains("4 KiB", "proxy_buffer_size");
    }

    /** An RFC 9651 library sends no field for an empty list, so such a participant sends this item instead. */
    @ParameterizedTest
    @ValueSource(ints = {200, 409})
    void readOnlyItemIsEquivalentToAnEmptyList(int status) {
        call.answered(status, List.of("\"1\";participant=\"hotel\";vote=read-only"));

        assertThat(begun.registry.conclusion()).isEqualTo(new Conclusion.Nothing(List.of()));
    }

    @Test
    void missingHeaderIsExplainedWithTheCostOfExcludingTheHost() {
        call.answered(200, null);

        assertThat(begun.registry.rollbackOnly().orElseThrow().detail())
                .contains("read-only item", "gives up atomicity");
    }
}
