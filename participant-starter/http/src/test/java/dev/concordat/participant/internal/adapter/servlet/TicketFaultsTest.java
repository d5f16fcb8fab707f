package dev.concordat.participant.internal.adapter.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.incoming.TicketCalls;
import dev.concordat.participant.internal.transaction.incoming.Withdrawal;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Request;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.ClusterIds;
import dev.concordat.protocol.internal.TicketContext;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Tests what a plain REST caller receives when the check or the report of its call fails. */
class TicketFaultsTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final Response VALID = new Response(200, "{\"timeLeft\":\"PT30S\",\"locked\":false,\"holders\":[]}");
    private static final Response COUNTED = new Response(204, "");
    private static final Response LOST = new Response(0, "");
    private static final FilterChain SUCCEEDS =
            (request, response) -> response.getWriter().write("done");

    @AutoClose
    private final StubCoordinator coordinator = new StubCoordinator();

    @Test
    void lostReportIsRepeatedWithTheSameCallId() throws Exception {
        MockHttpServletResponse response = call(SUCCEEDS, VALID, LOST, COUNTED);

        assertThat(response.getContentAsString()).isEqualTo("done");
        List<Request> requests = coordinator.decisions();
        assertThat(requests).hasSize(3);
        assertThat(requests.get(2)).isEqualTo(requests.get(1));
    }

    @Test
    void successIsWithheldUnlessTheReportIsConfirmed() throws Exception {
        MockHttpServletResponse response = call(SUCCEEDS, VALID, new Response(200, "text/html", "a proxy's page"));

        assertThat(response.getStatus()).isEqualTo(504);
        assertThat(response.getContentAsString())
                .contains("Abort the transaction")
                .doesNotContain("done");
    }

    @Test
    void reportAfterTheDecisionReplacesTheSuccess() throws Exception {
        MockHttpServletResponse response = call(SUCCEEDS, VALID, problem(409, "transaction-aborted"));

        assertThat(response.getStatus()).isEqualTo(409);
        assertThat(response.getContentAsString()).contains("transaction-aborted", "the cause");
    }

    @Test
    void redirectOfAnUndoneCallIsWithheldUnlessTheAbortIsConfirmed() throws Exception {
        FilterChain fails = (request, out) -> {
            BranchScope.current().orElseThrow().branches().local().recordRollback(LocalWork.UNKNOWN);
            throw new ServletException("planned");
        };

        assertThat(call(fails, VALID, LOST, problem(409, "transaction-aborted")).getStatus())
                .isEqualTo(302);

        MockHttpServletResponse unconfirmed = call(fails, VALID, new Response(200, "text/html", "a proxy's page"));
        assertThat(unconfirmed.getStatus()).isEqualTo(409);
        assertThat(unconfirmed.getContentAsString()).contains("undone-call");
    }

    @Test
    void handlerSeesAnOrdinaryContextInsteadOfTheTicket() throws Exception {
        FilterChain echo = (request, out) ->
                out.getWriter().write(((HttpServletRequest) request).getHeader(TransactionHeader.NAME));

        String seen = call(echo, VALID, COUNTED).getContentAsString();

        assertThat(seen).doesNotContain("ticket");
        assertThat(coordinator.decisions().get(1).body())
                .contains("\"call\":\"" + TransactionHeader.parse(seen).branch());
    }

    @Test
    void failedCallIsNotReported() throws Exception {
        MockHttpServletResponse response = call((request, out) -> ((HttpServletResponse) out).sendError(404), VALID);

        assertThat(response.getStatus()).isEqualTo(404);
        assertThat(coordinator.decisions()).hasSize(1);
    }

    @Test
    void handlerDoesNotRunUnlessTheTicketIsConfirmed() throws Exception {
        MockHttpServletResponse response = call(SUCCEEDS, problem(403, "forbidden"));

        assertThat(response.getStatus()).isEqualTo(503);
        assertThat(response.getContentAsString()).contains("nothing was done").doesNotContain("the cause");
        assertThat(coordinator.decisions()).hasSize(1);
    }

    private static Response problem(int status, String slug) {
        return new Response(status, "{\"type\":\"/concordat/problems/" + slug + "\",\"detail\":\"the cause\"}");
    }

    private MockHttpServletResponse call(FilterChain handler, Response... replies) throws Exception {
        Queue<Response> script = new ConcurrentLinkedQueue<>(List.of(replies));
        coordinator.respondWith(request -> script.remove());
        Duration timeout = Duration.ofSeconds(5);
        TicketCalls tickets = new TicketCalls(
                BANK,
                TestDefaults.clusters(TestClients.of(
                        TestClients.settings(List.of(URI.create(coordinator.url())), null, timeout, timeout, timeout))),
                true);
        TransactionId id = TransactionId.of(System.currentTimeMillis(), new byte[TransactionId.RANDOM_BYTES]);
        MockHttpServletRequest request = new MockHttpServletRequest("POST", "/");
        request.addHeader(
                TransactionHeader.NAME, new TicketContext(id, ClusterIds.STANDARD, TicketContext.newTicket()).format());
        MockHttpServletResponse response = new MockHttpServletResponse();
        ScopePolicy policy = ScopePolicy.DEFAULT;
        BranchContextFilter filter = new BranchContextFilter(
                TestDefaults.incomingCalls(BANK, scope -> null, Withdrawal.NONE, policy), tickets, null);
        new StatusCheckFilter().doFilter(request, response, (in, out) -> {
            try {
                filter.doFilter(in, out, handler);
            } catch (ServletException failure) {
                ((HttpServletResponse) out).sendRedirect("/sorry");
            }
        });
        return response;
    }
}
