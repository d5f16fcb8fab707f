package dev.concordat.coordinator.web;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.web.request.FilterOrder;
import dev.concordat.protocol.LeaderHeader;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Adds the leader's URL to the responses of other nodes, so that clients contact the leader first and their entries
 * need no forwarding.
 */
@Component
@Order(FilterOrder.LEADER)
final class LeaderFilter extends OncePerRequestFilter {

    /**
     * How long the leader's URL is cached: less than an election takes. A lookup costs more than writing the header.
     */
    static final long CACHE_TTL = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderFilter.class);

    private final Supplier<@Nullable String> otherLeader;
    private final LongSupplier nanos;
    private volatile Hint hint;

    private record Hint(@Nullable String leader, long cachedAt) {}

    @Autowired
    LeaderFilter(Coordinator coordinator) {
        this(coordinator::remoteLeaderUrl, System::nanoTime);
    }

    LeaderFilter(Supplier<@Nullable String> otherLeader, LongSupplier nanos) {
        this.otherLeader = otherLeader;
        this.nanos = nanos;
        this.hint = new Hint(null, nanos.getAsLong() - CACHE_TTL);
    }

    @Override
    protected boolean shouldNotFilter(HttpServletRequest request) {
        String path = request.getServletPath();
        boolean isWrite =
                request.getMethod().equals("POST") || (!request.getMethod().equals("GET") && path.contains("/lock"));
        return !isWrite || !path.startsWith("/v1/");
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        String leader = leader();
        if (leader != null) {
            response.setHeader(LeaderHeader.NAME, leader);
        }
        chain.doFilter(request, response);
    }

    private @Nullable String leader() {
        Hint cached = hint;
        long now = nanos.getAsLong();
        if (now - cached.cachedAt() >= CACHE_TTL) {
            cached = new Hint(findLeader(), now);
            hint = cached;
        }
        return cached.leader();
    }

    /** Looks up the leader. This can fail while the node shuts down, and a hint must not fail a request. */
    private @Nullable String findLeader() {
        try {
            return otherLeader.get();
        } catch (RuntimeException failure) {
            LOGGER.debug("Could not determine the leader", failure);
            return null;
        }
    }
}
