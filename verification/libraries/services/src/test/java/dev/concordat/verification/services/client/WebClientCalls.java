package dev.concordat.verification.services.client;

import java.net.URI;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

final class WebClientCalls implements Calls {

    private final WebClient client;

    WebClientCalls(WebClient.Builder builder) {
        client = builder.build();
    }

    @Override
    public String call(URI url) {
        return post(url).block();
    }

    @Override
    public String chain(URI first, URI second) {
        return post(first).flatMap(response -> post(second)).block();
    }

    private Mono<String> post(URI url) {
        return client.post().uri(url).retrieve().bodyToMono(String.class);
    }
}
