package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.protocol.TransactionHeader;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.web.filter.OncePerRequestFilter;

/** Rejects the calls of a global transaction in an application that has no participant name and does not need one. */
public final class NoParticipantFilter extends OncePerRequestFilter {

    @Override
    protected boolean shouldNotFilter(HttpServletRequest request) {
        return request.getHeader(TransactionHeader.NAME) == null;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        Problem.NOT_A_PARTICIPANT.rejectionHeaders().forEach(response::setHeader);
        Problems.send(response, Problem.NOT_A_PARTICIPANT);
    }
}
