package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.internal.transaction.incoming.CallRejectedException;
import dev.concordat.participant.internal.transaction.incoming.Withdrawal;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a call lists the instances that hold its transaction only if it knows all of them. */
class HolderListTest {

    private static final TransactionId ID = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

    private final OutgoingCalls calls = new OutgoingCalls(new PropagationHosts(List.of("localhost"), List.of()));
    private final BranchScope initiator = initiator(true, PrepareMode.ON_REQUEST);

    private static BranchScope initiator(boolean singleTransaction, PrepareMode prepare) {
        return new BranchScope(
                ID,
                BranchRegistry.ofInitiator(new ParticipantName("travel"), true),
                Duration.ofMinutes(5),
                System::nanoTime,
                new TransactionRules(singleTransaction, prepare),
                OwningCluster.STANDARD);
    }

    private static BranchScope callee(String header) throws CallRejectedException {
        return TestDefaults.incomingCalls(new ParticipantName("hotel"), scope -> null, Withdrawal.NONE)
                .open(TransactionHeader.parse(header), CallParameters.parse(header))
                .scope();
    }

    private OutgoingCall open(BranchScope scope) {
        OutgoingCall call =
                calls.opener().open(scope, BoundTransaction.HOTEL, null).orElseThrow();
        call.markBlocking("POST");
        return call;
    }

    private @Nullable HolderList nextList(BranchScope scope) {
        return CallParameters.parse(open(scope).header()).holderList();
    }

    private static List<String> held(String branch, String participant, String instance) {
        return List.of("\"%s\";participant=\"%s\";instance=\"%s\"".formatted(branch, participant, instance));
    }

    @Test
    void firstCallHasAnEmptyList() {
        assertThat(open(initiator).header()).endsWith(";held-by=\"\";serial");
    }

    /** The first request may have begun the transaction at another instance, which the second must find. */
    @Test
    void listDoesNotApplyToAnotherRequestWithTheSameHeader() {
        CallParameters sent = CallParameters.parse(open(initiator).header());

        assertThat(sent.forRequest("POST").holderList()).isEqualTo(HolderList.EMPTY);
        assertThat(sent.forRequest("GET").holderList()).isNull();
    }

    @Test
    void laterCallListsEachInstanceOnce() {
        open(initiator).recordVotes(200, held("1", "hotel", "i-1"));
        open(initiator).recordVotes(200, held("2.dother", "hotel", "i-1"));
        open(initiator).recordVotes(200, held("3.1", "bank", "i-2"));

        String header = open(initiator).header();

        assertThat(header).endsWith(";held-by=\"hotel/i-1 bank/i-2\";serial");
        assertThat(CallParameters.parse(header).holderList())
                .isEqualTo(new HolderList(List.of("hotel/i-1", "bank/i-2"), true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ";serial", ";held-by", ";held-by=7;serial"})
    void headerWithoutAStringHasNoList(String parameters) {
        assertThat(CallParameters.parse("\"" + ID + "\"" + parameters).holderList())
                .isNull();
    }

    /** A call back must reach the caller's local transaction, which is not in the branch list while it is open. */
    @Test
    void listsTheCallersOwnOpenWork() {
        initiator.holders().recordReserved("i-9");

        assertThat(nextList(initiator)).isEqualTo(new HolderList(List.of("travel/i-9"), true));
    }

    @Test
    void nestedCallAddsToTheListOfItsCaller() throws CallRejectedException {
        open(initiator).recordVotes(200, held("1", "bank", "i-2"));
        BranchScope hotel = callee(open(initiator).header());
        open(hotel).recordVotes(200, held("2.1", "stock", "i-3"));
        hotel.holders().recordReserved("i-1");

        assertThat(nextList(hotel)).isEqualTo(new HolderList(List.of("bank/i-2", "stock/i-3", "hotel/i-1"), true));
    }

    @Test
    void calleeSendsNoListIfItsCallerSentNone() throws CallRejectedException {
        String header = open(initiator).header().replace(";held-by=\"\";serial", "");

        assertThat(nextList(callee(header))).isNull();
    }

    @ParameterizedTest
    @CsvSource({"false, ON_REQUEST", "true, ON_RETURN"})
    void sagasAndEarlyPrepareHaveNoList(boolean singleTransaction, PrepareMode prepare) {
        assertThat(nextList(initiator(singleTransaction, prepare))).isNull();
    }

    @Test
    void concurrentCallAndItsNestedCallsAreNotSerial() throws CallRejectedException {
        open(initiator);
        String header = open(initiator).header();

        assertThat(header).endsWith(";held-by=\"\"");
        assertThat(nextList(callee(header))).isEqualTo(new HolderList(List.of(), false));
    }

    @Test
    void callIsNotSerialOnceATaskWasSubmitted() {
        try (BranchScope.Binding binding = initiator.bind()) {
            assertThat(CapturedContext.capture()).isPresent();
        }

        assertThat(nextList(initiator)).isEqualTo(new HolderList(List.of(), false));
    }

    @ParameterizedTest
    @EnumSource
    void onlyClientsThatKnowTheirCallerWaitsSendSerial(TestClient client) throws Exception {
        try (ScriptedParticipant hotel = new ScriptedParticipant();
                BranchScope.Binding binding = initiator.bind()) {
            client.get(calls, hotel.url("/rooms"));

            String header = Objects.requireNonNull(hotel.requests.get(0).getFirst(TransactionHeader.NAME));
            boolean waits = List.of(TestClient.REST_CLIENT, TestClient.REST_TEMPLATE, TestClient.FEIGN)
                    .contains(client);
            assertThat(CallParameters.parse(header).holderList()).isEqualTo(new HolderList(List.of(), waits));
        }
    }

    @Test
    void failedCallThatLeftNothingKeepsTheList() {
        open(initiator).recordVotes(409, List.of(""));

        assertThat(nextList(initiator)).isEqualTo(HolderList.EMPTY);
    }

    @Test
    void failedCallThatLeftAHeldBranchEndsTheList() {
        open(initiator).recordVotes(500, held("1.1", "bank", "i-2"));

        assertThat(nextList(initiator)).isNull();
    }

    @Test
    void failedWorkInACalleeEndsTheList() {
        open(initiator)
                .recordVotes(200, List.of("\"1.9\";participant=\"hotel\";vote=read-only;cause=\"failed-work *\""));

        assertThat(nextList(initiator)).isNull();
    }

    @Test
    void lostCallEndsTheList() {
        open(initiator).onNoResponse("timeout");

        assertThat(nextList(initiator)).isNull();
    }

    @Test
    void abandonedCallEndsTheList() {
        open(initiator).abandon();

        assertThat(nextList(initiator)).isNull();
    }

    @Test
    void listThatExceedsItsLimitIsNotSent() {
        for (int i = 1; i <= HolderList.MAX_SIZE; i++) {
            open(initiator).recordVotes(200, held(Integer.toString(i), "service-" + i, "i-1"));
        }
        assertThat(nextList(initiator)).isNotNull();

        initiator.holders().recordReserved("i-9");

        assertThat(nextList(initiator)).isNull();
    }
}
