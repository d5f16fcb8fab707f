package dev.concordat.participant.internal.adapter.springweb;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpClient;
import java.util.List;
import org.apache.hc.client5.http.impl.LaxRedirectStrategy;
import org.junit.jupiter.api.Test;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;

/** Builds clients as the starter does, with redirects disabled, and with a customizer that may enable them again. */
class ClientRedirectsTest {

    private static final HttpClientSettings SETTINGS =
            HttpClientSettings.defaults().withRedirects(HttpRedirects.DONT_FOLLOW);

    @Test
    void aCustomizerThatEnablesRedirectsIsDetected() {
        assertThat(List.<ClientHttpRequestFactoryBuilder<?>>of(
                        ClientHttpRequestFactoryBuilder.jdk()
                                .withHttpClientCustomizer(client -> client.followRedirects(HttpClient.Redirect.NORMAL)),
                        ClientHttpRequestFactoryBuilder.reactor()
                                .withHttpClientCustomizer(client -> client.followRedirect(true)),
                        ClientHttpRequestFactoryBuilder.httpComponents()
                                .withHttpClientCustomizer(
                                        client -> client.setRedirectStrategy(new LaxRedirectStrategy()))))
                .noneMatch(ClientRedirectsTest::canDisableRedirects);
    }

    @Test
    void otherClientsReportTheirRedirects() {
        assertThat(List.<ClientHttpRequestFactoryBuilder<?>>of(
                        ClientHttpRequestFactoryBuilder.jdk(),
                        ClientHttpRequestFactoryBuilder.reactor(),
                        ClientHttpRequestFactoryBuilder.httpComponents()))
                .allMatch(ClientRedirectsTest::canDisableRedirects);
    }

    private static boolean canDisableRedirects(ClientHttpRequestFactoryBuilder<?> builder) {
        return new NonRedirectingRequestFactory(builder.build(), () -> builder.build(SETTINGS), true)
                .canDisableRedirects();
    }
}
