package dev.concordat.verification.bookshop;

import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.stereotype.Service;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Calls the branch store to sell a book, with any of the common HTTP clients. */
@Service
@SuppressWarnings("removal") // Applications still use RestTemplate.
public class BranchStoreClient {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String url;
    private final RestClient restClient;
    private final RestTemplate restTemplate;
    private final WebClient webClient;
    private final BranchExchange exchange;
    private final BranchFeign feign;

    BranchStoreClient(
            @Value("${bookshop.branch}") String url,
            RestClient restClient,
            RestTemplate restTemplate,
            WebClient webClient,
            BranchExchange exchange,
            BranchFeign feign) {
        this.url = url;
        this.restClient = restClient;
        this.restTemplate = restTemplate;
        this.webClient = webClient;
        this.exchange = exchange;
        this.feign = feign;
    }

    /** The HTTP client to use. */
    public enum ClientKind {
        REST_CLIENT,
        REST_TEMPLATE,
        WEB_CLIENT,
        HTTP_INTERFACE,
        FEIGN
    }

    public void sell(String book, ClientKind client) {
        String address = url + "/sales/" + book;
        switch (client) {
            case REST_CLIENT -> restClient.post().uri(address).retrieve().toBodilessEntity();
            case REST_TEMPLATE -> restTemplate.postForEntity(address, null, String.class);
            case WEB_CLIENT ->
                webClient.post().uri(address).retrieve().toBodilessEntity().block(TIMEOUT);
            case HTTP_INTERFACE -> exchange.sell(book);
            case FEIGN -> feign.sell(book);
        }
    }

    /** Calls an endpoint that writes and then returns 500 on the first request for this book. */
    @Retryable(maxRetries = 2, delay = 1)
    public void sellAtSecondAttempt(String book) {
        restClient
                .post()
                .uri(url + "/sales/" + book + "/second-attempt")
                .retrieve()
                .toBodilessEntity();
    }

    /** Calls an endpoint that writes and then returns 409. */
    public void sellAndFail(String book) {
        feign.sellAndFail(book);
    }

    /** Calls an endpoint that writes and then redirects. */
    public void sellAndRedirect(String book) {
        restClient.post().uri(url + "/sales/" + book + "/see-other").retrieve().toBodilessEntity();
    }

    /** Calls an endpoint that writes on a thread other than the request thread. */
    public void sellAsync(String book) {
        restClient.post().uri(url + "/sales/" + book + "/later").retrieve().toBodilessEntity();
    }
}
