package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import dev.concordat.participant.internal.adapter.springcloud.CircuitBreakerPostProcessor;
import dev.concordat.participant.internal.adapter.springweb.NonRedirectingRequestFactory;
import dev.concordat.participant.internal.adapter.springweb.RestClientBeanPostProcessor;
import dev.concordat.participant.internal.adapter.webflux.NonRedirectingConnector;
import dev.concordat.participant.internal.adapter.webflux.WatchedWebClient;
import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.feature.snapshot.OutsideSnapshotGuard;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import dev.concordat.participant.internal.spring.threads.ExecutorPostProcessor;
import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagatingHttpClient;
import dev.concordat.participant.propagation.PropagationHosts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ConfigBuilder;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** Tests that the wrappers of clients, executors and DataSources pass on undeclared exceptions and {@code close}. */
class WrappersTest {

    /** A checked exception that none of the wrapped methods declares. Every target throws it, also when it is closed. */
    private static final class Undeclared extends Exception {}

    private static final URI ADDRESS = URI.create("http://unused.invalid/");
    private static final OutgoingCalls CALLS = new OutgoingCalls(new PropagationHosts(List.of(), List.of()));

    private static RuntimeException undeclared() {
        return Closing.<RuntimeException>rethrow(new Undeclared());
    }

    private static <T> T failing(Class<T> type) {
        return mock(type, withSettings().extraInterfaces(AutoCloseable.class).defaultAnswer(call -> {
            throw undeclared();
        }));
    }

    static class Pool extends AbstractDataSource implements AutoCloseable {

        @Override
        public Connection getConnection() {
            throw undeclared();
        }

        @Override
        public Connection getConnection(String user, String password) {
            throw undeclared();
        }

        @Override
        public void close() {
            throw undeclared();
        }
    }

    static final class FinalPool extends Pool {}

    static class Scheduler extends SimpleAsyncTaskScheduler {

        @Override
        public ScheduledFuture<?> schedule(Runnable task, Instant time) {
            throw undeclared();
        }

        @Override
        public void close() {
            super.close();
            throw undeclared();
        }
    }

    static class Breakers extends CircuitBreakerFactory<String, ConfigBuilder<String>> {

        @Override
        public CircuitBreaker create(String id) {
            throw undeclared();
        }

        @Override
        protected ConfigBuilder<String> configBuilder(String id) {
            return () -> id;
        }

        @Override
        public void configureDefault(Function<String, String> defaults) {}
    }

    private static Named<ThrowingCallable> use(String name, ThrowingCallable use) {
        return Named.of(name, use);
    }

    private static RestClient restClient() {
        RestClient client = RestClient.builder()
                .requestFactory((uri, method) -> {
                    MockClientHttpRequest request = new MockClientHttpRequest(method, uri);
                    request.setResponse(new MockClientHttpResponse(new byte[0], HttpStatus.CONFLICT));
                    return request;
                })
                .build();
        return (RestClient) new RestClientBeanPostProcessor(() -> new BranchPropagationInterceptor(CALLS))
                .postProcessAfterInitialization(client, "client");
    }

    private static DataSource excluded(DataSource pool) {
        return new OutsideSnapshotGuard("excluded", IndependentPackages.DEFAULTS).wrap(pool);
    }

    static Stream<Named<ThrowingCallable>> uses() {
        WebClient web = (WebClient) WatchedWebClient.decorate(WebClient.create(), CALLS.opener());
        PropagatingHttpClient jdk = new PropagatingHttpClient(failing(HttpClient.class), CALLS);
        var factory = new NonRedirectingRequestFactory(
                failing(ClientHttpRequestFactory.class), () -> failing(ClientHttpRequestFactory.class), true);
        var connector = new NonRedirectingConnector(
                failing(ClientHttpConnector.class), () -> failing(ClientHttpConnector.class), true);
        ExecutorService executor = GlobalTransactionContext.wrap(failing(ExecutorService.class));
        Scheduler scheduler = (Scheduler)
                new ExecutorPostProcessor(Set::of).postProcessAfterInitialization(new Scheduler(), "scheduler");
        Breakers breakers =
                (Breakers) new CircuitBreakerPostProcessor().postProcessAfterInitialization(new Breakers(), "breakers");
        Stream<Named<ThrowingCallable>> dataSources = Stream.of(
                        Named.of("participating", new EnlistingDataSource(new Pool(), mock(BranchEnlistment.class))),
                        Named.of("embedded", new RefusingDataSource(new Pool(), "embedded")),
                        Named.of("excluded", excluded(new Pool())),
                        Named.of("final excluded", excluded(new FinalPool())))
                .flatMap(pool -> Stream.of(
                        use(
                                pool.getName() + " DataSource",
                                () -> pool.getPayload().getConnection()),
                        use(pool.getName() + " DataSource close", () -> ((AutoCloseable) pool.getPayload()).close())));
        return Stream.concat(
                dataSources,
                Stream.of(
                        use(
                                "RestClient status handler",
                                () -> restClient()
                                        .get()
                                        .uri(ADDRESS)
                                        .retrieve()
                                        .onStatus(status -> true, (request, response) -> {
                                            throw undeclared();
                                        })
                                        .toBodilessEntity()),
                        use(
                                "RestClient builder",
                                () -> restClient().mutate().apply(builder -> {
                                    throw undeclared();
                                })),
                        use(
                                "WebClient",
                                () -> web.get().uri(builder -> {
                                    throw undeclared();
                                })),
                        use(
                                "JDK client",
                                () -> jdk.send(
                                        HttpRequest.newBuilder(ADDRESS).build(),
                                        HttpResponse.BodyHandlers.discarding())),
                        use("JDK client close", () -> ((AutoCloseable) (HttpClient) jdk).close()),
                        use("JDK client shutdown", jdk::shutdown),
                        use("request factory", () -> factory.createRequest(ADDRESS, HttpMethod.GET)),
                        use("request factory destroy", factory::destroy),
                        use("connector close", connector::close),
                        use("executor", () -> executor.execute(() -> {})),
                        use("executor close", () -> ((AutoCloseable) executor).close()),
                        use(
                                "scheduler",
                                () -> assertThat((Object) scheduler.schedule(() -> {}, Instant.EPOCH))
                                        .isNull()),
                        use("scheduler close", scheduler::close),
                        use("circuit breakers", () -> breakers.create("any"))));
    }

    @ParameterizedTest
    @MethodSource("uses")
    void reachesTheTargetAndPassesItsExceptionOn(ThrowingCallable use) {
        assertThatThrownBy(use).isExactlyInstanceOf(Undeclared.class);
    }

    @Test
    void springFindsThePoolBehindAnExcludedDataSource() {
        Pool pool = new Pool();

        assertThat(AopProxyUtils.getSingletonTarget(excluded(pool))).isSameAs(pool);
        assertThat(AopProxyUtils.getSingletonTarget(excluded(new FinalPool()))).isInstanceOf(FinalPool.class);
    }
}
