package dev.concordat.coordinator.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.LeaderHeader;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

class LeaderFilterTest {

    private static final String OTHER = "http://127.0.0.1:8701";

    private final AtomicReference<@Nullable String> leader = new AtomicReference<>(OTHER);
    private final AtomicInteger requested = new AtomicInteger();
    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
    private final LeaderFilter filter = new LeaderFilter(
            () -> {
                requested.incrementAndGet();
                return leader.get();
            },
            now::get);

    private @Nullable String leaderHeaderFor(String method, String path) throws ServletException, IOException {
        MockHttpServletRequest request = new MockHttpServletRequest(method, path);
        request.setServletPath(path);
        MockHttpServletResponse response = new MockHttpServletResponse();
        filter.doFilter(request, response, new MockFilterChain());
        return response.getHeader(LeaderHeader.NAME);
    }

    @Test
    void followerAddsALeaderHintToCommits() throws Exception {
        assertThat(leaderHeaderFor("POST", "/v1/commits")).isEqualTo(OTHER);
        assertThat(leaderHeaderFor("POST", "/v1/transactions/01J/commit")).isEqualTo(OTHER);
    }

    @Test
    void readsAndConsoleRequestsGetNoLeaderHint() throws Exception {
        assertThat(leaderHeaderFor("GET", "/v1/transactions")).isNull();
        assertThat(leaderHeaderFor("POST", "/console/login")).isNull();
    }

    @Test
    void leaderAddsNoHint() throws Exception {
        leader.set(null);

        assertThat(leaderHeaderFor("POST", "/v1/commits")).isNull();
    }

    @Test
    void failedLeaderLookupDoesNotFailTheRequest() throws Exception {
        LeaderFilter ending = new LeaderFilter(
                () -> {
                    throw new IllegalStateException("closed");
                },
                now::get);
        MockHttpServletRequest request = new MockHttpServletRequest("POST", "/v1/commits");
        request.setServletPath("/v1/commits");
        MockFilterChain chain = new MockFilterChain();

        ending.doFilter(request, new MockHttpServletResponse(), chain);

        assertThat(chain.getRequest()).isNotNull();
    }

    @Test
    void cachesTheLeaderLookup() throws Exception {
        leaderHeaderFor("POST", "/v1/commits");
        leader.set(null);
        assertThat(leaderHeaderFor("POST", "/v1/commits")).isEqualTo(OTHER);

        now.addAndGet(LeaderFilter.CACHE_TTL);

        assertThat(leaderHeaderFor("POST", "/v1/commits")).isNull();
        assertThat(requested).hasValue(2);
    }
}
