package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.incoming.IncomingCall;
import dev.concordat.participant.internal.transaction.incoming.ParticipantMarker;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.incoming.ResponseGate;
import dev.concordat.protocol.AbortHeader;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.http.HttpHeaders;
import org.springframework.web.util.WebUtils;

/**
 * Withholds the response until the handler has returned and the branches are known, because their header must precede the body.
 * That includes streams, server-sent events, redirects and a success through {@code sendError}. Only an error through
 * {@code sendError} ends the call immediately.
 */
final class BranchesResponse extends HttpServletResponseWrapper {

    private final BufferedResponse buffer;

    /** The application's changes pass through this. Those of the starter go to {@link #buffer} directly. */
    private final GuardedResponse guard;

    private final IncomingCall call;
    private final ResponseGate gate;
    private volatile @Nullable DeferredSend deferred;
    private volatile boolean forwardEnded;

    private interface Send {
        void run() throws IOException;
    }

    /** A call of {@code sendRedirect} or {@code sendError}. Until it runs, the response appears committed, as in a container. */
    private record DeferredSend(int status, @Nullable String location, Send send) {}

    BranchesResponse(HttpServletResponse response, IncomingCall call, ResponseGate gate) {
        this(
                new BufferedResponse(
                        response, new ResponseBody(() -> call.scope().timeLeft().isZero())),
                call,
                gate);
    }

    private BranchesResponse(BufferedResponse buffer, IncomingCall call, ResponseGate gate) {
        super(buffer);
        this.buffer = buffer;
        this.guard = new GuardedResponse(buffer);
        this.call = call;
        this.gate = gate;
        super.setResponse(guard);
    }

    /** Cancels a response that has not left yet, so that an error can replace it. */
    static void reopen(HttpServletResponse response) {
        BranchesResponse own = WebUtils.getNativeResponse(response, BranchesResponse.class);
        if (own != null && !own.buffer.isCommitted()) {
            own.deferred = null;
            own.guard.cancelEnd();
            own.buffer.discard();
        }
    }

    /** Restores a response that a container would have sent before Spring MVC reset it, and makes it final. */
    static void restoreFlushed(HttpServletResponse response) {
        BranchesResponse own = WebUtils.getNativeResponse(response, BranchesResponse.class);
        if (own != null && own.buffer.tryRestoreFlushed()) {
            own.guard.end();
        }
    }

    void watchIncludes(BooleanSupplier including) {
        guard.watchIncludes(including);
    }

    void markForwardEnded() {
        forwardEnded = true;
    }

    /**
     * After a forward, Tomcat 11 unwraps the response and suspends its own, which would then ignore the headers and the body. If
     * the chain of wrappers ends in another object, it closes this response's stream instead, like other containers.
     */
    @Override
    public ServletResponse getResponse() {
        ServletResponse next = buffer.getResponse();
        if (!forwardEnded) {
            return next;
        }
        return (ServletResponse) Proxy.newProxyInstance(
                HttpServletResponse.class.getClassLoader(),
                new Class<?>[] {HttpServletResponse.class},
                (proxy, method, arguments) -> AopUtils.invokeJoinpointUsingReflection(next, method, arguments));
    }

    @Override
    public void setResponse(ServletResponse response) {
        buffer.setResponse(response);
    }

    BranchScope scope() {
        return call.scope();
    }

    IncomingCall call() {
        return call;
    }

    /**
     * Sends the response. Afterwards no more work can join the transaction in this call.
     *
     * @param failed whether the request failed although the status does not show an error yet
     */
    void finish(boolean failed, @Nullable String problem) throws IOException {
        int status = getStatus();
        String location = getHeader(HttpHeaders.LOCATION);
        DeferredSend pending = deferred;
        deferred = null;
        guard.cancelEnd();
        try {
            if (failed) {
                // Sending a partial body would commit a success status. The container must set the error status.
                writeHeader(true, status, problem);
                return;
            }
            if (!replaceIfRefused(status, location) && writeHeader(false, status, problem) && pending != null) {
                buffer.declareCharset();
                buffer.discard();
                pending.send().run();
            }
            buffer.send();
        } finally {
            buffer.discard();
        }
    }

    boolean isEmptySuccess() {
        return getStatus() == SC_OK && buffer.isEmpty();
    }

    /** Ends the call. Returns false if the gate has replaced its response with an error. */
    private boolean writeHeader(boolean failed, int status, @Nullable String problem) throws IOException {
        Map<String, String> fields = call.finishWithHeaders(failed, status, problem);
        Optional<Problem> replacement = gate.beforeSend(failed ? SC_INTERNAL_SERVER_ERROR : status, fields::get);
        if (replacement.isPresent()) {
            buffer.reset();
            Problems.send(buffer, replacement.get());
        } else {
            setHeaders(fields);
        }
        return replacement.isEmpty();
    }

