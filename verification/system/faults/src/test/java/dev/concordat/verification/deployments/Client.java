package dev.concordat.verification.deployments;

import dev.concordat.participant.propagation.FeignPropagation;
import dev.concordat.participant.propagation.HttpComponentsPropagation;
import dev.concordat.participant.propagation.OkHttpPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagatingHttpClient;
import feign.Feign;
import feign.RequestLine;
import feign.Retryer;
import feign.Target;
import io.netty.resolver.DefaultAddressResolverGroup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Objects;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.apache.hc.client5.http.async.methods.SimpleHttpRequest;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClients;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.JettyClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.WebClient;

/** The supported HTTP clients, with their default pools and retries. The first five are request factories of a {@code RestClient}. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
enum Client {
    JDK,
    APACHE,
    REACTOR,
    JETTY,
    URL_CONNECTION,
    REST_TEMPLATE,
    WEB_CLIENT,
    FEIGN,
    OKHTTP,
    JDK_ALONE,
    JDK_ASYNC,
    APACHE_ALONE,
    APACHE_ASYNC;

    /** Sends a request, and throws unless it succeeds. */
    interface Sender {
        void send(String method, URI url, @Nullable String body) throws Exception;

        default void send(String method, URI url) throws Exception {
            send(method, url, null);
        }

        default void post(String url) {
            try {
                send("POST", URI.create(url));
            } catch (Exception e) {
                throw new IllegalStateException("POST " + url + " failed", e);
            }
        }
    }

    interface FeignApi {
        @RequestLine("GET")
        void get(URI url);

        @RequestLine("POST")
        void post(URI url);

        @RequestLine("POST")
        void post(URI url, String body);
    }

    /** Creates a client with connections of its own. */
    Sender create(ApplicationContext caller) {
        OutgoingCalls calls = caller.getBean(OutgoingCalls.class);
        return switch (this) {
            case JDK -> restClient(caller, new JdkClientHttpRequestFactory());
            case APACHE -> restClient(caller, new HttpComponentsClientHttpRequestFactory());
            case REACTOR -> restClient(caller, new ReactorClientHttpRequestFactory(netty()));
            case JETTY -> restClient(caller, new JettyClientHttpRequestFactory());
            case URL_CONNECTION -> restClient(caller, new SimpleClientHttpRequestFactory());
            case REST_TEMPLATE -> {
                RestTemplate template =
                        caller.getBean(RestTemplateBuilder.class).build();
                yield (method, url, body) -> template.exchange(
                        url, HttpMethod.valueOf(method), new HttpEntity<>(body, new HttpHeaders()), Void.class);
            }
            case WEB_CLIENT -> webClient(caller);
            case FEIGN -> feign(calls);
            case OKHTTP -> okHttp(calls);
            case JDK_ALONE, JDK_ASYNC -> jdk(calls, this == JDK_ASYNC);
            case APACHE_ALONE -> apache(calls);
            case APACHE_ASYNC -> apacheAsync(calls);
        };
    }

    static Sender restClient(ApplicationContext caller, ClientHttpRequestFactory factory) {
        RestClient client =
                caller.getBean(RestClient.Builder.class).requestFactory(factory).build();
        return (method, url, body) -> {
            RestClient.RequestBodySpec request =
                    client.method(HttpMethod.valueOf(method)).uri(url);
            (body == null ? request : request.body(body)).retrieve().toBodilessEntity();
        };
    }

    /** Netty's own resolver ignores the hosts file of the JVM and would query a name server. */
    private static reactor.netty.http.client.HttpClient netty() {
        return reactor.netty.http.client.HttpClient.create().resolver(DefaultAddressResolverGroup.INSTANCE);
    }

    private static Sender webClient(ApplicationContext caller) {
        WebClient client = caller.getBean(WebClient.Builder.class)
                .clientConnector(new ReactorClientHttpConnector(netty()))
                .build();
        return (method, url, body) -> client.method(HttpMethod.valueOf(method))
                .uri(url)
                .body(body == null ? BodyInserters.empty() : BodyInserters.fromValue(body))
                .retrieve()
                .toBodilessEntity()
                .block();
    }

    private static Sender feign(OutgoingCalls calls) {
        FeignApi api = Feign.builder()
                .addCapability(new FeignPropagation(calls))
                .retryer(Retryer.NEVER_RETRY)
                .target(Target.EmptyTarget.create(FeignApi.class));
        return (method, url, body) -> {
            if (method.equals("GET")) {
                api.get(url);
            } else if (body == null) {
                api.post(url);
            } else {
                api.post(url, body);
            }
        };
    }

    private static Sender okHttp(OutgoingCalls calls) {
        OkHttpClient client =
                new OkHttpPropagation(calls).addTo(new OkHttpClient.Builder()).build();
        return (method, url, body) -> {
            Request request = new Request.Builder()
                    .url(url.toString())
                    .method(
                            method,
                            method.equals("GET")
                                    ? null
                                    : RequestBody.create(Objects.requireNonNullElse(body, ""), null))
                    .build();
            try (Response response = client.newCall(request).execute()) {
                requireSuccess(response.code());
            }
        };
    }

    private static Sender jdk(OutgoingCalls calls, boolean async) {
        HttpClient client = new PropagatingHttpClient(HttpClient.newHttpClient(), calls);
        return (method, url, body) -> {
            HttpRequest request = HttpRequest.newBuilder(url)
                    .method(
                            method,
                            body == null
                                    ? HttpRequest.BodyPublishers.noBody()
                                    : HttpRequest.BodyPublishers.ofString(body))
                    .build();
            HttpResponse.BodyHandler<Void> handler = HttpResponse.BodyHandlers.discarding();
            requireSuccess(
                    (async ? client.sendAsync(request, handler).get() : client.send(request, handler)).statusCode());
        };
    }

    private static Sender apache(OutgoingCalls calls) {
        CloseableHttpClient client =
                new HttpComponentsPropagation(calls).addTo(HttpClients.custom()).build();
        return (method, url, body) -> {
            BasicClassicHttpRequest request = new BasicClassicHttpRequest(method, url);
            request.setEntity(body == null ? null : new StringEntity(body));
            requireSuccess(client.execute(request, response -> response.getCode()));
        };
    }

    private static Sender apacheAsync(OutgoingCalls calls) {
        CloseableHttpAsyncClient client = new HttpComponentsPropagation(calls)
                .addTo(HttpAsyncClients.custom())
                .build();
        client.start();
        return (method, url, body) -> {
            SimpleHttpRequest request = SimpleHttpRequest.create(method, url);
            if (body != null) {
                request.setBody(body, ContentType.TEXT_PLAIN);
            }
            requireSuccess(client.execute(request, null).get().getCode());
        };
    }

    private static void requireSuccess(int status) throws IOException {
        if (status != 200) {
            throw new IOException("status " + status);
        }
    }
}
