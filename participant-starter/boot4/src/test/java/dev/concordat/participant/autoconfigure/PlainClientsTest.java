package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.propagation.FeignPropagation;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import feign.Feign;
import feign.RequestLine;
import jakarta.servlet.Filter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.core.OrderComparator;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.servlet.DispatcherServlet;

/** Tests the detection of HTTP clients that are not beans, through the JVM's default proxy selector. */
@Isolated
@SuppressWarnings("removal") // Applications still use RestTemplate.
class PlainClientsTest {

    private static final String[] PROPERTIES = {
        "spring.application.name=travel",
        "concordat.propagation.accept-unsigned=true",
        "concordat.coordinator.urls=" + ClosedPort.URL
    };

    private final ProxySelector original = ProxySelector.getDefault();
    private final RecordingSelector own = new RecordingSelector();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/rooms");

    /** Whether each request carried the transaction. */
    private final List<Boolean> received = new CopyOnWriteArrayList<>();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withPropertyValues(PROPERTIES)
            .withConfiguration(AutoConfigurations.of(
                    ConcordatAutoConfiguration.class,
                    ConcordatClientsAutoConfiguration.class,
                    ClientBuildersAutoConfiguration.class))
            .withBean(Service.class, () -> new Service(url));

    PlainClientsTest() throws IOException {
        server.createContext("/", exchange -> {
            received.add(exchange.getRequestHeaders().containsKey(TransactionHeader.NAME));
            exchange.getResponseHeaders().set(BranchesHeader.NAME, "");
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        ProxySelector.setDefault(own);
    }

    @AfterEach
    void stop() {
        ProxySelector.setDefault(original);
        server.stop(0);
    }

    @Test
    void clientsInFieldsAreRejectedOnlyInATransaction() {
        runner.run(beans -> {
            for (ThrowingCallable call : beans.getBean(Service.class).calls) {
                call.call();
                assertRejected(beans, call);
            }
        });

        assertThat(received).hasSize(4).containsOnly(false);
    }

    @Test
    void excludedHostIsCalled() {
        runner.withPropertyValues("concordat.propagation.excluded-hosts=" + url).run(beans -> {
            for (ThrowingCallable call : beans.getBean(Service.class).calls) {
                assertThat(aborts(beans, call)).isFalse();
            }
        });

        assertThat(received).hasSize(4).containsOnly(false);
    }

    @Test
    void callOutsideTheTransactionIsSent() {
        Runnable call = () -> new RestTemplate().postForLocation(url, null);

        runner.run(beans -> assertThat(aborts(
                        beans, () -> GlobalTransactionContext.outside(call).run()))
                .isFalse());

        assertThat(received).containsExactly(false);
    }

    @Test
    void beansOnTheDefaultSelectorParticipate() {
        runner.withBean(RestTemplate.class, () -> new RestTemplate())
                .withBean(HttpClient.class, HttpClient::newHttpClient)
                .withBean(CloseableHttpClient.class, HttpClients::createSystem)
                .withBean(
                        WebClient.class,
                        () -> WebClient.builder()
                                .clientConnector(new JdkClientHttpConnector())
                                .build())
                .run(beans -> assertThat(aborts(beans, () -> {
                            beans.getBean(RestTemplate.class).postForLocation(url, null);
                            beans.getBean(HttpClient.class)
                                    .send(HttpRequest.newBuilder(url).build(), BodyHandlers.discarding());
                            beans.getBean(CloseableHttpClient.class).execute(new HttpPost(url), response -> "");
                            beans.getBean(WebClient.class)
                                    .post()
                                    .uri(url)
                                    .retrieve()
                                    .toBodilessEntity()
                                    .block(Duration.ofMinutes(1));
                        }))
                        .isFalse());

        assertThat(received).hasSize(4).containsOnly(true);
    }

    @Test
    void interceptorsAboveTheStartersFetchTokens() {
        ClientHttpRequestInterceptor token = (request, body, next) -> {
            post();
            return next.execute(request, body);
        };
        RestTemplate template = new RestTemplate();
        template.getInterceptors().add(token);

        runner.withBean(RestTemplate.class, () -> template)
                .withBean(
                        RestClient.class,
                        () -> RestClient.builder().requestInterceptor(token).build())
                .withBean(
                        WebClient.class,
                        () -> WebClient.builder()
                                .clientConnector(new JdkClientHttpConnector())
                                .filter((request, next) -> {
                                    post();
                                    return next.exchange(request);
                                })
                                .build())
                .run(beans -> {
                    Rooms feign = Feign.builder()
                            .requestInterceptor(request -> post())
                            .addCapability(beans.getBean(FeignPropagation.class))
                            .target(Rooms.class, url.toString());
                    List<ThrowingCallable> calls = List.of(
                            () -> beans.getBean(RestTemplate.class).postForLocation(url, null),
                            () -> beans.getBean(RestClient.class)
                                    .post()
                                    .uri(url)
                                    .retrieve()
                                    .toBodilessEntity(),
                            () -> beans.getBean(WebClient.class)
                                    .post()
                                    .uri(url)
                                    .retrieve()
                                    .toBodilessEntity()
                                    .block(Duration.ofMinutes(1)),
                            feign::book);
                    for (ThrowingCallable call : calls) {
                        received.clear();
                        assertThat(aborts(beans, call)).isFalse();
                        assertThat(received).containsExactly(false, true);
                        assertRejected(beans, this::post);
                    }
                });
    }

    @Test
    void springSecurityFetchesKeysButTheHandlerIsChecked() {
        new WebApplicationContextRunner()
                .withPropertyValues(PROPERTIES)
                .withConfiguration(AutoConfigurations.of(
                        ConcordatAutoConfiguration.class,
                        ConcordatClientsAutoConfiguration.class,
                        ParticipantAutoConfiguration.class,
                        ParticipantWebAutoConfiguration.class))
                .run(beans -> {
                    FilterRegistrationBean<Filter> security =
                            new FilterRegistrationBean<>((request, response, next) -> {
                                post();
                                next.doFilter(request, response);
                            });
                    security.setOrder(-100);
                    FilterRegistrationBean<Filter> handler =
                            new FilterRegistrationBean<>((request, response, next) -> post());
                    Filter[] filters = Stream.<FilterRegistrationBean<?>>of(
                                    security,
                                    handler,
                                    beans.getBean("concordatAuthenticationEndFilter", FilterRegistrationBean.class),
                                    beans.getBean("concordatAuthenticationStartFilter", FilterRegistrationBean.class))
                            .sorted(OrderComparator.INSTANCE)
                            .map(FilterRegistrationBean::getFilter)
                            .toArray(Filter[]::new);

                    assertRejected(
                            beans,
                            () -> new MockFilterChain(new DispatcherServlet(), filters)
                                    .doFilter(new MockHttpServletRequest(), new MockHttpServletResponse()));
                });

        assertThat(received).containsExactly(false);
    }

    @Test
    void socketToAListedHostIsNotRejected() {
        runner.run(beans -> assertThat(aborts(beans, () -> new Socket(url.getHost(), url.getPort()).close()))
                .isFalse());

        assertThat(own.queries).contains(URI.create("socket://" + url.getAuthority()));
    }

    @Test
    void selectorIsRestoredAfterTheLastContext() {
        runner.run(first -> {
            runner.withPropertyValues("concordat.propagation.hosts=hotels").run(second -> {
                assertThat(aborts(second, this::post)).isFalse();
                assertRejected(first, this::post);
            });
            assertRejected(first, this::post);
        });

        assertThat(ProxySelector.getDefault()).isSameAs(own);
        assertThat(own.queries).containsOnlyOnce(url);
    }

    @Test
    void selectorThatABeanSetsChoosesTheProxyAndStays() {
        RecordingSelector later = new RecordingSelector();

        runner.withBean(InitializingBean.class, () -> () -> ProxySelector.setDefault(later))
                .run(beans -> {
                    post();
                    assertRejected(beans, this::post);
                });

        assertThat(later.queries).containsOnlyOnce(url);
        assertThat(ProxySelector.getDefault()).isSameAs(later);
    }

    private void post() {
        new RestTemplate().postForLocation(url, null);
    }

    private static void assertRejected(ApplicationContext beans, ThrowingCallable call) {
        assertThat(aborts(
                        beans,
                        () -> assertThatThrownBy(call)
                                .isInstanceOf(BranchRefusedException.class)
                                .hasMessageContainingAll("Declare the client as a bean", "excluded-hosts")))
                .isTrue();
    }

    /** Runs the work in a transaction of the context, and returns whether that must abort. */
    private static boolean aborts(ApplicationContext beans, ThrowingCallable work) {
        BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("travel"), false);
        TransactionId id = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);
        BranchScope scope = TestDefaults.scope(id, registry, Duration.ofMinutes(5), System::nanoTime);
        scope.setPolicy(beans.getBean(ScopePolicy.class), false);
        try (BranchScope.Binding binding = scope.bind()) {
            work.call();
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
        registry.seal();
        return registry.rollbackCause().isPresent();
    }

    interface Rooms {
        @RequestLine("POST")
        void book();
    }

    private static final class Service {

        private final RestClient client = RestClient.create();
        private final RestTemplate template = new RestTemplate();
        private final HttpClient jdk = HttpClient.newHttpClient();
        private final List<ThrowingCallable> calls;

        Service(URI url) {
            calls = List.of(
                    () -> client.post().uri(url).retrieve().toBodilessEntity(),
                    () -> template.postForLocation(url, null),
                    () -> jdk.send(HttpRequest.newBuilder(url).build(), BodyHandlers.discarding()),
                    () -> url.toURL().openStream().close());
        }
    }

    private static final class RecordingSelector extends ProxySelector {

        private final List<URI> queries = new CopyOnWriteArrayList<>();

        @Override
        public List<Proxy> select(URI address) {
            queries.add(address);
            return List.of(Proxy.NO_PROXY);
        }

        @Override
        public void connectFailed(URI address, SocketAddress proxy, IOException failure) {}
    }
}
