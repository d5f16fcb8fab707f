package dev.concordat.coordinator.lra;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Routes requests whose URL was built by appending to a nested LRA's id, as Camel does. That id ends in a query, which
 * would otherwise absorb {@code /close} or {@code ?TimeLimit}.
 */
@Component
@ConditionalOnLra
final class NestedIdFilter extends OncePerRequestFilter {

    private static final Pattern APPENDED = Pattern.compile(
            "(?<lra>" + LraSettings.PATH + "/[0-9a-f_-]+)\\?ParentLRA=[^/?&]+(?<suffix>/[a-z]+(?:\\?.*)?|\\?.*)");

    @Override
    protected boolean shouldNotFilter(HttpServletRequest request) {
        return request.getQueryString() == null;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        Matcher url = APPENDED.matcher(request.getServletPath() + "?" + request.getQueryString());
        if (url.matches()) {
            request.getRequestDispatcher(url.group("lra") + url.group("suffix")).forward(request, response);
        } else {
            chain.doFilter(request, response);
        }
    }
}
