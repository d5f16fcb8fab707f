package dev.concordat.participant.internal.adapter.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

class SnapshotVaryFilterTest {

    @Test
    void anOrdinaryResponseVariesByTheHeaderOfAConsistentRead() throws Exception {
        MockHttpServletResponse response = new MockHttpServletResponse();

        new SnapshotVaryFilter().doFilter(new MockHttpServletRequest("GET", "/rooms"), response, new MockFilterChain());

        assertThat(response.getHeaders("Vary")).containsExactly("Concordat-Read-Only");
    }
}
