package dev.concordat.verification.boot42;

import static dev.concordat.verification.boot42.Stock.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.StrayThreadException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.propagation.GrpcClientPropagation;
import dev.concordat.participant.propagation.GrpcServerPropagation;
import dev.concordat.participant.retry.TransientFailures;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.test.CallerTransaction;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Ports;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.client.ChannelBuilderOptions;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.grpc.server.exception.GrpcExceptionHandler;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Runs Spring Boot's gRPC starters in a service without a servlet container, which calls itself. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
@ContextConfiguration(classes = GrpcTest.Application.class)
@ConcordatTest(stubbedCallees = false)
@ExtendWith(OutputCaptureExtension.class)
@DirtiesContext
@Tag("slow")
class GrpcTest {

    @AutoClose
    private static final LocalPostgres SERVER = LocalPostgres.start();

    private static final Database DATABASE = SERVER.createDatabase();
    private static final int PORT = Ports.free();
    private static final AtomicInteger SERVERS = new AtomicInteger();
    private static final GlobalTransactionOptions SNAPSHOT = GlobalTransactionOptions.DEFAULTS.withSnapshot("stock");

    private final List<Runnable> cleanup = new ArrayList<>();

    @Autowired
    private GrpcServerPropagation joining;

    @Autowired
    private GlobalTransactionTemplate global;

    private GlobalTransactionOptions options = GlobalTransactionOptions.DEFAULTS;

    @Autowired
    private ScopePolicy policy;

    @Autowired
    private GrpcChannelFactory channels;

    @Autowired
    private GrpcClientPropagation propagation;

    @Autowired
    private ManagedChannel hedging;

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private JdbcClient jdbc;

    @Autowired
    private Stock stock;

    @Autowired
    private Checkout checkout;

    private ManagedChannel channel;

