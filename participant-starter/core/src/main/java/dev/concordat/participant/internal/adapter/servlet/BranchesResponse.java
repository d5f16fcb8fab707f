package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.incoming.IncomingCall;
import dev.concordat.participant.internal.transaction.incoming.ParticipantMarker;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.incoming.ResponseGate;
import dev.concordat.participant.internal.transaction.outgoing.UnverifiedRoute;
import dev.concordat.protocol.AbortHeader;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.web.util.ContentCachingResponseWrapper;

/**
 * Buffers the response body until the branches are known, because their header must precede it. This includes streams
 * and server-sent events. Methods that send the response immediately (errors, redirects) write the header first.
 *
 * <p>The buffer is hidden from the chain of wrappers. Filters commonly reuse a {@link ContentCachingResponseWrapper}
 * that they find there and copy its body to the response, which would send the body before the header.
 */
final class BranchesResponse extends HttpServletResponseWrapper {

    private final ContentCachingResponseWrapper buffer;
    private final IncomingCall call;
    private final ResponseGate gate;

    BranchesResponse(HttpServletResponse response, IncomingCall call, ResponseGate gate) {
        this(new ContentCachingResponseWrapper(response), call, gate);
    }

    private BranchesResponse(ContentCachingResponseWrapper buffer, IncomingCall call, ResponseGate gate) {
        super(buffer);
        this.buffer = buffer;
        this.call = call;
        this.gate = gate;
    }

    @Override
    public ServletResponse getResponse() {
        return buffer.getResponse();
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
        if (failed) {
            writeHeader(true, getStatus(), problem);
            // Sending a partial body would commit a success status. The container must set the error status.
            resetBuffer();
            return;
        }
        if (!replaceIfRefused(getStatus(), getHeader(HttpHeaders.LOCATION))
                && writeHeader(false, getStatus(), problem)) {
            copyContentLength();
        }
        buffer.copyBodyToResponse();
    }

    /**
     * Sets the length of a body that is not sent, as in a response to HEAD or a 304. The length of a body that is sent
     * comes from the buffer.
     */
    private void copyContentLength() {
        String length = getHeader(HttpHeaders.CONTENT_LENGTH);
        if (length != null && buffer.getContentSize() == 0 && getStatus() != UnverifiedRoute.STATUS) {
            getResponse().setContentLengthLong(Long.parseLong(length));
        }
    }

    boolean isEmptySuccess() {
        return getStatus() == SC_OK && buffer.getContentSize() == 0;
    }

    /** Ends the call. Returns false if the gate has replaced its response with an error. */
    private boolean writeHeader(boolean failed, int status, @Nullable String problem) throws IOException {
        Map<String, String> fields = call.finishWithHeaders(failed, status, problem);
        Optional<Problem> replacement = gate.beforeSend(failed ? SC_INTERNAL_SERVER_ERROR : status, fields::get);
        if (replacement.isPresent()) {
            reset();
            Problems.send(this, replacement.get());
        } else {
            setHeaders(fields);
        }
        return replacement.isEmpty();
    }

    private void setHeaders(Map<String, String> fields) {
        if (fields.isEmpty()) {
            return;
        }
        fields.forEach(this::setHeader);
        if (fields.containsKey(UnverifiedRoute.HEADER)) {
            setStatus(UnverifiedRoute.STATUS);
        }
        if (!ParticipantMarker.isIn(getHeaders(ParticipantMarker.NAME))) {
            addHeader(ParticipantMarker.NAME, ParticipantMarker.VALUE);
        }
        // Votes apply to one transaction only: a cached response would report branches that were never prepared.
        setHeader("Cache-Control", "no-store");
    }

    /** Asynchronous work failed or timed out, so the container may send an error that does not pass the filter. */
    void beforeContainerError() {
        if (!scope().branches().isSealed()) {
            call.abortHeader().ifPresent(value -> setHeader(AbortHeader.NAME, value));
        }
    }

    /** Replaces a response that must not be sent with an error; returns whether it did. */
    private boolean replaceIfRefused(int status, @Nullable String location) throws IOException {
        Optional<Problem> refusal =
                scope().isReadOnly() ? refuseSuccessAfterRejectedWrite(status) : refuseRedirect(status, location);
        if (refusal.isPresent()) {
            reset();
            writeHeader(true, Problem.CONFLICT, null);
            Problems.send(this, refusal.get());
        }
        return refusal.isPresent();
    }

    /** The application caught the rejection. An error is safer than the header alone, which a redirect would lose. */
    private Optional<Problem> refuseSuccessAfterRejectedWrite(int status) throws IOException {
        writeHeader(false, status, null);
        return call.rejectedWrite().filter(problem -> status < SC_BAD_REQUEST && !isCommitted());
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
        writeHeader(true, status, null);
        resetBuffer();
        super.sendError(status);
    }

    @Override
    public void sendError(int status, String message) throws IOException {
        writeHeader(true, status, null);
        resetBuffer();
        super.sendError(status, message);
    }

    @Override
    public void sendRedirect(String location) throws IOException {
        if (prepareRedirect(location, SC_FOUND)) {
            resetBuffer();
            // Call this overload: outer wrappers, such as that of Spring's forwarded header filter, override only this
            // one.
            super.sendRedirect(location);
        }
    }

    @Override
    public void sendRedirect(String location, boolean clearBuffer) throws IOException {
        sendRedirect(location, SC_FOUND, clearBuffer);
    }

    @Override
    public void sendRedirect(String location, int status) throws IOException {
        sendRedirect(location, status, true);
    }

    @Override
    public void sendRedirect(String location, int status, boolean clearBuffer) throws IOException {
        if (prepareRedirect(location, status)) {
            super.sendRedirect(location, status, clearBuffer);
        }
    }

    /** Writes the headers, and returns whether the container may send the redirect with its status. */
    private boolean prepareRedirect(String location, int status) throws IOException {
        if (replaceIfRefused(status, location) || !writeHeader(false, status, null)) {
            return false;
        }
        if (getStatus() != UnverifiedRoute.STATUS) {
            return true;
        }
        setHeader(HttpHeaders.LOCATION, location);
        return false;
    }
}
