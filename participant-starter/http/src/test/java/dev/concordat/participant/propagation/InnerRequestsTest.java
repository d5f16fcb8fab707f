package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.adapter.webflux.WebClientBeanPostProcessor;
import dev.concordat.protocol.TransactionHeader;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.support.HttpRequestWrapper;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.ExchangeFunctions;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Checks interceptors that the application adds after the starter's, and that send several requests for one call. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
class InnerRequestsTest {

    enum Client {
        REST_CLIENT,
        REST_TEMPLATE,
        REST_CLIENT_WITH_THE_INTERCEPTOR_TWICE,
        WEB_CLIENT,
        WEB_CLIENT_WITH_THE_FILTER_TWICE,
        WEB_CLIENT_THAT_IS_NOT_CUSTOMIZED,
        WEB_CLIENT_BEAN_WITH_A_NEW_FIRST_FILTER
    }

    @AutoClose
    private final ScriptedParticipant server = new ScriptedParticipant();

    @AutoClose
    private final BoundTransaction transaction = new BoundTransaction();

    private OutgoingCalls calls = transaction.calls;
    private String called = server.url("/ok");

    @ParameterizedTest
    @EnumSource
    void eachRequestHasItsOwnBranch(Client client) {
        call(client, server.url("/ok"), server.url("/status"), server.url("/result"));

        assertThat(transaction.committed()).containsExactly("1", "2", "3");
    }

    @ParameterizedTest
    @EnumSource
    void aRetryAfterAnErrorHasItsOwnBranch(Client client) {
        call(client, server.url("/error"), server.url("/ok"));

        assertThat(transaction.committed()).containsExactly("2");
    }

