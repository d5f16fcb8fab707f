package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.adapter.springweb.RestClientBeanPostProcessor;
import dev.concordat.participant.internal.adapter.springweb.RestClients;
import dev.concordat.participant.internal.adapter.webflux.WebClientBeanPostProcessor;
import feign.Feign;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.ResponseBody;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.impl.DefaultHttpRequestRetryStrategy;
import org.apache.hc.client5.http.impl.classic.BasicHttpClientResponseHandler;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.util.TimeValue;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.support.WebClientAdapter;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.invoker.HttpExchangeAdapter;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;
import reactor.core.publisher.Mono;
import retrofit2.Call;
import retrofit2.Converter;
import retrofit2.Invocation;
import retrofit2.Retrofit;
import retrofit2.http.GET;
import retrofit2.http.Url;

/** Checks calls whose successful response is rejected or repeated by code that runs above the starter's interceptors. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
class OuterFailuresTest {

    private static final String REJECTED = "rejected by the application";

    @AutoClose
    private final ScriptedParticipant server = new ScriptedParticipant();

    @AutoClose
    private final BoundTransaction transaction = new BoundTransaction();

    private final String ok = server.url("/ok");

    interface Rooms {
        @GetExchange("/ok")
        Integer get();
    }

    interface RetrofitRooms {
        @GET
        Call<Integer> get(@Url String path);

        @GET
        CompletableFuture<Integer> getAsync(@Url String path);
    }

    @Test
    void aRestClientsStatusHandlerAborts() {
        RestClient client =
                instrument(RestClient.builder().defaultStatusHandler(status -> true, (request, response) -> {
                    throw rejection();
                }));

        assertAborts(() -> rooms(RestClientAdapter.create(client)).get());
    }

    @Test
    @SuppressWarnings("NullAway") // Returns null on purpose.
    void aRestClientsCheckOfARequiredValueAborts() {
        RestClient client = restClientBean().build();

        assertThatThrownBy(() -> client.get().uri(ok).exchangeForRequiredValue((request, response) -> null))
                .isInstanceOf(IllegalStateException.class);

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUndecodableBodyAbortsWithAnyObservationRegistry(boolean off) {
        RestClient client = restClientBean()
                .build()
                .mutate()
                .observationRegistry(off ? ObservationRegistry.NOOP : ObservationRegistry.create())
                .build();

        assertThatThrownBy(() ->
                        client.get().uri(server.url("/garbled")).retrieve().body(Integer.class))
                .isInstanceOf(RestClientException.class);

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void eachExecutionOfARestClientsRequestIsACall() {
        RestClient.RequestHeadersSpec<?> request =
                restClientBean().build().get().uri(ok);

        request.retrieve().toBodilessEntity();
        request.retrieve().toBodilessEntity();
        assertThatThrownBy(() -> request.headers(headers -> {
                    throw rejection();
                }))
                .hasMessage(REJECTED);

        assertThat(transaction.committed()).containsExactly("1", "2");
    }

    @Test
    void anInterceptorThatReplacesASuccessWithAnErrorStatusAborts() {
        RestClient client = restClientBean()
                .build()
                .mutate()
                .requestInterceptors(chain -> chain.add(0, (request, body, execution) -> {
                    execution.execute(request, body).close();
                    return new MockClientHttpResponse(new byte[0], 500);
                }))
                .build();

        HttpStatusCode status = client.get().uri(ok).exchange((request, response) -> response.getStatusCode());

        assertThat(status).isEqualTo(HttpStatusCode.valueOf(500));
        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void aRestTemplatesErrorHandlerAborts() {
        RestTemplate template = new RestTemplate(new JdkClientHttpRequestFactory());
        template.setErrorHandler(response -> {
            throw rejection();
        });
        RestClients.instrument(template, new BranchPropagationInterceptor(transaction.calls));

        assertAborts(() -> template.getForObject(ok, Integer.class));
    }

    @Test
    void aFeignResponseInterceptorAborts() {
        TestClient.Api client = Feign.builder()
                .addCapability(new FeignPropagation(transaction.calls))
                .responseInterceptor((context, chain) -> {
                    throw rejection();
                })
                .target(TestClient.Api.class, ok);

        assertAborts(client::get);
    }

    @Test
    void aWebClientsStatusHandlerAborts() {
        WebClient client = bean(webClient().build(), WebClient.class);

        assertAborts(() -> client.get()
                .uri(ok)
                .retrieve()
                .onStatus(HttpStatusCode::is2xxSuccessful, response -> Mono.just(rejection()))
                .toBodilessEntity()
                .block());
    }

    @Test
    void aWebClientsExchangeFunctionAborts() {
        WebClient client = bean(webClient(), WebClient.Builder.class).clone().build();

        assertAborts(() -> client.get()
                .uri(ok)
                .exchangeToFlux(response -> Mono.error(rejection()).flux())
                .blockLast());
    }

    @Test
    void aStatusHandlerOfADerivedWebClientAborts() {
        WebClient client = bean(webClient().build(), WebClient.class)
                .mutate()
                .defaultStatusHandler(status -> true, response -> Mono.just(rejection()))
                .build();

        assertAborts(() -> rooms(WebClientAdapter.create(client)).get());
    }

    @Test
    void eachSubscriptionToAWebClientsResponseIsACall() {
        Mono<Integer> call = bean(webClient().build(), WebClient.class)
                .get()
                .uri(ok)
                .retrieve()
                .bodyToMono(Integer.class);

        call.block();
        call.block();

        assertThat(transaction.committed()).containsExactly("1", "2");
    }

    @Test
    void theFirstInterceptorOfADerivedOkHttpClientAborts() {
        OkHttpClient client = withFirst(chain -> {
            chain.proceed(chain.request()).close();
            throw rejection();
        });

        assertAborts(() -> TestClient.get(client, ok));
    }

    @Test
    void rejectsAnOkHttpClientWhoseOrderCannotBeRestored() {

        OkHttpClient client = withFirst(chain -> chain.proceed(chain.request()))
                .newBuilder()
                .eventListener(EventListener.NONE)
                .build();

        assertThatThrownBy(() -> TestClient.get(client, ok)).hasMessageContaining("addTo(builder) last");
        assertThat(server.requests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetrofitConverterAborts(boolean async) {
        RetrofitRooms rooms = retrofit();

        assertThatThrownBy(() -> assertThat(
                                async
                                        ? rooms.getAsync("/garbled").get()
                                        : rooms.get("/garbled").execute().body())
                        .isNull())
                .hasMessageContaining("{{");
        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    @SuppressWarnings("deprecation") // Creates the tag of older versions.
    void rejectsAWriteThroughAnOlderRetrofit() throws NoSuchMethodException {

        Invocation withoutInstance = Invocation.of(RetrofitRooms.class.getMethod("get", String.class), List.of());
        Request request = new Request.Builder()
                .url(ok.toString())
                .tag(Invocation.class, withoutInstance)
                .build();

        assertThatThrownBy(() -> okHttp().newCall(request).execute()).hasMessageContaining("Use Retrofit 3");
        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void aConvertedRetrofitCallCommits() throws IOException {
        assertThat(retrofit().get("/ok").execute().body()).isEqualTo(1);
        assertThat(transaction.committed()).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(bytes = {1, 2})
    void anOkHttpInterceptorMustNotSendAWriteTwice(byte secondBody) throws IOException {
        OkHttpClient client = withFirst(chain -> {
            Request.Builder request = chain.request().newBuilder();
            chain.proceed(request.post(RequestBody.create(new byte[] {1})).build())
                    .close();
            return chain.proceed(
                    request.post(RequestBody.create(new byte[] {secondBody})).build());
        });

        TestClient.get(client, ok);

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @ParameterizedTest
    @ValueSource(bytes = {1, 2})
    void aRestClientsInterceptorMustNotSendAWriteTwice(byte secondBody) {
        RestClient client = instrument(RestClient.builder().requestInterceptor((request, body, execution) -> {
            execution.execute(request, new byte[] {1}).close();
            return execution.execute(request, new byte[] {secondBody});
        }));

        client.post().uri(ok).body(new byte[] {1}).retrieve().toBodilessEntity();

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void recognizesARepeatWithAnotherQueryAndBody() throws IOException {
        OkHttpClient client = withFirst(chain -> {
            Request.Builder request = chain.request().newBuilder();
            chain.proceed(request.post(RequestBody.create(new byte[] {1})).build())
                    .close();
            return chain.proceed(request.url(ok + "?nonce=2")
                    .post(RequestBody.create(new byte[] {2}))
                    .build());
        });
        TestClient.get(client, ok);

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void aWebClientsFilterMustNotSendTheSameWriteTwice() {
        WebClient client = bean(webClient(), WebClient.Builder.class)
                .filters(filters -> filters.add(
                        0,
                        (request, next) -> next.exchange(request)
                                .flatMap(ClientResponse::releaseBody)
                                .then(next.exchange(request))))
                .build();

        client.get().uri(ok).retrieve().toBodilessEntity().block();

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void anApacheRetryStrategyMustNotSendTheSameWriteTwice() throws IOException {
        DefaultHttpRequestRetryStrategy always = new DefaultHttpRequestRetryStrategy(1, TimeValue.ofMilliseconds(1)) {
            @Override
            public boolean retryRequest(HttpResponse response, int count, HttpContext context) {
                return count == 1;
            }
        };
        try (CloseableHttpClient client = new HttpComponentsPropagation(transaction.calls)
                .addTo(HttpClients.custom().setRetryStrategy(always))
                .build()) {
            client.execute(new HttpGet(ok), new BasicHttpClientResponseHandler());
        }

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    private void assertAborts(ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining(REJECTED);
        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    private static IllegalStateException rejection() {
        return new IllegalStateException(REJECTED);
    }

    private RestClient instrument(RestClient.Builder builder) {
        return RestClients.instrument(
                builder.baseUrl(server.url(""))
                        .requestFactory(new JdkClientHttpRequestFactory())
                        .build(),
                new BranchPropagationInterceptor(transaction.calls));
    }

    private RestClient.Builder restClientBean() {
        return (RestClient.Builder)
                new RestClientBeanPostProcessor(() -> new BranchPropagationInterceptor(transaction.calls))
                        .postProcessAfterInitialization(
                                RestClient.builder().requestFactory(new JdkClientHttpRequestFactory()), "builder");
    }

    private WebClient.Builder webClient() {
        return WebClient.builder().baseUrl(server.url("")).clientConnector(new JdkClientHttpConnector());
    }

    private <T> T bean(T bean, Class<T> type) {
        return type.cast(new WebClientBeanPostProcessor(() -> new BranchPropagationFilter(transaction.calls))
                .postProcessAfterInitialization(bean, "client"));
    }

    private static Rooms rooms(HttpExchangeAdapter adapter) {
        return HttpServiceProxyFactory.builderFor(adapter).build().createClient(Rooms.class);
    }

    private OkHttpClient okHttp() {
        return new OkHttpPropagation(transaction.calls)
                .addTo(new OkHttpClient.Builder())
                .build();
    }

    private OkHttpClient withFirst(Interceptor interceptor) {
        OkHttpClient.Builder derived = okHttp().newBuilder();
        derived.interceptors().add(0, interceptor);
        return derived.build();
    }

    private RetrofitRooms retrofit() {
        return new Retrofit.Builder()
                .client(okHttp())
                .baseUrl(server.url("/"))
                .addConverterFactory(new Converter.Factory() {
                    @Override
                    public Converter<ResponseBody, Integer> responseBodyConverter(
                            Type type, Annotation[] annotations, Retrofit retrofit) {
                        return body -> Integer.valueOf(body.string());
                    }
                })
                .build()
                .create(RetrofitRooms.class);
    }
}
