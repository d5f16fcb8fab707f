package dev.concordat.coordinator.web.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.security.AccessRules;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.RateLimit;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.security.TokenAuthenticator;
import dev.concordat.coordinator.security.TokenUnverifiableException;
import dev.concordat.coordinator.web.problem.HistoryLink;
import dev.concordat.coordinator.web.problem.ProblemWriter;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.json.JsonMapper;

class AuthenticationFilterTest {

    private static MockHttpServletResponse call(AuthenticationFilter filter, String path, String token)
            throws ServletException, IOException {
        MockHttpServletRequest request = new MockHttpServletRequest("GET", path);
        request.setServletPath(path);
        request.addHeader("Authorization", "Bearer " + token);
        MockHttpServletResponse response = new MockHttpServletResponse();
        filter.doFilter(request, response, new MockFilterChain());
        return response;
    }

    private static AuthenticationFilter filter(TokenAuthenticator tokenAuthenticator, int perSecond) {
        return new AuthenticationFilter(
                new AccessRules(null, null, List.of(tokenAuthenticator), null),
                new RateLimit(perSecond),
                new ProblemWriter(new JsonMapper(), new HistoryLink(false)));
    }

    @Test
    void callOverTheRateLimitGetsRetryAfter() throws Exception {
        AuthenticationFilter filter = filter(token -> Caller.named(token, Set.of(Role.CLIENT)), 1);

        assertThat(call(filter, "/v1/transactions", "shop").getStatus()).isEqualTo(200);
        MockHttpServletResponse refused = call(filter, "/v1/transactions", "shop");
        assertThat(refused.getStatus()).isEqualTo(429);
        assertThat(refused.getHeader("Retry-After")).isEqualTo("1");
        assertThat(refused.getContentAsString()).contains("rate-limited", "for shop");

        assertThat(call(filter, "/v1/transactions", "bank").getStatus()).isEqualTo(200);
        assertThat(call(filter, "/actuator/health", "shop").getStatus()).isEqualTo(200);
    }

    @Test
    void tokenThatCannotBeVerifiedNowGetsServiceUnavailable() throws Exception {
        AuthenticationFilter filter = filter(
                token -> {
                    throw new TokenUnverifiableException("the server is gone", new IOException());
                },
                0);

        MockHttpServletResponse refused = call(filter, "/v1/transactions", "a.b.c");
        assertThat(refused.getStatus()).isEqualTo(503);
        assertThat(refused.getHeader("Retry-After")).isEqualTo("1");
        assertThat(call(filter, "/actuator/health", "a.b.c").getStatus()).isEqualTo(200);
    }
}
