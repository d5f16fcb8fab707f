package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.propagation.GrpcClientPropagation;
import dev.concordat.participant.propagation.GrpcServerPropagation;
import dev.concordat.verification.deployments.Client.Sender;
import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.TcpRelay;
import dev.concordat.verification.support.TextMethods;
import feign.DefaultRetryer;
import feign.Retryer;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.client.ResourceAccessException;

/** Tests transactions in which a call gets no connection, and is then retried or given up. */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnconnectedCallsIT {

    private static final GlobalTransactionOptions CONVERSATION = GlobalTransactionOptions.DEFAULTS;
    private static final GlobalTransactionOptions EARLY = CONVERSATION.withPrepare(Prepare.ON_RETURN);
    private static final String NO_ADDRESS = "http://missing.test";
    private static final MethodDescriptor<String, String> ADD =
            TextMethods.of(MethodDescriptor.MethodType.UNARY, "Ledger/Add");

    private final Ledgers stock = Ledgers.create("unconnected_stock");
    private final Ledgers middle = Ledgers.create("unconnected_middle");
    private final Ledgers own = Ledgers.create("unconnected_caller");

    @AutoClose
    private final ConfigurableApplicationContext stockInstance = stock.startHere(LedgerApplication.Ledger.class);

    @AutoClose
    private final ConfigurableApplicationContext middleInstance = middle.startHere(LedgerApplication.Ledger.class);

    @AutoClose
    private final ConfigurableApplicationContext caller =
            own.startHere(Balancing.class, LedgerApplication.Ledger.class);

    private final URI live = Ledgers.url(stockInstance);
    private final Map<Client, Sender> clients = new EnumMap<>(Client.class);
    private final AtomicInteger cases = new AtomicInteger();

    /** The name of the entries that the current case writes. */
    private String name = "";

    @FeignClient(name = "balanced")
    interface BalancedStock {
        @PostMapping("/entries/{name}")
        void add(@PathVariable("name") String name);
    }

    @EnableFeignClients(clients = BalancedStock.class)
    @LoadBalancerClient(name = "balanced", configuration = Instances.class)
    static class Balancing {

        @Bean
        AtomicReference<URI> liveInstance() {
            return new AtomicReference<>();
        }

        @Bean
        Retryer retryer() {
            return new DefaultRetryer(1, 1, 3);
        }
    }

    /** One of the two instances has stopped. */
    static class Instances {

        @Bean
        ServiceInstanceListSupplier instances(AtomicReference<URI> liveInstance) {
            return ServiceInstanceListSuppliers.from(
                    "balanced",
                    instance(ClosedPort.NUMBER),
                    instance(liveInstance.get().getPort()));
        }

        private static ServiceInstance instance(int port) {
            return new DefaultServiceInstance("i" + port, "balanced", "127.0.0.1", port, false);
        }
    }

    @BeforeAll
    void introduceLiveInstance() {
        introduce(live);
    }

    @BeforeEach
    void nameEntries() {
        name = "case-" + cases.incrementAndGet() + "-";
    }

    @ParameterizedTest
    @EnumSource
    void successfulRetryCommits(Client client) {
        URI stopped = stoppedInstance();
        for (GlobalTransactionOptions options : List.of(CONVERSATION, EARLY)) {
            run(options, () -> {
                sender(client).post(entry(live));
                fail(client, "POST", entry(stopped));
                fail(client, "POST", entry(stopped));
                sender(client).post(entry(live));
            });
        }

        assertThat(stock.entries(name)).hasSize(4);
    }

    @ParameterizedTest
    @EnumSource
    void fallbackCommits(Client client) {
        URI stopped = stoppedInstance();
        for (GlobalTransactionOptions options : List.of(CONVERSATION, EARLY)) {
            run(options, () -> {
                sender(client).post(entry(live));
                fail(client, "POST", entry(stopped));
                fail(client, "POST", ClosedPort.URL + "/optional");
                fail(client, "POST", NO_ADDRESS + "/optional");
            });
        }

        assertThat(stock.entries(name)).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void loopCommitsItsNextItem(Client client) {
        URI stopped = stoppedInstance();

        run(CONVERSATION, () -> {
            assertThatThrownBy(() -> sender(client).send("POST", URI.create(entry(stopped) + "?item=a"), "a"));
            assertThatCode(() -> sender(client).send("POST", URI.create(entry(live) + "?item=b"), "b"))
                    .doesNotThrowAnyException();
        });

        assertThat(stock.entries(name)).hasSize(1);
    }

    @Test
    void initiatorsOwnWorkCommitsWithoutItsOnlyCall() {
        for (GlobalTransactionOptions options : List.of(CONVERSATION, EARLY)) {
            run(options, () -> {
                caller.getBean(LedgerApplication.Ledger.class).addEntry(name);
                fail(Client.JDK, "POST", entry(ClosedPort.URL));
            });
        }

        assertThat(own.entries(name)).hasSize(2);
    }

    @Test
    void receiptsRevealAHiddenAttemptInTheInitiatorsOwnBranch() {
        assertAborts(CONVERSATION, "", () -> {
            caller.getBean(LedgerApplication.Ledger.class).addEntry(name);
            failAfterDelivery(Client.JDK, Ledgers.url(caller));
        });

        assertThat(own.entries(name)).isEmpty();
    }

    @Test
    void propagatedExceptionAborts() {
        assertThatThrownBy(() -> run(CONVERSATION, () -> {
                    sender(Client.JDK).post(entry(live));
                    sender(Client.JDK).post(entry(ClosedPort.URL));
                }))
                .hasCauseInstanceOf(ResourceAccessException.class);

        assertThat(stock.entries(name)).isEmpty();
    }

    @Test
    @SuppressWarnings("unchecked")
    void feignRetriesAtTheOtherInstance() {
        caller.getBean("liveInstance", AtomicReference.class).set(live);
        BalancedStock balanced = caller.getBean(BalancedStock.class);

        for (int transaction = 0; transaction < 4; transaction++) {
            run(CONVERSATION, () -> {
                balanced.add(name);
                balanced.add(name);
            });
        }

        assertThat(stock.entries(name)).hasSize(8);
    }

    @Test
    void grpcCallCommitsAfterARetryOrAFallback() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder("Ledger")
                        .addMethod(ADD, ServerCalls.asyncUnaryCall((request, response) -> {
                            stockInstance
                                    .getBean(LedgerApplication.Ledger.class)
                                    .addEntry(request);
                            response.onNext("done");
                            response.onCompleted();
                        }))
                        .build())
                .intercept(stockInstance.getBean(GrpcServerPropagation.class))
                .build()
                .start();
        int stopped = stoppedInstance().getPort();
        Runnable refused = () -> assertThatThrownBy(() -> callOverGrpc(stopped, name));
        Runnable fallback = () -> {
            callOverGrpc(server.getPort(), name);
            refused.run();
        };
        try {
            run(CONVERSATION, fallback);
            run(CONVERSATION, () -> {
                refused.run();
                callOverGrpc(server.getPort(), name);
            });
        } finally {
            server.shutdownNow();
        }

        assertThat(stock.entries(name)).hasSize(2);
    }

    private void callOverGrpc(int port, String message) {
        ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .intercept(caller.getBean(GrpcClientPropagation.class))
                .build();
        try {
            ClientCalls.blockingUnaryCall(channel, ADD, CallOptions.DEFAULT, message);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void retryLibraryRepeatsTheCall() {
        RetryTemplate retries =
                new RetryTemplate(RetryPolicy.builder().delay(Duration.ZERO).build());
        AtomicInteger attempts = new AtomicInteger();
        URI stopped = stoppedInstance();

        run(
                CONVERSATION,
                () -> retries.invoke(
                        () -> sender(Client.JDK).post(entry(attempts.incrementAndGet() < 3 ? stopped : live))));

        assertThat(stock.entries(name)).hasSize(1);
    }

    /** Most clients repeat the GET themselves, and then report only the refused connection. */
    @ParameterizedTest
    @EnumSource
    void deliveredAttemptBeforeARefusedOneAbortsAConversation(Client client) {
        assertAborts(CONVERSATION, "", () -> {
            sender(client).post(entry(live));
            failAfterDelivery(client, live);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"JDK", "URL_CONNECTION"})
    void receiptsRevealAHiddenAttemptThatHasBegunTheConversation(Client client) {
        assertAborts(CONVERSATION, "receipts", () -> {
            failAfterDelivery(client, live);
            get(client, entry(live));
        });
    }

    @Test
    void hiddenAttemptThatHasPreparedIsLeftOut() {
        run(EARLY, () -> {
            failAfterDelivery(Client.JDK, live);
            get(Client.JDK, entry(live));
        });

        assertThat(stock.entries(name)).hasSize(1);
    }

    @Test
    void hiddenAttemptInABranchThatNoResponseNamesIsLeftOut() {
        run(CONVERSATION, () -> {
            sender(Client.JDK).post(entry(Ledgers.url(middleInstance)));
            failAfterDelivery(Client.JDK, live);
        });

        assertThat(middle.entries(name)).hasSize(1);
        assertThat(stock.entries(name)).isEmpty();
    }

    @Test
    void retryInTheMiddleOfAChainCommits() {
        URI stopped = stoppedInstance();
        for (GlobalTransactionOptions options : List.of(CONVERSATION, EARLY)) {
            run(options, () -> {
                sender(Client.JDK).post(entry(live));
                sender(Client.JDK).post(relay(stopped, live));
            });
        }
        PlainCaller plain = PlainCaller.begin(SharedServers.shared().coordinator());
        plain.call(entry(live));
        plain.call(relay(stopped, live));

        assertThat(plain.commit(2).status()).isEqualTo(200);
        assertThat(stock.entries(name)).hasSize(6);
        assertThat(middle.entries(name)).hasSize(3);
    }

    @Test
    void fallbackInTheMiddleOfAChainCommits() {
        for (GlobalTransactionOptions options : List.of(CONVERSATION, EARLY)) {
            run(options, () -> sender(Client.JDK).post(relay(ClosedPort.URL)));
        }

        assertThat(middle.entries(name)).hasSize(2);
    }

    @Test
    void receiptsRevealAHiddenAttemptBeforeAFallbackInTheMiddleOfAChain() {
        try (TcpRelay dying = dyingRelay(live)) {
            assertAborts(CONVERSATION, "receipts", () -> {
                sender(Client.JDK).post(entry(live));
                sender(Client.JDK).post(relay(dying.url()));
            });
        }

        assertThat(middle.entries(name)).isEmpty();
    }

    @Test
    void receiptsRevealAHiddenAttemptInTheMiddleOfAChain() {
        try (TcpRelay dying = dyingRelay(live)) {
            assertAborts(CONVERSATION, "receipts", () -> sender(Client.JDK).post(relay(dying.url(), live)));
        }
        try (TcpRelay dying = dyingRelay(live)) {
            PlainCaller plain = PlainCaller.begin(SharedServers.shared().coordinator());
            plain.call(relay(dying.url(), live));

            assertThat(plain.commit(1).status()).isEqualTo(409);
        }

        assertThat(stock.entries(name)).isEmpty();
        assertThat(middle.entries(name)).isEmpty();
    }

    private void failAfterDelivery(Client client, URI callee) {
        try (TcpRelay dying = dyingRelay(callee)) {
            fail(client, "GET", entry(dying.url()));
        }
    }

    /** Delivers one request, and stops instead of returning its response. */
    private TcpRelay dyingRelay(URI callee) {
        AtomicReference<TcpRelay> dying = new AtomicReference<>();
        TcpRelay relay = TcpRelay.to(TcpRelay.addressOf(callee), connection -> new TcpRelay.Hook() {
            @Override
            public boolean onResponse(byte[] chunk) {
                Optional.ofNullable(dying.get()).ifPresent(TcpRelay::close);
                return dying.get() == null;
            }
        });
        introduce(relay.url());
        dying.set(relay);
        return relay;
    }

    /** Returns an address that refuses connections, and where the stock service has responded before. */
    private URI stoppedInstance() {
        try (TcpRelay relay = TcpRelay.to(live)) {
            introduce(relay.url());
            return relay.url();
        }
    }

    /** Lets the caller and the middle service learn which service is at an address. */
    private void introduce(URI instance) {
        String entry = instance + "/entries/introduction";
        String throughMiddle = Ledgers.url(middleInstance) + "/relay/introduction?to=" + entry;
        Sender sender = Client.REST_TEMPLATE.create(caller);
        for (String url : List.of(entry, throughMiddle)) {
            GlobalTransactionContext.outside(() -> run(CONVERSATION, () -> sender.post(url)))
                    .run();
        }
    }

    private String entry(Object service) {
        return service + "/entries/" + name;
    }

    private String relay(Object... services) {
        StringBuilder url = new StringBuilder(Ledgers.url(middleInstance) + "/relay/" + name + "?");
        for (Object service : services) {
            url.append("&to=").append(entry(service));
        }
        return url.toString();
    }

    private Sender sender(Client client) {
        return clients.computeIfAbsent(client, kind -> kind.create(caller));
    }

    private void get(Client client, String url) {
        assertThat(catchThrowable(() -> sender(client).send("GET", URI.create(url))))
                .isNull();
    }

    private void fail(Client client, String method, String url) {
        assertThatThrownBy(() -> sender(client).send(method, URI.create(url)));
    }

    private void run(GlobalTransactionOptions options, Runnable work) {
        caller.getBean(GlobalTransactionTemplate.class).execute(options, transaction -> {
            work.run();
            return name;
        });
    }

    private void assertAborts(GlobalTransactionOptions options, String explanation, Runnable work) {
        assertThatThrownBy(() -> run(options, work))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        aborted -> assertThat(aborted.reason()).isEqualTo("lost-call"))
                .hasMessageContaining(explanation);
        assertThat(stock.entries(name)).isEmpty();
    }
}
