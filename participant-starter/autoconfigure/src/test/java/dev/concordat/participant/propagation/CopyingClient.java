package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.adapter.grpc.GrpcMapping;
import dev.concordat.participant.internal.adapter.springweb.RestClients;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import feign.AsyncFeign;
import feign.Feign;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import okhttp3.Headers;
import okhttp3.OkHttpClient;
import org.apache.hc.client5.http.async.methods.SimpleRequestBuilder;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClients;
import org.apache.hc.client5.http.impl.classic.BasicHttpClientResponseHandler;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.jspecify.annotations.Nullable;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;

/** Each client, with an application that adds headers to a request. One named "inner" adds them below the starter's adapter. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
enum CopyingClient {
    REST_CLIENT,
    REST_CLIENT_INNER,
    REST_TEMPLATE_INNER,
    WEB_CLIENT,
    WEB_CLIENT_INNER,
    FEIGN,
    ASYNC_FEIGN,
    OKHTTP,
    APACHE,
    APACHE_INNER,
    ASYNC_APACHE_INNER,
    JDK,
    ASYNC_JDK,
    GRPC_INNER,
    GRPC_STREAM_INNER;

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** Returns the values of the transaction header and the marker that arrive. */
    List<String> send(OutgoingCalls calls, ScriptedParticipant server, Map<String, String> headers) throws Exception {
        if (this == GRPC_INNER || this == GRPC_STREAM_INNER) {
            return sendGrpc(calls, headers);
        }
        sendHttp(calls, server.url("/"), headers);
        Map<String, List<String>> arrived = server.requests.get(server.requests.size() - 1);
        return OutgoingCall.REQUEST_HEADERS.stream()
                .filter(arrived::containsKey)
                .flatMap(name -> arrived.getOrDefault(name, List.of()).stream())
                .toList();
    }

    private void sendHttp(OutgoingCalls calls, String url, Map<String, String> headers) throws Exception {
        boolean inner = name().endsWith("INNER");
        Map<String, String> above = inner ? Map.of() : headers;
        Map<String, String> below = inner ? headers : Map.of();
        ClientHttpRequestInterceptor copying = (request, body, next) -> {
            below.forEach(request.getHeaders()::set);
            return next.execute(request, body);
        };
        switch (this) {
            case REST_CLIENT, REST_CLIENT_INNER -> {
                RestClient.Builder builder = RestClient.builder().requestFactory(new JdkClientHttpRequestFactory(HTTP));
                RestClients.customize(builder, new BranchPropagationInterceptor(calls));
                (inner ? builder.requestInterceptor(copying) : builder)
                        .build()
                        .get()
                        .uri(url)
                        .headers(sent -> above.forEach(sent::add))
                        .retrieve()
                        .toBodilessEntity();
            }
            case REST_TEMPLATE_INNER -> {
                RestTemplate template = new RestTemplate(new JdkClientHttpRequestFactory(HTTP));
                template.setInterceptors(List.of(new BranchPropagationInterceptor(calls), copying));
                template.getForObject(url, String.class);
            }
            case WEB_CLIENT, WEB_CLIENT_INNER ->
                WebClient.builder()
                        .clientConnector(new JdkClientHttpConnector(HTTP))
                        .apply(new BranchPropagationFilter(calls)::customize)
                        .filter((request, next) -> next.exchange(ClientRequest.from(request)
                                .headers(sent -> below.forEach(sent::add))
                                .build()))
                        .build()
                        .get()
                        .uri(url)
                        .headers(sent -> above.forEach(sent::add))
                        .retrieve()
                        .toBodilessEntity()
                        .block();
            case FEIGN ->
                Feign.builder()
                        .addCapability(new FeignPropagation(calls))
                        .requestInterceptor(template -> headers.forEach(template::header))
                        .decoder((response, type) -> 0)
                        .target(TestClient.Api.class, url)
                        .get();
            case ASYNC_FEIGN ->
                AsyncFeign.builder()
                        .addCapability(new FeignPropagation(calls))
                        .requestInterceptor(template -> headers.forEach(template::header))
                        .decoder((response, type) -> 0)
                        .target(TestClient.AsyncApi.class, url)
                        .get()
                        .get();
            case OKHTTP ->
                TestClient.get(
                        new OkHttpPropagation(calls)
                                .addTo(new OkHttpClient.Builder())
                                .addInterceptor(chain -> chain.proceed(chain.request()
                                        .newBuilder()
                                        .headers(Headers.of(headers))
                                        .build()))
                                .build(),
                        url);
            case APACHE, APACHE_INNER -> {
                try (CloseableHttpClient client = new HttpComponentsPropagation(calls)
                        .addTo(HttpClients.custom())
                        .addRequestInterceptorLast((request, body, context) -> below.forEach(request::setHeader))
                        .build()) {
                    HttpGet request = new HttpGet(url);
                    above.forEach(request::addHeader);
                    client.execute(request, new BasicHttpClientResponseHandler());
                }
            }
            case ASYNC_APACHE_INNER -> {
                try (CloseableHttpAsyncClient client = new HttpComponentsPropagation(calls)
                        .addTo(HttpAsyncClients.custom())
                        .addRequestInterceptorLast((request, body, context) -> below.forEach(request::addHeader))
                        .build()) {
                    client.start();
                    client.execute(SimpleRequestBuilder.get(url).build(), null).get();
                }
            }
            default -> {
                HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
                headers.forEach(request::header);
                HttpClient client = new PropagatingHttpClient(HTTP, calls);
                if (this == JDK) {
                    client.send(request.build(), HttpResponse.BodyHandlers.discarding());
                } else {
                    client.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding())
                            .get();
                }
            }
        }
    }

    private List<String> sendGrpc(OutgoingCalls calls, Map<String, String> headers) {
        MethodDescriptor.Marshaller<InputStream> bytes = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(InputStream value) {
                return value;
            }

            @Override
            public InputStream parse(InputStream stream) {
                return stream;
            }
        };
        MethodDescriptor<InputStream, InputStream> method = MethodDescriptor.newBuilder(bytes, bytes)
                .setFullMethodName("Hotel/Rooms")
                .setSafe(true)
                .setType(this == GRPC_INNER ? MethodType.UNARY : MethodType.SERVER_STREAMING)
                .build();
        CopyingChannel channel = new CopyingChannel(headers);
        new GrpcClientPropagation(calls)
                .interceptCall(method, CallOptions.DEFAULT, channel)
                .start(new ClientCall.Listener<>() {}, new Metadata());
        return channel.sent;
    }

    /** Adds headers as an interceptor does, and then calls the stream tracers as a transport does. */
    private static final class CopyingChannel extends Channel {
        private final Map<String, String> added;
        private final List<String> sent = new ArrayList<>();

        CopyingChannel(Map<String, String> added) {
            this.added = added;
        }

        @Override
        public String authority() {
            return "localhost:9090";
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    added.forEach((name, value) ->
                            headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
                    ClientStreamTracer.StreamInfo info =
                            ClientStreamTracer.StreamInfo.newBuilder().build();
                    for (ClientStreamTracer.Factory factory : options.getStreamTracerFactories()) {
                        factory.newClientStreamTracer(info, headers).streamCreated(Attributes.EMPTY, headers);
                    }
                    OutgoingCall.REQUEST_HEADERS.forEach(name -> sent.addAll(GrpcMapping.values(headers, name)));
                }

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }
    }
}
