package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests requests with held branches, and the lookup of instance URLs. */
class HeldBranchRequestsTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);

    /** For requests that get no usable response, and therefore use the whole timeout. */
    private static final Duration SHORT = Duration.ofMillis(500);

    private static final TransactionId ID = TransactionId.parse("01JD7V9K2M3N4P5Q6R7S8T9VWX");
    private static final BranchRequest HELD = new BranchRequest("1", "bank", null, null, "bank-0");
    private static final BranchRequest VOTED = new BranchRequest("2", "bank", "prepared", null);
    private static final Response INVALID = new Response(
            400, "{\"type\":\"urn:concordat:problem:invalid-request\",\"detail\":\"a branch is listed twice\"}");

    private final StubCoordinator coordinator = new StubCoordinator();
    private final CoordinatorClient client = client("");

    private CoordinatorClient client(String slash) {
        return TestClients.of(
                TestClients.settings(List.of(URI.create(coordinator.url() + slash)), null, BUDGET, BUDGET, BUDGET));
    }

    @AfterEach
    void stop() {
        coordinator.close();
    }

    private List<String> bodies() {
        return coordinator.requests().stream()
                .map(StubCoordinator.Request::body)
                .toList();
    }

    @Test
    void pendingVoteGetsTwoThirdsOfTheTime() {
        client.commit(ID, List.of(VOTED, HELD), Duration.ofSeconds(9), Duration.ofSeconds(9), true, null);

        assertThat(bodies().get(0)).containsPattern("\"[a-zA-Z]*imeout[a-zA-Z]*\":(\"PT6S\"|6000|6\\.0*)");
    }

    @Test
    void completeVotesSendNoVotingTimeout() {
        client.commit(ID, List.of(VOTED), Duration.ofSeconds(9), Duration.ofSeconds(9), true, null);

        assertThat(bodies().get(0)).doesNotContain("imeout");
    }

    @Test
    void invalidCommitDecidedNothing() {
        coordinator.respondWith(request -> INVALID);

        assertThat(client.commit(ID, List.of(VOTED, HELD), BUDGET, BUDGET, true, null))
                .isInstanceOf(CommitReply.NothingDecided.class);
    }

    @Test
    void inquiryNamesTheParticipant() {
        coordinator.respondWith(request -> new Response(200, "{\"outcomes\":[]}"));

        assertThat(client.outcomes(List.of(new Inquiry(ID.value(), "1", null, "bank")), BUDGET))
                .isPresent();
        assertThat(bodies()).singleElement().asString().contains("\"participant\":\"bank\"");
    }

    @Test
    void listsOnlyTheParticipantsLiveInstances() {
        coordinator.respondWith(request -> new Response(200, """
                {"participants":[
                  {"participant":"bank","instances":[
                    {"instance":"bank-0","url":"http://one","up":true},
                    {"instance":"bank-1","url":"http://two","up":false},
                    {"instance":"bank-2","url":"http://three"}]},
                  {"participant":"hotel","instances":[{"instance":"hotel-0","url":"http://four","up":true}]}]}
                """));

        assertThat(client.participants().instances(new ParticipantName("bank"), BUDGET))
                .isEqualTo(Map.of("bank-0", "http://one"));
        assertThat(coordinator.requests().get(0).method()).isEqualTo("GET");
    }

    @Test
    void listsNoInstancesWithoutAUsableResponse() {
        coordinator.respondWith(request -> new Response(
                404,
                "{\"participants\":[{\"participant\":\"bank\",\"instances\":"
                        + "[{\"instance\":\"bank-0\",\"url\":\"http://one\",\"up\":true}]}]}"));

        assertThat(client.participants().instances(new ParticipantName("bank"), SHORT))
                .isEmpty();
    }

    @Test
    void urlMayEndWithASlash() {
        client("/").commit(ID, List.of(VOTED), BUDGET, BUDGET, true, null);

        assertThat(coordinator.requests().get(0).path()).isEqualTo("/v1/transactions/" + ID + "/commit");
    }
}