    @ParameterizedTest
    @EnumSource
    void aRepeatedWriteAborts(Client client) {
        call(client, server.url("/ok"), server.url("/ok"));

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @ParameterizedTest
    @EnumSource
    void aWriteBeforeTheRealRequestIsNoRepeat(Client client) {
        call(client, server.url("/audit"), server.url("/ok"));

        assertThat(transaction.committed()).containsExactly("1", "2");
    }

    @ParameterizedTest
    @EnumSource
    void aRetryKeepsTheBranchIfNoParticipantHasResponded(Client client) {
        server.dropNext.set(true);

        call(client, server.url("/ok"), server.url("/ok"));

        assertThat(transaction.committed()).containsExactly("1");
    }

    @ParameterizedTest
    @EnumSource
    void anotherRequestAfterALostResponseAborts(Client client) {
        server.dropNext.set(true);

        call(client, server.url("/ok"), server.url("/status"));

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @ParameterizedTest
    @EnumSource
    void anotherRequestAfterAProxysErrorAborts(Client client) {
        call(client, server.url("/plain/error"), server.url("/status"));

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @ParameterizedTest
    @EnumSource
    void aWriteThatIsRepeatedAtAnotherInstanceAborts(Client client) {
        try (ScriptedParticipant other = new ScriptedParticipant()) {
            call(client, server.url("/ok"), other.url("/ok"));
        }

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void aHedgedReadSharesItsBranch() {
        AtomicInteger sent = new AtomicInteger();
        ExchangeFunction network = ExchangeFunctions.create(new JdkClientHttpConnector());
        WebClient client = webClient()
                .exchangeFunction(request -> sent.incrementAndGet() == 1 ? Mono.never() : network.exchange(request))
                .filter((request, next) -> Mono.firstWithValue(next.exchange(request), next.exchange(request)))
                .build();

        client.get().uri(called).retrieve().toBodilessEntity().block();

        assertThat(transaction.committed()).containsExactly("1");
    }

    @Test
    void aFiltersRequestOutsideReactorsContextHasItsOwnBranch() {
        post(webClient()
                .filter((request, next) -> Mono.fromFuture(next.exchange(to(server.url("/audit"), request))
                                .flatMap(ClientResponse::releaseBody)
                                .toFuture())
                        .then(next.exchange(request))));

        assertThat(transaction.committed()).containsExactly("1", "2");
    }

    @Test
    void rejectsASecondRequestOfALowerClient() {

        String header =
                calls.opener().open(URI.create(called), null).orElseThrow().header();

        assertThat(calls.opener().open(transaction.scope, "POST", URI.create(called), header))
                .isEmpty();
        assertThat(calls.opener().open(transaction.scope, "POST", URI.create(called), header))
                .isEmpty();
        assertThatThrownBy(
                        () -> calls.opener().open(transaction.scope, "GET", URI.create(server.url("/status")), header))
                .hasMessageContaining("has the branch of an earlier request");
        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @ParameterizedTest
    @EnumSource
    void anEarlierSuccessWithoutAVoteAborts(Client client) {
        call(client, server.url("/plain"), server.url("/ok"));

        assertThat(transaction.abortCause()).isEqualTo("no-participant");
    }

    @ParameterizedTest
    @EnumSource
    void theInstancesOfAListedServiceParticipate(Client client) {
        calls = new OutgoingCalls(new PropagationHosts(List.of("hotel"), List.of()));
        called = "http://hotel/ok";

        call(client, server.url("/ok"), server.url("/status"));

        assertThat(transaction.committed()).containsExactly("1", "2");
    }

    @ParameterizedTest
    @EnumSource
    void aLaterRequestToAnExcludedHostCarriesNothing(Client client) {
        calls = new OutgoingCalls(new PropagationHosts(List.of("localhost"), List.of(server.url("/token"))));

        call(client, server.url("/ok"), server.url("/token"));

        assertThat(server.requests.get(1).getFirst(TransactionHeader.NAME)).isNull();
        assertThat(server.requests.get(0).getFirst(TransactionHeader.NAME)).isNotNull();
        assertThat(transaction.committed()).containsExactly("1");
    }

    @Test
    void concurrentRequestsOfAFilterHaveTheirOwnBranches() {
        post(webClient()
                .filter((request, next) -> Mono.zip(
                        next.exchange(to(server.url("/audit"), request))
                                .flatMap(response -> response.releaseBody().thenReturn(true)),
                        next.exchange(request),
                        (ignored, response) -> response)));

        assertThat(transaction.committed()).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void aFiltersCallThroughAnotherClientIsItsOwnCall() {
        WebClient other = webClient().build();

        post(webClient()
                .filter((request, next) -> other.post()
                        .uri(server.url("/audit"))
                        .retrieve()
                        .toBodilessEntity()
                        .then(next.exchange(request))));

        assertThat(transaction.committed()).containsExactlyInAnyOrder("1", "2");
    }

    /** Makes one call, for which an interceptor sends a request to each target, and returns the last response. */
    private void call(Client client, String... targets) {
        List<String> earlier = List.of(targets).subList(0, targets.length - 1);
        String last = targets[targets.length - 1];
        ClientHttpRequestInterceptor interceptor = (request, body, execution) -> {
            for (String target : earlier) {
                try {
                    execution.execute(to(target, request), body).close();
                } catch (IOException dropped) {
                    assertThat(server.requests).hasSize(1);
                }
            }
            return execution.execute(to(last, request), body);
        };
        ExchangeFilterFunction filter = (request, next) -> Flux.fromIterable(earlier)
                .concatMap(target -> next.exchange(to(target, request))
                        .flatMap(ClientResponse::releaseBody)
                        .onErrorComplete())
                .then(next.exchange(to(last, request)));
        BranchPropagationInterceptor propagation = new BranchPropagationInterceptor(calls);
        List<ClientHttpRequestInterceptor> chain = new ArrayList<>(List.of(
                (request, body, execution) -> execution.execute(new HttpRequestWrapper(request), body),
                propagation,
                interceptor));
        if (client == Client.REST_CLIENT_WITH_THE_INTERCEPTOR_TWICE) {
            chain.add(propagation);
        }
        switch (client) {
            case REST_CLIENT, REST_CLIENT_WITH_THE_INTERCEPTOR_TWICE ->
                RestClient.builder()
                        .requestFactory(new JdkClientHttpRequestFactory())
                        .requestInterceptors(list -> list.addAll(chain))
                        .build()
                        .post()
                        .uri(called)
                        .retrieve()
                        .toBodilessEntity();
            case REST_TEMPLATE -> {
                RestTemplate template = new RestTemplate(new JdkClientHttpRequestFactory());
                template.setInterceptors(chain);
                template.postForEntity(called, null, String.class);
            }
            case WEB_CLIENT -> post(webClient().filter(filter));
            case WEB_CLIENT_WITH_THE_FILTER_TWICE ->
                post(webClient().filter(filter).filter(new BranchPropagationFilter(calls)));
            case WEB_CLIENT_THAT_IS_NOT_CUSTOMIZED ->
                post(WebClient.builder()
                        .clientConnector(new JdkClientHttpConnector())
                        .filter(new BranchPropagationFilter(calls))
                        .filter(filter));
            case WEB_CLIENT_BEAN_WITH_A_NEW_FIRST_FILTER ->
                post(((WebClient.Builder) new WebClientBeanPostProcessor(() -> new BranchPropagationFilter(calls))
                                .postProcessAfterInitialization(webClient(), "builder"))
                        .filters(filters -> filters.add(0, (request, next) -> next.exchange(request)))
                        .filter(filter));
        }
    }

    private WebClient.Builder webClient() {
        return WebClient.builder()
                .clientConnector(new JdkClientHttpConnector())
                .apply(new BranchPropagationFilter(calls)::customize);
    }

    private void post(WebClient.Builder client) {
        client.build().post().uri(called).retrieve().toBodilessEntity().block();
    }

    private static ClientRequest to(String target, ClientRequest request) {
        return ClientRequest.from(request).url(URI.create(target)).build();
    }

    private static HttpRequest to(String target, HttpRequest request) {
        return new HttpRequestWrapper(request) {
            @Override
            public URI getURI() {
                return URI.create(target);
            }
        };
    }
}
