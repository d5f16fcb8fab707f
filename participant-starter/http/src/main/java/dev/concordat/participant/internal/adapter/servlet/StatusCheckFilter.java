package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.incoming.StatusCheck;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.TransactionHeader;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Passes a status that an error page or an earlier filter sets after the end of a call to its {@link StatusCheck}, before it is sent. */
public final class StatusCheckFilter implements Filter {

    /** The request attribute that holds the call's check. */
    static final String ATTRIBUTE = StatusCheck.class.getName();

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (((HttpServletRequest) request).getHeader(TransactionHeader.NAME) == null) {
            chain.doFilter(request, response);
            return;
        }
        CheckedResponse checked = new CheckedResponse(request, (HttpServletResponse) response);
        chain.doFilter(request, checked);
        if (!request.isAsyncStarted()) {
            // A filter that swallows an exception sets no status.
            checked.tryAccept(checked.getStatus());
        }
    }

    private static final class CheckedResponse extends HttpServletResponseWrapper {

        private final ServletRequest request;

        CheckedResponse(ServletRequest request, HttpServletResponse response) {
            super(response);
            this.request = request;
        }

        /** Returns false if a problem has replaced the response. */
        boolean tryAccept(int status) {
            Problem problem = request.getAttribute(ATTRIBUTE) instanceof StatusCheck check
                    ? check.onStatus(status).orElse(null)
                    : null;
            if (problem == null || isCommitted()) {
                return true;
            }
            try {
                resetBuffer();
                setHeader(AbortHeader.NAME, new AbortHeader(problem.slug(), problem.detail()).format());
                Problems.send(this, problem);
                getOutputStream().close();
                return false;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void setStatus(int status) {
            if (isCommitted() || tryAccept(status)) {
                super.setStatus(status);
            }
        }

        @Override
        public void sendRedirect(String location) throws IOException {
            if (isCommitted() || tryAccept(SC_FOUND)) {
                super.sendRedirect(location);
            }
        }
    }
}
