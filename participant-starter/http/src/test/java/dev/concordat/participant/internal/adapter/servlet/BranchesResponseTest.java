package dev.concordat.participant.internal.adapter.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.incoming.Withdrawal;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.converter.HttpMessageNotWritableException;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.filter.ForwardedHeaderFilter;

/** Tests the parts of a response other than its body: the content length, the charset, its end and redirects. */
class BranchesResponseTest {

    private final MockHttpServletRequest request = new MockHttpServletRequest("POST", "/work");
    private final MockHttpServletResponse response = new MockHttpServletResponse();

    BranchesResponseTest() {
        request.addHeader(
                TransactionHeader.NAME,
                "\"01ARYZ6S41ZZZZZZZZZZZZZZZZ\";timeout=29950;branch=\"1\";prepare=on-request;rules=single-transaction");
        request.setAsyncSupported(true);
    }

    private interface Handler {
        void handle(HttpServletRequest request, HttpServletResponse response) throws IOException;
    }

    private void serve(Handler handler, Filter... outer) throws Exception {
        HttpServlet servlet = new HttpServlet() {
            private static final long serialVersionUID = 1L;

            @Override
            protected void service(HttpServletRequest received, HttpServletResponse response)
                    throws ServletException, IOException {
                handler.handle(received, response);
            }
        };
        List<Filter> filters = new ArrayList<>(List.of(outer));
        filters.add(new BranchContextFilter(
                TestDefaults.incomingCalls(new ParticipantName("bank"), scope -> null, Withdrawal.NONE)));
        new MockFilterChain(servlet, filters.toArray(Filter[]::new)).doFilter(request, response);
    }

    @Test
    void declaredLengthIsKeptWithoutABody() throws Exception {
        serve((received, response) -> {
            response.setStatus(304);
            response.setHeader("Content-Length", "1234");
        });

        assertThat(response.getContentLength()).isEqualTo(1234);
        assertThat(response.getHeader(BranchesHeader.NAME)).isEmpty();
    }

    @Test
    void actualLengthIsUsedWithABody() throws Exception {
        serve((received, response) -> {
            response.setContentLength(1234);
            response.getWriter().write("four");
        });

        assertThat(response.getContentLength()).isEqualTo(4);
        assertThat(response.getContentAsString()).isEqualTo("four");
    }

    @Test
    void contentTypeNamesTheCharsetOfTheWriter() throws Exception {
        serve((received, response) -> {
            response.setContentType("text/plain");
            response.getWriter().write("Zoë");
        });

        assertThat(response.getContentType()).isEqualTo("text/plain;charset=ISO-8859-1");
        assertThat(response.getContentAsString()).isEqualTo("Zoë");
    }

    @Test
    void closedResponseIgnoresTheHandlerButStillGetsTheBranchList() throws Exception {
        serve((received, response) -> {
            response.getOutputStream().close();
            response.setStatus(202);
            response.setHeader("X-Late", "yes");
            assertThat(response.isCommitted()).isTrue();
        });

        assertThat(response.getStatus()).isEqualTo(200);
        assertThat(response.getHeaderNames()).contains(BranchesHeader.NAME).doesNotContain("X-Late");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 500})
    void errorStatusFailsACallWhoseBodyIsClosed(int status) throws Exception {
        serve((received, response) -> {
            response.getWriter().append("half").close();
            response.setStatus(status);
        });

        assertThat(response.getStatus()).isEqualTo(status);
    }

    @Test
    void errorStatusDoesNotReplaceARedirect() throws Exception {
        serve((received, response) -> {
            response.sendRedirect("/next");
            response.setStatus(500);
        });

        assertThat(response.getStatus()).isEqualTo(302);
    }

    @Test
    void refusalReplacesAClosedResponse() throws Exception {
        serve((received, response) -> {
            response.getWriter().append("done").close();
            TransactionId id = BranchScope.current().orElseThrow().transaction();
            new RefusalResolver()
                    .resolveException(received, response, null, new BranchRefusedException(id, "no", null));
        });

        assertThat(response.getStatus()).isEqualTo(409);
        assertThat(response.getContentType()).isEqualTo("application/problem+json");
        assertThat(response.getContentAsString()).startsWith("{").contains("branch-refused");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void flushedBodySurvivesAMissingConverterButNotAFailedOne(boolean missing) throws Exception {
        serve((received, response) -> {
            response.getOutputStream().print("file");
            response.flushBuffer();
            response.resetBuffer();
            Exception thrown = new HttpMessageNotWritableException("failed", missing ? null : new IOException());
            new RefusalResolver().resolveException(received, response, null, thrown);
            response.setStatus(500);
        });

        assertThat(response.getStatus() + response.getContentAsString()).isEqualTo(missing ? "200file" : "500");
    }

    @Test
    void noRedirectIsSentBeforeUntrackedWorkIsChecked() throws Exception {
        serve((received, response) -> {
            AsyncContext work = received.startAsync();
            response.sendRedirect("/elsewhere");
            work.complete();
        });

        assertThat(response.getStatus()).isEqualTo(409);
        assertThat(response.getContentAsString()).contains("redirect-in-transaction");
        assertThat(response.getRedirectedUrl()).isNull();
    }

    @Test
    void redirectPassesThroughOuterFilters() throws Exception {
        request.addHeader("X-Forwarded-Host", "shop.example");
        request.addHeader("X-Forwarded-Proto", "https");
        serve((received, response) -> response.sendRedirect("/elsewhere"), new ForwardedHeaderFilter(false));

        assertThat(response.getRedirectedUrl()).isEqualTo("https://shop.example/elsewhere");
        assertThat(response.getHeader(BranchesHeader.NAME)).isEmpty();
    }
}
