package dev.concordat.verification.probe;

import java.net.URI;
import java.util.function.Supplier;
import okhttp3.OkHttpClient;
import org.springframework.http.HttpStatusCode;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import retrofit2.Retrofit;

/** Calls a service with gRPC or any of the supported HTTP clients, all created with Spring's builders. */
@Component
@SuppressWarnings("removal") // Applications still use RestTemplate.
class Clients {

    private final RestClient restClient;
    private final RestTemplate restTemplate;
    private final ProbeExchange exchange;
    private final WebClient webClient;
    private final ProbeFeign feign;
    private final ProbeGrpcClient grpc;
    private final ProbeRetrofit retrofit;

    Clients(
            RestClient restClient,
            RestTemplate restTemplate,
            ProbeExchange exchange,
            WebClient webClient,
            ProbeFeign feign,
            ProbeGrpcClient grpc,
            OkHttpClient okHttp) {
        this.restClient = restClient;
        this.restTemplate = restTemplate;
        this.exchange = exchange;
        this.webClient = webClient;
        this.feign = feign;
        this.grpc = grpc;
        this.retrofit = new Retrofit.Builder()
                .client(okHttp)
                .baseUrl("http://127.0.0.1")
                .build()
                .create(ProbeRetrofit.class);
    }

    /** Makes the call, and throws an exception if the response has an error status. */
    void call(Step.Call call, Supplier<URI> instances, String run, int unit) {
        URI base = FaultInjectingProxy.base(call.networkFault(), instances.get());
        URI address = URI.create(base + "/probe/" + run + "/" + unit);
        switch (call.client()) {
            case REST_CLIENT ->
                usable(restClient
                        .post()
                        .uri(address)
                        .retrieve()
                        .toBodilessEntity()
                        .getStatusCode());
            case REST_TEMPLATE ->
                usable(restTemplate.postForEntity(address, null, String.class).getStatusCode());
            case HTTP_INTERFACE -> usable(exchange.run(address).getStatusCode());
            case WEB_CLIENT ->
                webClient.post().uri(address).retrieve().toBodilessEntity().block(ProbeApplication.READ_TIMEOUT);
            case FEIGN -> feign.run(base, run, unit);
            case GRPC -> grpc.call(call.networkFault(), instances, run, unit);
            case WEB_CLIENT_CHAIN ->
                webClient
                        .get()
                        .uri(harmless(instances))
                        .retrieve()
                        .toBodilessEntity()
                        .flatMap(first ->
                                webClient.post().uri(address).retrieve().toBodilessEntity())
                        .block(ProbeApplication.READ_TIMEOUT.multipliedBy(2));
            case RETROFIT_CHAIN ->
                retrofit.get(harmless(instances))
                        .thenCompose(first -> retrofit.post(address))
                        .join();
        }
    }

    private static URI harmless(Supplier<URI> instances) {
        return URI.create(instances.get() + "/seen");
    }

    private static void usable(HttpStatusCode status) {
        if (status.isError()) {
            throw new IllegalStateException("answered " + status);
        }
    }
}
