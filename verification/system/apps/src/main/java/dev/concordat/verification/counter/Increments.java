package dev.concordat.verification.counter;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.verification.site.SecurityConfiguration;
import java.net.URI;
import java.util.List;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Runs global transactions that increment the counters of the given services and then the local one. */
@RestController
public class Increments {

    private final Counter counter;
    private final RestClient http;

    Increments(Counter counter, RestClient.Builder builder) {
        this.counter = counter;
        this.http = builder.defaultHeaders(headers -> headers.setAll(SecurityConfiguration.CREDENTIALS))
                .build();
    }

    @PostMapping("/commit")
    @GlobalTransactional
    public void commit(@RequestBody List<URI> services) {
        incrementAll(services);
    }

    @PostMapping("/roll-back")
    @GlobalTransactional
    public void rollBack(@RequestBody List<URI> services) {
        incrementAll(services);
        throw new IllegalStateException("planned failure");
    }

    @PostMapping("/conversation")
    @GlobalTransactional(prepare = Prepare.ON_REQUEST)
    public void conversation(@RequestBody List<URI> services) {
        incrementAll(services);
    }

    /** Calls the first service, which calls the others. */
    @PostMapping("/chain")
    @GlobalTransactional
    public void chain(@RequestBody List<URI> services) {
        http.post()
                .uri(services.getFirst() + "/commit")
                .body(services.subList(1, services.size()))
                .retrieve()
                .toBodilessEntity();
        counter.increment();
    }

    /** Like {@link #chain}, in a conversation and without a write of its own. */
    @PostMapping("/conversation-chain")
    @GlobalTransactional(prepare = Prepare.ON_REQUEST)
    public void conversationChain(@RequestBody List<URI> services) {
        http.post()
                .uri(services.getFirst() + "/commit")
                .body(services.subList(1, services.size()))
                .retrieve()
                .toBodilessEntity();
    }

    private void incrementAll(List<URI> services) {
        services.forEach(
                service -> http.post().uri(service + "/increment").retrieve().toBodilessEntity());
        counter.increment();
    }
}
