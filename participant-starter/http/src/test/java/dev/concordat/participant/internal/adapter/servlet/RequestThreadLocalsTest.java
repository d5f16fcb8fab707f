package dev.concordat.participant.internal.adapter.servlet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.context.RegisteredThreadLocals;
import dev.concordat.protocol.TransactionHeader;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpSession;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Tests the request that a listener finds in {@code RequestContextHolder}. */
class RequestThreadLocalsTest {

    private final MockHttpServletRequest request = new MockHttpServletRequest("POST", "/rooms");
    private final ServletRequestAttributes original = new ServletRequestAttributes(request);
    private final List<ServletRequestAttributes> seen = new ArrayList<>();

    @AfterEach
    void reset() {
        RequestContextHolder.resetRequestAttributes();
    }

    private void listen() {
        seen.add((ServletRequestAttributes) RequestContextHolder.currentRequestAttributes());
    }

    @Test
    void listenerAfterTheRequestGetsACopyEvenIfTheOriginalIsRegistered() {
        request.addHeader("Authorization", "Bearer ann");
        request.addHeader("Accept", List.of("a", "b"));
        request.addHeader(TransactionHeader.NAME, "ended");
        request.setAttribute("tenant", "red");
        RequestContextHolder.setRequestAttributes(original);
        RegisteredThreadLocals.Snapshot snapshot = new RequestThreadLocals(() -> work -> {
                    RequestContextHolder.setRequestAttributes(original);
                    work.run();
                    RequestContextHolder.resetRequestAttributes();
                })
                .capture();
        original.requestCompleted();
        request.removeHeader("Authorization");
        request.clearAttributes();
        RequestContextHolder.resetRequestAttributes();

        snapshot.run(this::listen);

        HttpServletRequest copy = seen.get(0).getRequest();
        assertThat(copy.getHeader("authorization")).isEqualTo("Bearer ann");
        assertThat(Collections.list(copy.getHeaders("Accept"))).containsExactly("a", "b");
        assertThat(Collections.list(copy.getHeaderNames())).containsExactly("Authorization", "Accept");
        assertThat(seen.get(0).getAttribute("tenant", RequestAttributes.SCOPE_REQUEST))
                .isEqualTo("red");
        assertThat(copy.getRequestURL()).hasToString("http://localhost/rooms");
        assertThat(copy.getDateHeader("If-Modified-Since")).isEqualTo(-1);
        assertThat(copy.getSession(false)).isNull();
        assertThat(copy.getParameterMap()).isEmpty();
        assertThat(copy.isAsyncStarted()).isFalse();
    }

    /** Publishes an event, runs the rest of the handler, and returns the request of a later listener. */
    private HttpServletRequest copyAfter(Runnable restOfHandler) {
        RequestContextHolder.setRequestAttributes(original);
        RegisteredThreadLocals.Snapshot snapshot = new RequestThreadLocals(RegisteredThreadLocals.NONE).capture();
        restOfHandler.run();
        original.requestCompleted();
        request.removeAllParameters();
        RequestContextHolder.resetRequestAttributes();
        snapshot.run(this::listen);
        return seen.get(0).getRequest();
    }

    @Test
    void copyHasTheParametersAndTheSession() {
        request.addParameter("room", "7", "8");
        MockHttpSession session = new MockHttpSession();
        request.setSession(session);

        HttpServletRequest copy = copyAfter(() -> {});

        assertThat(copy.getParameter("room")).isEqualTo("7");
        assertThat(copy.getParameterValues("room")).containsExactly("7", "8");
        assertThat(copy.getParameter("floor")).isNull();
        assertThat(copy.getSession()).isSameAs(session);
        assertThat(copy.getProtocol()).isEqualTo("HTTP/1.1");
    }

    @Test
    void formIsReadOnlyAfterTheHandlerHasReturned() {
        request.setContentType("application/x-www-form-urlencoded");

        assertThat(copyAfter(() -> request.addParameter("room", "7")).getParameter("room"))
                .isEqualTo("7");
    }

    @Test
    void requestWithoutASessionGetsAnEmptyOne() {
        HttpServletRequest copy = copyAfter(() -> {});

        assertThat(copy.getSession().getAttribute("cart")).isNull();
        copy.getSession().setAttribute("cart", "full");

        assertThat(copy.getSession(false).getAttribute("cart")).isEqualTo("full");
        assertThat(request.getSession(false)).isNull();
    }

    @Test
    void whatCannotBeCopiedFailsWithTheRemedy() {
        request.setUserPrincipal(() -> "ann");
        HttpServletRequest copy = copyAfter(() -> {});

        assertThatThrownBy(copy::getInputStream).hasMessageContainingAll("getInputStream", "put it in the event");
        assertThatThrownBy(() -> copy.isUserInRole("admin")).hasMessageContaining("isUserInRole");
    }

    @Test
    void listenerWithinTheRequestKeepsItAndNoCopyStays() {
        RequestContextHolder.setRequestAttributes(original);
        RegisteredThreadLocals.Snapshot snapshot = new RequestThreadLocals(RegisteredThreadLocals.NONE).capture();

        snapshot.run(this::listen);
        RequestContextHolder.resetRequestAttributes();
        snapshot.run(this::listen);

        assertThat(seen).hasSize(2).startsWith(original).doesNotHaveDuplicates();
        assertThat(RequestContextHolder.getRequestAttributes()).isNull();
    }
}
