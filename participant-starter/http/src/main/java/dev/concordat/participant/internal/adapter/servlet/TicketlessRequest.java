package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.protocol.TransactionHeader;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The request of a plain REST caller with an ordinary context instead of its ticket. An application may parse, log or copy
 * that header, and must find the same form as in a call from a starter.
 */
final class TicketlessRequest extends HttpServletRequestWrapper {

    private final String context;

    TicketlessRequest(HttpServletRequest request, String context) {
        super(request);
        this.context = context;
    }

    @Override
    public @Nullable String getHeader(String name) {
        return TransactionHeader.NAME.equalsIgnoreCase(name) ? context : super.getHeader(name);
    }

    @Override
    public Enumeration<String> getHeaders(String name) {
        return TransactionHeader.NAME.equalsIgnoreCase(name)
                ? Collections.enumeration(List.of(context))
                : super.getHeaders(name);
    }
}
