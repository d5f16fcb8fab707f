package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.protocol.ReadOnlyHeader;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Keeps a shared cache from serving an ordinary response to a consistent read. Proxies such as nginx ignore a request's
 * {@code Cache-Control}, but honor a response's {@code Vary}.
 */
public final class SnapshotVaryFilter extends OncePerRequestFilter {

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        if (!BranchContextFilter.isInTransaction(request) && HttpMethod.GET.matches(request.getMethod())) {
            response.addHeader(HttpHeaders.VARY, ReadOnlyHeader.NAME);
        }
        chain.doFilter(request, response);
    }
}
