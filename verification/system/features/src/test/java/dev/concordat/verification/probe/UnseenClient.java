package dev.concordat.verification.probe;

import java.net.http.HttpClient;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Creates clients that the starter cannot detect, so that a test can act as an operator from within a transaction. */
public final class UnseenClient {

    private static final HttpClient DIRECT = HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .version(HttpClient.Version.HTTP_1_1)
            .build();

    private UnseenClient() {}

    public static RestClient.Builder builder() {
        return RestClient.builder().requestFactory(new JdkClientHttpRequestFactory(DIRECT));
    }
}
