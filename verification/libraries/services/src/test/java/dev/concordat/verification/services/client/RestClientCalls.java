package dev.concordat.verification.services.client;

import java.net.URI;
import org.springframework.web.client.RestClient;

final class RestClientCalls implements Calls {

    private final RestClient client;

    RestClientCalls(RestClient.Builder builder) {
        client = builder.build();
    }

    @Override
    public String call(URI url) {
        return client.post().uri(url).retrieve().body(String.class);
    }
}
