package dev.concordat.participant.internal.adapter.servlet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterChain;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.context.request.async.WebAsyncUtils;

/** Tests how the filter handles the request and the response of a call in a global transaction. */
class BranchContextFilterTest {

    private static final TransactionId ID = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);
    private static final TransactionHeader HEADER =
            new TransactionHeader(ID, Duration.ofSeconds(20), new BranchId("1")).withPrepare(PrepareMode.ON_REQUEST);

    private final MockHttpServletRequest request = new MockHttpServletRequest("POST", "/work");
    private final MockHttpServletResponse response = new MockHttpServletResponse();

    private BranchContextFilter filter(boolean admits) {
        return new BranchContextFilter(TestDefaults.incomingCalls(
                new ParticipantName("bank"), scope -> admits ? null : "no slots", HashSet::new));
    }

    private void serve(TransactionHeader header, FilterChain chain) throws Exception {
        request.addHeader(TransactionHeader.NAME, TestRules.PARAMETERS.format(header));
        filter(true).doFilter(request, response, chain);
    }

    private static void prepare() {
        BranchScope scope = BranchScope.current().orElseThrow();
        scope.branches().local().recordVote(scope.branches().local().open(), Vote.PREPARED);
    }

    private @Nullable String branches() {
        return response.getHeader(BranchesHeader.NAME);
    }

    @Test
    void requestWithoutATransactionPassesUnchanged() throws Exception {
        MockFilterChain chain = new MockFilterChain();

        filter(true).doFilter(request, response, chain);

        assertThat(chain.getRequest()).isSameAs(request);
        assertThat(branches()).isNull();
    }

    @Test
    void handlerRunsInTheScopeAndTheResponseCarriesItsVotes() throws Exception {
        serve(HEADER, (received, response) -> {
            assertThat(BranchScope.current().orElseThrow().transaction()).isEqualTo(ID);
            prepare();
            response.getWriter().write("done");
        });

        assertThat(BranchScope.current()).isEmpty();
        assertThat(branches()).contains("\"1\"", "vote=prepared");
        assertThat(response.getContentAsString()).isEqualTo("done");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void longBranchListIsCompactOnlyIfTheCallerAcceptsIt(boolean accepted) throws Exception {
        serve(accepted ? HEADER.withCompactBranches() : HEADER, (received, response) -> {
            for (int i = 0; i < 64; i++) {
                prepare();
            }
        });

        String value = String.valueOf(branches());
        assertThat(BranchesHeader.parse(value).branches()).hasSize(64).allMatch(entry -> entry.vote() == Vote.PREPARED);
        assertThat(value.split("participant=", -1)).hasSize(accepted ? 2 : 65);
    }

    @Test
    void failedHandlerLeavesNoVoteOrPartialBody() throws Exception {
        assertThatThrownBy(() -> serve(HEADER, (received, response) -> {
                    prepare();
                    response.getWriter().write("half");
                    response.getWriter().flush();
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");

        assertThat(BranchScope.current()).isEmpty();
        assertThat(branches()).isEmpty();
        assertThat(response.getContentAsString()).isEmpty();
        assertThat(response.isCommitted()).isFalse();
    }

    @Test
    void sendErrorLeavesNoVoteOrPartialBody() throws Exception {
        serve(HEADER, (received, response) -> {
            prepare();
            response.getWriter().write("half");
            ((HttpServletResponse) response).sendError(404);
        });

        assertThat(branches()).isEmpty();
        assertThat(response.getStatus()).isEqualTo(404);
        assertThat(response.getContentAsString()).isEmpty();
    }

    @Test
    void sendErrorWithAMessageLeavesNoVoteOrPartialBody() throws Exception {
        serve(HEADER, (received, response) -> {
            prepare();
            response.getWriter().write("half");
            ((HttpServletResponse) response).sendError(404, "no such room");
        });

        assertThat(branches()).isEmpty();
        assertThat(response.getErrorMessage()).isEqualTo("no such room");
        assertThat(response.getContentAsString()).isEmpty();
    }

    @Test
    void aRedirectToAClientThatReportsItCarriesTheVotes() throws Exception {
        serve(HEADER.withRedirectsReported(), (received, response) -> {
            prepare();
            response.getWriter().write("half");
            ((HttpServletResponse) response).sendRedirect("/other");
        });

        assertThat(response.getRedirectedUrl()).isEqualTo("/other");
        assertThat(branches()).contains("vote=prepared");
        assertThat(response.getContentAsString()).isEmpty();
    }

    @Test
    void aRedirectWithAStatusCarriesTheVotesToo() throws Exception {
        serve(HEADER.withRedirectsReported(), (received, response) -> {
            prepare();
            ((HttpServletResponse) response).sendRedirect("/other", 303);
        });

        assertThat(response.getStatus()).isEqualTo(303);
        assertThat(response.getRedirectedUrl()).isEqualTo("/other");
        assertThat(branches()).contains("vote=prepared");
    }

    @Test
    void aRedirectThatWouldLoseTheVotesBecomesAConflict() throws Exception {
        serve(HEADER, (received, response) -> {
            prepare();
            response.getWriter().write("half");
            ((HttpServletResponse) response).setHeader("X-Half", "yes");
            ((HttpServletResponse) response).sendRedirect("/other", false);
        });

        assertThat(response.getStatus()).isEqualTo(409);
        assertThat(response.getRedirectedUrl()).isNull();
        assertThat(response.getHeader("X-Half")).isNull();
        assertThat(response.getContentAsString()).startsWith("{").contains("redirect-in-transaction");
        assertThat(branches()).doesNotContain("vote=prepared");
    }

    @Test
    void malformedHeaderIsRejectedBeforeAnyWork() throws Exception {
        request.addHeader(TransactionHeader.NAME, "!");
        MockFilterChain chain = new MockFilterChain();

        filter(true).doFilter(request, response, chain);

        assertThat(chain.getRequest()).isNull();
        assertThat(response.getStatus()).isEqualTo(400);
        assertThat(response.getContentAsString()).contains("invalid-request");
    }

    @Test
    void handlerDoesNotRunIfNoBranchIsAdmitted() throws Exception {
        request.addHeader(TransactionHeader.NAME, TestRules.PARAMETERS.format(HEADER));
        MockFilterChain chain = new MockFilterChain();

        filter(false).doFilter(request, response, chain);

        assertThat(chain.getRequest()).isNull();
        assertThat(response.getStatus()).isEqualTo(503);
        assertThat(branches()).isEmpty();
        assertThat(response.getHeader("Retry-After")).isEqualTo("1");
        assertThat(response.getContentAsString()).contains("overloaded");
    }

    @Test
    void asyncResponseIsNotSentWhenTheHandlerReturns() throws Exception {
        request.setAsyncSupported(true);
        serve(HEADER, (received, response) -> {
            received.startAsync();
            response.getWriter().write("later");
        });

        assertThat(branches()).isNull();
        assertThat(response.getContentAsString()).isEmpty();
    }

    @Test
    void dispatchContinuesInTheRequestsScope() throws Exception {
        request.setAsyncSupported(true);
        AtomicReference<HttpServletResponse> wrapped = new AtomicReference<>();
        AtomicReference<BranchScope> first = new AtomicReference<>();
        serve(HEADER, (received, response) -> {
            received.startAsync();
            wrapped.set((HttpServletResponse) response);
            first.set(BranchScope.current().orElseThrow());
            assertThat(WebAsyncUtils.getAsyncManager(received).isConcurrentHandlingStarted())
                    .isFalse();
        });
        request.setDispatcherType(DispatcherType.ASYNC);
        request.setAsyncStarted(false);

        filter(true).doFilter(request, wrapped.get(), (received, response) -> {
            assertThat(BranchScope.current()).containsSame(first.get());
            prepare();
            response.getWriter().write("dispatched");
        });

        assertThat(branches()).contains("vote=prepared");
        assertThat(response.getContentAsString()).isEqualTo("dispatched");
    }

    @Test
    void responseFromAThreadWithoutTheContextIsRefused() throws Exception {
        request.setAsyncSupported(true);
        AtomicReference<BranchesResponse> wrapped = new AtomicReference<>();
        serve(HEADER, (received, response) -> {
            received.startAsync();
            wrapped.set((BranchesResponse) response);
        });

        wrapped.get().finish(false, null);

        assertThat(branches()).contains("vote=refused");
    }

    @Test
    void refusalForRolledBackWorkIncludesTheHandledException() throws Exception {
        serve(HEADER, (received, response) -> {
            BranchScope scope = BranchScope.current().orElseThrow();
            scope.branches()
                    .local()
                    .recordRollback(scope.branches().local().open(), new LocalWork("Accounts.debit", false));
            received.setAttribute(
                    "org.springframework.web.servlet.DispatcherServlet.EXCEPTION",
                    new IllegalStateException("no money"));
        });

        assertThat(branches()).contains("vote=refused", "IllegalStateException: no money");
    }
}