    private void setHeaders(Map<String, String> fields) {
        if (fields.isEmpty()) {
            return;
        }
        fields.forEach(buffer::setHeader);

        if (!ParticipantMarker.isIn(getHeaders(ParticipantMarker.NAME))) {
            buffer.addHeader(ParticipantMarker.NAME, ParticipantMarker.VALUE);
        }
        // Votes apply to one transaction only: a cached response would report branches that were never prepared.
        buffer.setHeader("Cache-Control", "no-store");
    }

    /** Asynchronous work failed or timed out, so the container may send an error that does not pass the filter. */
    void beforeContainerError() {
        if (!scope().branches().isSealed()) {
            call.abortHeader().ifPresent(value -> buffer.setHeader(AbortHeader.NAME, value));
        }
    }

    /** Replaces a response that must not be sent with an error; returns whether it did. */
    private boolean replaceIfRefused(int status, @Nullable String location) throws IOException {
        Optional<Problem> refusal =
                scope().isReadOnly() ? refuseSuccessAfterRejectedWrite(status) : refuseRedirect(status, location);
        if (refusal.isPresent()) {
            buffer.reset();
            writeHeader(true, Problem.CONFLICT, null);
            Problems.send(buffer, refusal.get());
        }
        return refusal.isPresent();
    }

    /** The application caught the rejection. An error is safer than the header alone, which a redirect would lose. */
    private Optional<Problem> refuseSuccessAfterRejectedWrite(int status) throws IOException {
        writeHeader(false, status, null);
        return call.rejectedWrite().filter(problem -> status < SC_BAD_REQUEST && !buffer.isCommitted());
    }

    private Optional<Problem> refuseRedirect(int status, @Nullable String location) {
        if (!call.mustNotRedirect(status, location)) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                Problem.CONFLICT,
                "redirect-in-transaction",
                "Redirect inside a global transaction",
                "this response would redirect (" + status
                        + "), and a client that follows redirects automatically would lose the branches that it"
                        + " reports, or send a signature or ticket to another host."
                        + " Nothing was done. Call a route that responds without a redirect. In a service, use"
                        + " a client from Spring Boot's builders, which handle"
                        + " redirects in global transactions, or disable redirects in the client"));
    }

    @Override
    public void sendError(int status) throws IOException {
        sendStatus(status, () -> super.sendError(status));
    }

    @Override
    public void sendError(int status, String message) throws IOException {
        sendStatus(status, () -> super.sendError(status, message));
    }

    /** Spring uses {@code sendError} for every status that has a reason, such as 201. */
    private void sendStatus(int status, Send send) throws IOException {
        if (isFinal() || guard.isIncluding()) {
            return;
        }
        if (status < SC_BAD_REQUEST) {
            defer(status, getHeader(HttpHeaders.LOCATION), send);
        } else {
            writeHeader(true, status, null);
            buffer.discard();
            send.run();
            guard.end();
            buffer.release();
        }
    }

    /** Calls the same overload, because outer wrappers, such as that of Spring's forwarded header filter, override only this one. */
    @Override
    public void sendRedirect(String location) {
        defer(SC_FOUND, location, () -> super.sendRedirect(location));
    }

    @Override
    public void sendRedirect(String location, boolean clearBuffer) {
        sendRedirect(location, SC_FOUND, clearBuffer);
    }

    @Override
    public void sendRedirect(String location, int status) {
        sendRedirect(location, status, true);
    }

    @Override
    public void sendRedirect(String location, int status, boolean clearBuffer) {
        defer(status, location, () -> super.sendRedirect(location, status, clearBuffer));
    }

    private void defer(int status, @Nullable String location, Send send) {
        if (guard.isIncluding()) {
            return;
        }
        if (isFinal()) {
            throw new IllegalStateException("Cannot redirect, because the response is already committed");
        }
        deferred = new DeferredSend(status, location, send);
        guard.end();
    }

    /** A closed body is not final: an error or a redirect can still replace it. */
    private boolean isFinal() {
        return guard.isEnded() || buffer.isCommitted();
    }

    @Override
    public int getStatus() {
        DeferredSend pending = deferred;
        return pending == null ? super.getStatus() : pending.status();
    }

    @Override
    public @Nullable String getHeader(String name) {
        DeferredSend pending = deferred;
        return pending != null && HttpHeaders.LOCATION.equalsIgnoreCase(name)
                ? pending.location()
                : super.getHeader(name);
    }
}
