package dev.concordat.verification.width.app;

import feign.Capability;
import feign.Feign;
import feign.Headers;
import feign.RequestLine;
import feign.Retryer;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.apache.hc.client5.http.impl.classic.BasicHttpClientResponseHandler;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.core5.http.io.support.ClassicRequestBuilder;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.util.Assert;
import org.springframework.util.function.ThrowingFunction;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Calls the {@link Callee} through each library. Every client is a bean, or comes from one. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
final class Clients {

    static final String USUAL = "RestClient";

    private final Map<String, ThrowingFunction<String, String>> byName = new LinkedHashMap<>();

    interface FeignApi {
        @RequestLine("POST")
        @Headers("Content-Type: text/plain")
        String post(String request);
    }

    Clients(ApplicationContext beans, @Value("${callee.http}") URI url, @Value("${callee.dubbo}") int dubboPort) {
        RestClient rest = beans.getBean(RestClient.Builder.class).build();
        byName.put(USUAL, text -> rest.post().uri(url).body(text).retrieve().body(String.class));

        RestTemplate template = beans.getBean(RestTemplateBuilder.class).build();
        byName.put("RestTemplate", text -> template.postForObject(url, text, String.class));

        WebClient web = beans.getBean(WebClient.Builder.class).build();
        byName.put("WebClient", text -> web.post()
                .uri(url)
                .bodyValue(text)
                .retrieve()
                .bodyToMono(String.class)
                .block());

        // Spring Cloud OpenFeign builds its clients like this.
        Feign.Builder feign = Feign.builder().retryer(Retryer.NEVER_RETRY);
        beans.getBeanProvider(Capability.class).forEach(feign::addCapability);
        byName.put("Feign", feign.target(FeignApi.class, url.toString())::post);

        OkHttpClient okHttp = beans.getBean(OkHttpClient.class);
        byName.put("OkHttp", text -> post(okHttp, url, text));

        HttpClient jdk = beans.getBean(HttpClient.class);
        byName.put("JDK HttpClient", text -> post(jdk, url, text));

        CloseableHttpClient apache = beans.getBean(CloseableHttpClient.class);
        byName.put(
                "Apache HttpClient",
                text -> apache.execute(
                        ClassicRequestBuilder.post(url).setEntity(text).build(), new BasicHttpClientResponseHandler()));

        ManagedChannel channel = beans.getBean(ManagedChannel.class);
        byName.put("gRPC", text -> ClientCalls.blockingUnaryCall(channel, Callee.METHOD, CallOptions.DEFAULT, text));

        byName.put("Dubbo", beans.getBean(Dubbo.class).refer(dubboPort)::handle);
    }

    Iterable<String> names() {
        return byName.keySet();
    }

    /** Sends the request, and checks the response. */
    void call(String client, String request) {
        Assert.state(request.equals(byName.get(client).apply(request)), "The callee returned another response");
    }

    private static String post(OkHttpClient client, URI url, String text) throws Exception {
        RequestBody body = RequestBody.create(text, MediaType.get("text/plain"));
        try (Response response = client.newCall(
                        new Request.Builder().url(url.toString()).post(body).build())
                .execute()) {
            return response.body().string();
        }
    }

    private static String post(HttpClient client, URI url, String text) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(url)
                .POST(HttpRequest.BodyPublishers.ofString(text))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    @Bean
    static OkHttpClient okHttpClient() {
        return new OkHttpClient();
    }

    @Bean
    static HttpClient jdkClient() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    @Bean
    static CloseableHttpClient apacheClient() {
        return HttpClients.createDefault();
    }

    @Bean
    static ManagedChannel channel(@Value("${callee.grpc}") int port) {
        return ManagedChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .build();
    }
}
