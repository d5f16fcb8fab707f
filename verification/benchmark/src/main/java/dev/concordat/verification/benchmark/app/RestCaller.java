package dev.concordat.verification.benchmark.app;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.springframework.http.MediaType;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Runs transactions without the starter, through the coordinator's REST API. */
final class RestCaller {

    private final RestClient client;
    private final String transactions;

    record Begun(String transaction, String context) {}

    RestCaller(ClientHttpRequestFactory connections, String coordinator) {
        this.client = RestClient.builder().requestFactory(connections).build();
        this.transactions = coordinator + "/v1/transactions";
    }

    /** Posts to each URL in one transaction. After a failed call, the transaction ends at its timeout. */
    void post(List<URI> calls) {
        Begun begun = client.post().uri(URI.create(transactions)).retrieve().requiredBody(Begun.class);
        for (URI call : calls) {
            client.post()
                    .uri(call)
                    .header("Concordat-Transaction", begun.context())
                    .retrieve()
                    .toBodilessEntity();
        }
        client.post()
                .uri(URI.create(transactions + "/" + begun.transaction() + "/commit"))
                .contentType(MediaType.APPLICATION_JSON)
                .body(Map.of("calls", calls.size()))
                .retrieve()
                .toBodilessEntity();
    }
}
