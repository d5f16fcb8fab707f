package dev.concordat.coordinator.web.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.security.AccessRules;
import dev.concordat.coordinator.security.CertificateRules;
import dev.concordat.coordinator.security.RateLimit;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.problem.HistoryLink;
import dev.concordat.coordinator.web.problem.ProblemWriter;
import dev.concordat.verification.support.TestCa;
import jakarta.servlet.ServletException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.json.JsonMapper;

class ClientCertificateTest {

    private static final TestCa AUTHORITY = TestCa.named("callers");

    private final AuthenticationFilter filter = new AuthenticationFilter(
            new AccessRules(null, null, List.of(), new CertificateRules(List.of("ann"), List.of("grafana"))),
            new RateLimit(0),
            new ProblemWriter(new JsonMapper(), new HistoryLink(false)));

    private static X509Certificate certificate(String name) throws CertificateException {
        byte[] pem = AUTHORITY.issue(name).certificatePem().getBytes(StandardCharsets.US_ASCII);
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
    }

    private static MockHttpServletRequest request(String method, boolean secure, X509Certificate... shown) {
        MockHttpServletRequest request = new MockHttpServletRequest(method, "/v1/transactions");
        request.setSecure(secure);
        if (shown.length > 0) {
            request.setAttribute("jakarta.servlet.request.X509Certificate", shown);
        }
        return request;
    }

    private int status(MockHttpServletRequest request) throws ServletException, IOException {
        MockHttpServletResponse response = new MockHttpServletResponse();
        filter.doFilter(request, response, new MockFilterChain());
        return response.getStatus();
    }

    @Test
    void theCertificateIsThePrincipal() throws Exception {
        MockHttpServletRequest service = request("POST", true, certificate("bank-a"));
        assertThat(status(service)).isEqualTo(200);
        assertThat(Callers.of(service).principal()).isEqualTo("bank-a");

        MockHttpServletRequest operator = request("POST", true, certificate("ann"));
        assertThat(status(operator)).isEqualTo(200);
        assertThat(Callers.requireOperator(operator).name()).isEqualTo("ann");
    }

    @Test
    void rejectsACallerWithoutACertificate() throws Exception {
        assertThat(status(request("GET", true))).isEqualTo(401);
        assertThat(status(request("GET", false, certificate("ann")))).isEqualTo(401);
    }

    @Test
    void aViewerHasNoOtherRole() throws Exception {
        MockHttpServletRequest viewer = request("GET", true, certificate("grafana"));
        assertThat(status(viewer)).isEqualTo(200);
        assertThat(Callers.of(viewer).roles()).containsExactly(Role.VIEWER);
    }
}