    private static Map<String, Object> settings(int port) {
        return Map.of(
                "spring.application.name",
                "stock",
                "spring.cloud.compatibility-verifier.enabled",
                false,
                "spring.datasource.url",
                DATABASE.url(),
                "spring.datasource.username",
                DATABASE.user(),
                "spring.datasource.password",
                DATABASE.password(),
                "spring.grpc.server.port",
                port,
                "concordat.propagation.hosts",
                "127.0.0.1,localhost",
                "concordat.propagation.excluded-hosts",
                "excluded.test",
                "concordat.participant.snapshots",
                true,
                "concordat.await-completion",
                "10s");
    }

    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
        settings(PORT).forEach((name, value) -> registry.add(name, () -> value));
    }

    @BeforeEach
    void reset() {
        jdbc.sql("create table if not exists items (name text); delete from items")
                .update();
        stock.attempts.set(0);
        stock.stalled.drainPermits();
        checkout.progress.drainPermits();
        channel = channelTo(PORT);
    }

    /** A server rolls a canceled call back after the caller has moved on. */
    @AfterEach
    void nothingStaysPrepared() {
        channel.shutdownNow();
        cleanup.forEach(Runnable::run);
        await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .until(() -> jdbc.sql("select gid from pg_prepared_xacts")
                        .query()
                        .listOfRows()
                        .isEmpty());
    }

    @Test
    void aHandlerDoesNotCountAsTheApplicationsOwnWork() {
        String joined = global.execute(transaction -> call(channel, "remote"));

        assertThat(List.of(joined, call(channel, "remote"))).containsOnly("true");
    }

    @ParameterizedTest
    @CsvSource({"deadlock, true", "version, true", "thrown, false", "error, false"})
    void onlyAConflictIsTransient(String request, boolean expected) {
        Throwable thrown = catchThrowable(() -> global.execute(transaction -> Stock.call(channel, request)));

        assertThat(thrown).isInstanceOf(StatusRuntimeException.class);
        assertThat(TransientFailures.isTransient(thrown)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "async", "locked"})
    void aCallCommitsAndAbortsWithItsTransaction(String item) {
        concordat.abortNextCommit();
        assertThatThrownBy(() -> commit(() -> call(channel, item)))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(items()).isEmpty();

        commit(() -> call(channel, item));
        assertThat(items()).containsExactly(item);
    }

    @ParameterizedTest
    @ValueSource(strings = {"error", "thrown", "rolled-back"})
    void aFailedCallLeavesNothing(String item) {
        commit(() -> {
            assertFails(() -> call(channel, item));
            call(channel, "kept");
        });
        assertThat(items()).containsExactly("kept");
    }

    @Test
    void handlerLogsWithTheIdAndAnAbortNamesTheFailedCall(CapturedOutput output) {
        commit(() -> assertThat(call(channel, "logged-id"))
                .isEqualTo(GlobalTransactionContext.current().orElseThrow().id().value()));
        assertThat(call(channel, "logged-id")).isEqualTo("null");

        // Repeated, because the aborts of earlier tests may have reached the rate limit of the log.
        await().pollInSameThread().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThatThrownBy(() -> commit(() -> call(channel, "error"))).hasMessageStartingWith("NOT_FOUND");
            assertThat(output).contains("after the gRPC call Stock/Add to stock failed with status NOT_FOUND");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "async", "caught"})
    void aHandlerThatBeginsATransactionRespondsAfterItsCommit(String item) {
        concordat.abortNextCommit();
        assertThatThrownBy(() -> buy(item)).hasMessageStartingWith("ABORTED");
        assertThat(items()).isEmpty();

        assertThat(buy(item)).isEqualTo("bought");
        assertThat(items()).containsExactly(item);
    }

    @Test
    void aStreamWithholdsTheMessagesOfItsHandlersTransaction() {
        concordat.abortNextCommit();
        assertFails(
                ClientCalls.blockingServerStreamingCall(channel, Checkout.TRACK, CallOptions.DEFAULT, "plain")::next);

        assertThat(ClientCalls.blockingServerStreamingCall(channel, Checkout.TRACK, CallOptions.DEFAULT, "plain"))
                .toIterable()
                .containsExactly("bought");
    }

    @Test
    void aHandlersErrorStatusAbortsItsTransaction() throws InterruptedException {
        assertThatThrownBy(() -> buy("error")).hasMessageContaining("NOT_FOUND");

        checkout.progress.acquire(2);
        assertThat(items()).isEmpty();
    }

    @Test
    void aCanceledCallAbortsItsHandlersTransaction() throws InterruptedException {
        Future<String> response =
                ClientCalls.futureUnaryCall(channel.newCall(Checkout.BUY, CallOptions.DEFAULT), "canceled");
        checkout.progress.acquire();

        response.cancel(true);

        checkout.progress.acquire();
        assertThat(items()).isEmpty();
    }

    private String buy(String item) {
        return ClientCalls.blockingUnaryCall(channel, Checkout.BUY, CallOptions.DEFAULT, item);
    }

    @Test
    void theCommitWaitsForAnAsynchronousCallAndItsCallback() {
        commit(() -> start("first", () -> call(channel, "second")));
        assertThat(items()).containsExactlyInAnyOrder("first", "second");
    }

    @Test
    void transactionsThatUpdateOneRowAndCallAgainAllCommit() {
        jdbc.sql("insert into items values ('')").update();
        ExecutorService callers = Executors.newCachedThreadPool();
        try {
            Stream.generate(() -> CompletableFuture.runAsync(
                            () -> commit(() -> List.of("sell", "sell").forEach(request -> call(channel, request))),
                            callers))
                    .limit(32)
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            callers.shutdownNow();
        }
        assertThatThrownBy(() -> commit(() -> {
                    call(channel, "sell");
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");
        assertThat(items()).containsExactly("+".repeat(64));
    }

    @Test
    void aDeadlineIsALostCall() {
        assertAborts(
                "lost-call",
                () -> assertFails(() -> ClientCalls.blockingUnaryCall(
                        channel, Stock.ADD, CallOptions.DEFAULT.withDeadlineAfter(0, TimeUnit.SECONDS), "stalled")));
    }

    @Test
    void aBrokenStreamIsALostCall() {
        assertAborts("lost-call", () -> {
            start("stalled", () -> {});
            await().atMost(Duration.ofMinutes(1)).until(stock.stalled::tryAcquire);
            channel.shutdownNow();
        });
    }

    @Test
    void aResponseFromAThreadWithoutTheContextAborts() {
        assertAborts("vote-refused", () -> call(channel, "unseen"));
    }

    @Test
    void aChannelsRetryGetsItsOwnBranch() {
        Channel retrying = customized(builder -> builder.defaultServiceConfig(policy(
                "retryPolicy",
                Map.of(
                        "maxAttempts",
                        2.0,
                        "initialBackoff",
                        "0.01s",
                        "maxBackoff",
                        "0.01s",
                        "backoffMultiplier",
                        1.0,
                        "retryableStatusCodes",
                        List.of("UNAVAILABLE")))));
        commit(() -> call(retrying, "retried"));
        assertThat(items()).containsExactly("retried");
    }

    @Test
    void aConversationFindsItsInstance() {
        int port = Ports.free();
        try (ConfigurableApplicationContext other = startInstance(port)) {
            assertThat(other.isRunning()).isTrue();
            Channel second = channelTo(port);
            Channel balanced = alternatingWith(second);

            String seen = global.execute(transaction -> {
                call(balanced, "held");
                assertThatThrownBy(() -> call(second, "astray")).hasMessageContaining("held-elsewhere");
                return call(balanced, "count");
            });

            assertThat(seen).isEqualTo("1");
            assertThat(items()).containsExactly("held");
        }
    }

    @Test
    void callsAndStreamsOfAConsistentReadSeeItsSnapshot() {
        Channel excluded = customized(builder -> builder.overrideAuthority("excluded.test"));
        List<String> counts = global.execute(SNAPSHOT, transaction -> {
            call(excluded, "later");
            return List.of(call(channel, "count"), stream(channel, "count").get(0), call(excluded, "count"));
        });
        assertThat(counts).containsExactly("0", "0", "1");
        assertThatThrownBy(() -> global.execute(SNAPSHOT, transaction -> call(channel, "plain")))
                .hasStackTraceContaining("BranchRefusedException");
        assertThat(items()).containsExactly("later");
    }

    @Test
    void anUnlistedHostIsNotCalled() {
        Channel unlisted = customized(builder -> builder.overrideAuthority("unlisted.test"));
        assertThatThrownBy(() -> commit(() -> call(unlisted, "count"))).hasStackTraceContaining("is not called");
    }

    @Test
    void aListedServerWithoutTheStarterAborts() throws IOException {
        Channel plain = withoutStarter();
        assertAborts("no-participant", () -> call(plain, "count"));
    }

    @Test
    void anEarlierStreamToAServerWithoutTheStarterIsRejected() throws IOException {
        StreamObserver<String> requests = chat(withoutStarter(), new Messages());
        assertAborts(
                "streaming-call",
                () -> assertThatThrownBy(() -> requests.onNext("inside")).hasMessageContaining("opened outside"));
    }

    @Test
    void anExcludedHostCommitsImmediately() {
        Channel excluded = customized(builder -> builder.overrideAuthority("excluded.test"));
        commit(() -> {
            assertFails(() -> call(excluded, "error"));
            assertThat(items()).containsExactly("error");
        });
    }

    @Test
    void aStreamMayReadButNotWrite() {
        commit(() -> assertThat(stream(channel, "count")).containsExactly("0"));
        assertAborts(
                "streaming-call",
                () -> assertThatThrownBy(() -> stream(channel, "plain"))
                        .hasMessageContaining("Write with unary calls"));
    }

    @Test
    void aStrayThreadMayNotWrite() {
        assertAborts(
                "stray-thread",
                () -> CompletableFuture.runAsync(
                                () -> assertThatThrownBy(() -> call(channel, "plain"))
                                        .isInstanceOf(StrayThreadException.class),
                                task -> new Thread(task).start())
                        .join());
    }

    @Test
    void theTestKitCallsAHandBuiltServer() throws IOException {
        Server server = ServerBuilder.forPort(0)
                .addService(stock)
                .intercept(joining)
                .intercept(joining)
                .build()
                .start();
        try {
            CallerTransaction transaction = concordat.begin();
            Channel enlisted = ClientInterceptors.intercept(
                    channelTo(server.getPort()), transaction.grpc().interceptor());
            call(enlisted, "plain");
            assertFails(() -> call(enlisted, "thrown"));
            assertThat(items()).isEmpty();
            transaction.commit();

            CallerTransaction refused = concordat.begin();
            Channel streaming = ClientInterceptors.intercept(
                    channelTo(server.getPort()), refused.grpc().interceptor());
            assertThatThrownBy(() -> stream(streaming, "streamed")).hasMessageContaining("UNIMPLEMENTED");
            assertThatThrownBy(refused::commit).hasMessageContaining("branch-refused");
            assertThat(items()).containsExactly("plain");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void aMalformedHeaderIsRejected() throws IOException {
        IncomingCalls withoutSecret = SingleInstance.calls(new ParticipantName("stock"));
        Channel unsigned =
                inProcess(server -> server.intercept(new GrpcServerPropagation(() -> Optional.of(withoutSecret))));
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("concordat-transaction", Metadata.ASCII_STRING_MARSHALLER), "nonsense");
        ClientInterceptor malformed = MetadataUtils.newAttachHeadersInterceptor(headers);

        assertThatThrownBy(() -> call(ClientInterceptors.intercept(channel, malformed), "plain"))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> call(ClientInterceptors.intercept(unsigned, malformed), "plain"))
                .hasMessageContaining("INVALID_ARGUMENT");
        assertThat(items()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInProcessChannelPropagates(boolean direct) throws IOException {
        Channel inProcess = inProcess(server -> (direct ? server.directExecutor() : server).intercept(joining));
        concordat.abortNextCommit();
        assertThatThrownBy(() -> commit(() -> call(inProcess, "aborted")))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        commit(() -> {
            assertFails(() -> call(inProcess, "rolled-back"));
            call(inProcess, "plain");
            call(inProcess, "async");
        });
        assertThat(items()).containsExactlyInAnyOrder("plain", "async");
    }

    @Test
    void aRepeatWithTheSameKeyMakesNoCall() {
        for (int i = 0; i < 2; i++) {
            String result = global.execute(
                    GlobalTransactionOptions.DEFAULTS.withName("add").withIdempotencyKey("once"),
                    transaction -> call(channel, "plain"));
            assertThat(result).isEqualTo("added");
        }
        assertThat(items()).containsExactly("plain");
    }

    @Test
    void aProxyThatRemovesTheTrailersAborts() throws IOException {
        // A request that uses the database would leave an unreported branch open until its deadline.
        assertAbortsWithoutTrailers("ping");
    }

    private void assertAbortsWithoutTrailers(String request) throws IOException {
        Channel stripped = inProcess(server -> server.intercept(joining).intercept(GrpcTest::removeTrailers));
        assertAborts("no-participant", () -> call(stripped, request));
    }

    private static <Q, R> ServerCall.Listener<Q> removeTrailers(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        super.close(status, new Metadata());
                    }
                },
                headers);
    }

    @Test
    void theCommitWaitsForTheResponseToAnUpload() {
        Messages responses = new Messages();
        commit(() -> upload("count", responses));
        assertThat(responses.take()).isEqualTo("0");

        Messages rejected = new Messages();
        assertAborts("streaming-call", () -> upload("plain", rejected));
        assertThat(rejected.take()).isEqualTo("ABORTED");
    }

    @Test
    void aStreamEndsWhenItsHandlerCatchesARejectedWrite() {
        Messages responses = new Messages();
        assertAborts("streaming-call", () -> {
            chat(channel, responses).onNext("plain");
            assertThat(responses.take()).isEqualTo("ABORTED");
        });
    }

    @Test
    void aTransactionMayNotSendOnAnEarlierStream() {
        Messages responses = new Messages();
        StreamObserver<String> requests = chat(channel, responses);
        Runnable rejected =
                () -> assertThatThrownBy(() -> requests.onNext("inside")).hasMessageContaining("opened outside");
        commit(() -> call(channel, "count"));
        assertAborts("streaming-call", rejected);

        commit(GlobalTransactionContext.outside(() -> requests.onNext("outside")));
        assertThat(responses.take()).isEqualTo("added");
        assertThatThrownBy(() -> commit(rejected)).isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(items()).containsExactly("outside");
    }

    @Test
    void aConsistentReadRejectsAnEarlierStream() {
        Iterator<String> earlier = subscribe(channel);
        assertThatThrownBy(() -> global.execute(SNAPSHOT, transaction -> earlier.next()))
                .hasStackTraceContaining("opened outside this consistent read");
    }

    @Test
    void aStreamConfirmsTheSnapshotBeforeItsFirstMessage() throws IOException {
        String first =
                global.execute(SNAPSHOT, transaction -> subscribe(channel).next());
        assertThat(first).isEqualTo("first");

        Channel plain = withoutStarter();
        assertThatThrownBy(() ->
                        global.execute(SNAPSHOT, transaction -> subscribe(plain).next()))
                .hasStackTraceContaining("did not confirm the snapshot");
    }

    /** On MySQL and MariaDB, a snapshot names the only instance that can read it. */
    @Test
    void aConsistentReadFindsItsInstance() throws IOException {
        IncomingCalls holder = SingleInstance.calls(new ParticipantName("stock"));
        Channel holding = inProcess(server -> server.intercept(new GrpcServerPropagation(() -> Optional.of(holder))));
        List<SnapshotHeader.Handle> handles = List.of(new SnapshotHeader.Handle("stock", "handle", holder.instance()));
        BranchScope read = BranchScope.ofSnapshot(
                new SnapshotHeader("cut", handles, Duration.ofMinutes(1), false), System::nanoTime);
        read.setPolicy(policy, false);
        BranchScope.Binding binding = read.bind();
        try {
            assertThat(call(alternatingWith(holding), "ping")).isEqualTo("pong");
            assertThat(read.branches().rollbackCause()).isEmpty();
            assertThatThrownBy(() -> call(channel, "ping")).hasMessageContaining("held-elsewhere");
            assertThat(read.branches().rollbackCause()).isPresent();
        } finally {
            binding.close();
        }
    }

    @Nested
    @SuppressWarnings("JUnitMethodInvoked") // Repeats some of the enclosing tests in this mode.
    class WithEarlyPrepare {

        @BeforeEach
        void selectEarlyPrepare() {
            options = options.withPrepare(Prepare.ON_RETURN);
        }

        @AfterEach
        void selectConversations() {
            options = GlobalTransactionOptions.DEFAULTS;
        }

        @Test
        void onlyTheWinningHedgeOfAChannelBeanCommits() {
            commit(() -> call(hedging, "hedged"));
            assertThat(items()).containsExactly("hedged");
        }

        @Test
        void aCalledServiceMayHedge() {
            commit(() -> call(channel, "nested"));
            assertThat(items()).containsExactly("hedged");
        }

        @Test
        void aStrayThreadMayNotWrite() {
            GrpcTest.this.aStrayThreadMayNotWrite();
        }

        @Test
        void aCallCommitsAndAbortsWithItsTransaction() {
            GrpcTest.this.aCallCommitsAndAbortsWithItsTransaction("plain");
        }

        @Test
        void aFailedCallLeavesNothing() {
            GrpcTest.this.aFailedCallLeavesNothing("error");
        }

        @Test
        void aChannelsRetryGetsItsOwnBranch() {
            GrpcTest.this.aChannelsRetryGetsItsOwnBranch();
        }

        @Test
        void aProxyThatRemovesTheTrailersAborts() throws Exception {
            assertAbortsWithoutTrailers("count");
        }

        @Test
        void aTransactionMayNotSendOnAnEarlierStream() {
            GrpcTest.this.aTransactionMayNotSendOnAnEarlierStream();
        }
    }

    private ConfigurableApplicationContext startInstance(int port, String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(settings(port))
                .properties(properties)
                .initializers(context ->
                        context.getBeanFactory().registerSingleton("coordinator", concordat.connectionDetails()))
                .run();
    }

    private Channel alternatingWith(Channel second) {
        AtomicInteger turn = new AtomicInteger();
        ClientInterceptor roundRobin = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel first) {
                return (turn.getAndIncrement() % 2 == 0 ? first : second).newCall(method, options);
            }
        };
        return ClientInterceptors.intercept(channel, roundRobin, propagation);
    }

    private Channel withoutStarter() throws IOException {
        return inProcess(server -> server.executor(task -> new Thread(GlobalTransactionContext.outside(task)).start()));
    }

    /** Each server has its own authority, because the starter remembers which ones participate. */
    private Channel inProcess(Consumer<InProcessServerBuilder> customizer) throws IOException {
        String name = "localhost:" + SERVERS.incrementAndGet();
        InProcessServerBuilder server = InProcessServerBuilder.forName(name).addService(stock);
        customizer.accept(server);
        cleanup.add(server.build().start()::shutdownNow);
        ManagedChannel client = InProcessChannelBuilder.forName(name)
                .overrideAuthority(name)
                .intercept(propagation)
                .build();
        cleanup.add(client::shutdownNow);
        return client;
    }

    private void upload(String item, Messages responses) {
        StreamObserver<String> requests =
                ClientCalls.asyncClientStreamingCall(channel.newCall(Stock.UPLOAD, CallOptions.DEFAULT), responses);
        requests.onNext(item);
        requests.onCompleted();
    }

    private static StreamObserver<String> chat(Channel target, Messages responses) {
        return ClientCalls.asyncBidiStreamingCall(target.newCall(Stock.CHAT, CallOptions.DEFAULT), responses);
    }

    private static Iterator<String> subscribe(Channel target) {
        return ClientCalls.blockingServerStreamingCall(target, Stock.STREAM, CallOptions.DEFAULT, "endless");
    }

    private void commit(Runnable work) {
        global.execute(options, transaction -> {
            work.run();
            return true;
        });
    }

    private void assertAborts(String reason, Runnable work) {
        assertThatThrownBy(() -> commit(work))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        aborted -> assertThat(aborted.reason()).isEqualTo(reason));
        assertThat(items()).isEmpty();
    }

    private static void assertFails(Runnable call) {
        assertThatThrownBy(call::run).isInstanceOf(StatusRuntimeException.class);
    }

    private void start(String request, Runnable onResponse) {
        ClientCalls.asyncUnaryCall(channel.newCall(Stock.ADD, CallOptions.DEFAULT), request, new StreamObserver<>() {
            @Override
            public void onNext(String response) {
                onResponse.run();
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        });
    }

    private static List<String> stream(Channel target, String request) {
        List<String> responses = new ArrayList<>();
        ClientCalls.blockingServerStreamingCall(target, Stock.STREAM, CallOptions.DEFAULT, request)
                .forEachRemaining(responses::add);
        return responses;
    }

    private List<String> items() {
        return jdbc.sql("select name from items")
                .query((row, index) -> row.getString(1))
                .list();
    }

    private ManagedChannel channelTo(int port) {
        return channels.createChannel("127.0.0.1:" + port);
    }

    private Channel customized(Consumer<NettyChannelBuilder> customizer) {
        return channels.createChannel(
                "127.0.0.1:" + PORT,
                ChannelBuilderOptions.defaults()
                        .<NettyChannelBuilder>withCustomizer((target, builder) -> customizer.accept(builder)));
    }

    private static Map<String, ?> policy(String name, Map<String, ?> values) {
        return Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of("service", "Stock")), name, values)));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            exclude = {HibernateJpaAutoConfiguration.class, DataJpaRepositoriesAutoConfiguration.class})
    @Import({Stock.class, Checkout.class})
    static class Application {

        @Bean
        ManagedChannel hedging() {
            return ManagedChannelBuilder.forAddress("127.0.0.1", PORT)
                    .usePlaintext()
                    .defaultServiceConfig(policy("hedgingPolicy", Map.of("maxAttempts", 2.0, "hedgingDelay", "0.01s")))
                    .build();
        }

        /** Activates Spring gRPC's interceptor that closes failed calls itself. */
        @Bean
        GrpcExceptionHandler exceptionHandler() {
            return failure ->
                    failure instanceof GlobalTransactionAbortedException ? null : Status.INTERNAL.asException();
        }
    }
}
