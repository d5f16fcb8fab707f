package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.support.OwnRequests;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;

/**
 * The two filters that enclose Spring Security's. That one runs in the caller's transaction, and fetches keys or inspects
 * tokens through clients that are not beans, which must not be rejected.
 */
public enum AuthenticationBoundary implements Filter {
    START,
    END;

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        try (OwnRequests own = this == START ? OwnRequests.begin() : OwnRequests.suspend()) {
            chain.doFilter(request, response);
        }
    }
}
