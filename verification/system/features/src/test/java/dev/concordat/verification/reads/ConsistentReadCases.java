package dev.concordat.verification.reads;

import static dev.concordat.verification.site.SharedServers.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.participant.internal.feature.snapshot.SnapshotOrders;
import dev.concordat.participant.propagation.FeignPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagatingHttpClient;
import dev.concordat.verification.support.Database;
import feign.Feign;
import feign.RequestLine;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.CacheManager;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.reactive.function.client.WebClient;

/** What a consistent read guarantees with any database and coordinator. The initiator {@code front} has no database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConsistentReadCases {

    static final Duration LIMIT = Duration.ofSeconds(60);
    static final GlobalTransactionOptions BOTH = GlobalTransactionOptions.DEFAULTS.withSnapshot("wallet-a", "wallet-b");

    Map<String, String> coordinators;
    Database databaseA;
    Database databaseB;
    WalletService front;
    WalletService a;
    WalletService b;
    /** Does not consent, so it never takes the snapshots that it reads. */
    WalletService secondB;

    /** Closed in reverse order after the last test. */
    final Deque<AutoCloseable> resources = new ArrayDeque<>();

    abstract Database createDatabase();

    /** Starts the coordinators and returns the properties that lead to them. */
    abstract Map<String, String> startCoordinators() throws IOException;

    <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    @BeforeAll
    void start() throws IOException {
        coordinators = startCoordinators();
        databaseA = createDatabase();
        databaseB = createDatabase();
        for (Database database : List.of(databaseA, databaseB)) {
            Schemas.migrate(
                    database,
                    "create table wallet (id int primary key, balance bigint)",
                    "insert into wallet values (1, 0)");
        }
        a = closeLater(WalletService.start("wallet-a", databaseA, true, coordinators));
        b = closeLater(WalletService.start("wallet-b", databaseB, true, coordinators));
        secondB = closeLater(WalletService.start("wallet-b", databaseB, false, coordinators));
        front = closeLater(WalletService.start("front", null, false, coordinators));
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @BeforeEach
    void reset() {
        Stream.of(databaseA, databaseB).forEach(database -> execute(database, "update wallet set balance = 100"));
        evictCaches();
    }

    @AfterEach
    void snapshotsAreReleased() {
        await().pollDelay(Duration.ZERO).atMost(LIMIT).until(() -> openSnapshots() == 0);
    }

    int openSnapshots() {
        return a.bean(SnapshotOrders.class).openCount()
                + b.bean(SnapshotOrders.class).openCount();
    }

    private void evictCaches() {
        Stream.of(a, b, secondB)
                .forEach(service -> Objects.requireNonNull(
                                service.bean(CacheManager.class).getCache("balances"))
                        .clear());
        Stream.of(a, b, secondB)
                .forEach(service -> service.bean(EntityManagerFactory.class)
                        .unwrap(SessionFactory.class)
                        .getCache()
                        .evictAllRegions());
    }

    /** Retries until the work has begun, because a busy machine can make a cut fail. */
    static <T> T read(WalletService initiator, GlobalTransactionOptions options, Callable<T> work) throws Exception {
        AtomicBoolean begun = new AtomicBoolean();
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            try {
                return initiator.bean(GlobalTransactionTemplate.class).execute(options, transaction -> {
                    begun.set(true);
                    return work.call();
                });
            } catch (SnapshotUnavailableException e) {
                if (begun.get() || System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
        }
    }

    <T> T read(Callable<T> work) throws Exception {
        return read(front, BOTH, work);
    }

    void transfer() {
        front.bean(GlobalTransactionTemplate.class)
                .execute(
                        GlobalTransactionOptions.DEFAULTS.withPropagation(Propagation.REQUIRES_NEW),
                        transaction -> front.call(a, "add/-1") + front.call(b, "add/1"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc",
                "read-only",
                "requires-new",
                "find",
                "query",
                "named-region",
                "cacheable",
                "mixed",
                "after-error",
                "callable"
            })
    void everyInstanceShowsEarlierCommitsAndNoLaterOnes(String style) throws Exception {
        transfer();
        List<Long> seen = read(() -> {
            long first = front.call(a, style);
            transfer();
            return List.of(
                    first,
                    front.call(b, style),
                    front.call(secondB, style),
                    front.call(b, "via/" + a.port() + "/" + style));
        });

        assertThat(seen).containsExactly(99L, 101L, 101L, 99L);
        assertThat(front.call(b, style))
                .as("a plain read, which no cache may serve from the snapshot")
                .isEqualTo(102);
    }

    @ParameterizedTest
    @ValueSource(strings = {"find", "query", "named-region", "cacheable"})
    void cachesDoNotServeASnapshot(String style) throws Exception {
        assertThat(front.call(a, style)).isEqualTo(100);
        execute(databaseA, "update wallet set balance = 7");

        assertThat(read(() -> front.call(a, style))).isEqualTo(7);
        assertThat(front.call(a, style)).as("the cached value").isEqualTo(100);
    }

    @Test
    void initiatorDoesNotReuseEntitiesOfItsRequest() {
        await().atMost(LIMIT).pollInSameThread().ignoreExceptions().untilAsserted(() -> {
            evictCaches();
            assertThat(front.call(a, "stale-context")).isEqualTo(5);
        });
    }

    @Test
    void initiatorReadsItsOwnDatabaseAndSuspendsItsLocalTransaction() {
        WalletController own = a.bean(WalletController.class);
        a.bean(TransactionTemplate.class).executeWithoutResult(local -> {
            own.add(5);
            assertThatCode(() -> assertThat(
                                    read(a, BOTH.withSnapshot("wallet-b"), () -> own.read("mixed") + a.call(b, "jdbc")))
                            .isEqualTo(200))
                    .doesNotThrowAnyException();
            assertThat(own.read("jdbc")).isEqualTo(105);
        });
    }

    @Test
    void nestedAndParallelReadsShareTheSnapshot() throws Exception {
        Executor executor = front.context().getBean("applicationTaskExecutor", Executor.class);
        List<Long> seen = read(() -> {
            transfer();
            List<CompletableFuture<Long>> calls = Stream.of(b, b, secondB, secondB)
                    .map(callee -> CompletableFuture.supplyAsync(() -> front.call(callee, "jdbc"), executor))
                    .toList();
            return Stream.concat(
                            Stream.of(read(() -> front.call(b, "jdbc"))),
                            calls.stream().map(CompletableFuture::join))
                    .toList();
        });

        assertThat(seen).hasSize(5).containsOnly(100L);
    }

    @Test
    void webClientCarriesTheSnapshot() throws Exception {
        WebClient client = front.bean(WebClient.Builder.class)
                .baseUrl("http://127.0.0.1:" + b.port())
                .build();

        assertThat(read(() -> {
                    transfer();
                    return client.get()
                            .uri("/jdbc")
                            .retrieve()
                            .bodyToMono(Long.class)
                            .blockOptional();
                }))
                .contains(100L);
    }

    @Test
    void totalHoldsUnderConcurrentTransfers() throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        try (ExecutorService threads = Executors.newSingleThreadExecutor()) {
            Future<?> writer = threads.submit(() -> {
                while (running.get()) {
                    transfer();
                }
            });
            try {
                for (int i = 0; i < 10; i++) {
                    assertThat(read(() -> front.call(a, "jdbc") + front.call(b, "jdbc")))
                            .isEqualTo(200);
                }
            } finally {
                running.set(false);
            }
            writer.get();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "write",
                "auto-commit-write",
                "swallowed-write",
                "requires-new-write",
                "entity-write",
                "lock",
                "commit"
            })
    void writeFailsTheReadAlthoughEveryCallerHidesIt(String style) {
        assertThatThrownBy(() ->
                        read(() -> WalletController.swallow(() -> front.call(a, "via/" + b.port() + "/" + style))))
                .isExactlyInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("a snapshot is read-only");
        assertThat(front.call(b, "jdbc")).isEqualTo(100);
    }

    @Test
    void unnamedParticipantFailsEvenWithACachedEntity() {
        assertThat(front.call(b, "find")).isEqualTo(100);

        assertThatThrownBy(() -> read(front, BOTH.withSnapshot("wallet-a"), () -> front.call(b, "find")))
                .hasMessageContaining("participant 'wallet-b' is not in the snapshot");
    }

    @Test
    void calleeWithoutEchoFailsTheReadAtAnyDepth() throws IOException {
        HttpServer plain = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        plain.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        plain.start();
        try {
            assertThatThrownBy(() ->
                            read(() -> front.call(a, "via/" + plain.getAddress().getPort() + "/jdbc")))
                    .hasMessageContaining("did not confirm the snapshot")
                    .hasMessageContaining("It has no starter");
        } finally {
            plain.stop(0);
        }
    }

    @Test
    void unlistedHostIsNotCalled() {
        assertThatThrownBy(() -> read(() -> front.client()
                        .get()
                        .uri("http://localhost:" + a.port() + "/jdbc")
                        .retrieve()
                        .toBodilessEntity()))
                .hasMessageContaining("concordat.propagation.hosts");
    }

    @Test
    void threadWithoutContextFailsTheRead() {
        for (Runnable work : List.<Runnable>of(
                () -> a.call(b, "jdbc"), () -> a.bean(WalletController.class).read("jdbc"))) {
            assertThatThrownBy(() -> read(
                            a,
                            BOTH,
                            () -> Thread.ofPlatform()
                                    .start(() -> WalletController.swallow(work))
                                    .join(LIMIT)))
                    .hasMessageContaining("has no transaction context");
        }
    }

    @Test
    void readCannotJoinAWritingTransaction() {
        assertThatThrownBy(() -> read(front, GlobalTransactionOptions.DEFAULTS, () -> read(() -> 0)))
                .hasMessageContaining("cannot join");
    }

    @Test
    void snapshotsAreReleasedAtTheTimeout() {
        assertThatThrownBy(() -> read(front, BOTH.withTimeout(Duration.ofSeconds(1)), () -> {
                    snapshotsAreReleased();
                    return front.call(a, "jdbc");
                }))
                .isInstanceOf(SnapshotUnavailableException.class);
    }

    @Test
    void failureOfTheApplicationPropagatesUnchanged() {
        assertThatThrownBy(() -> read(() -> front.call(a, "unknown"))).isInstanceOf(HttpServerErrorException.class);
    }

    @Test
    void everyDataSourceOfAServiceIsInTheSnapshot() throws Exception {
        Database[] databases = {createDatabase(), createDatabase()};
        Stream.of(databases).forEach(database -> Schemas.migrate(database, "create table item (id int primary key)"));
        try (WalletService service = WalletService.start("two-databases", null, true, coordinators, databases)) {
            List<Long> counts = read(
                    service,
                    BOTH.withSnapshot("*"),
                    () -> Stream.of(databases)
                            .map(database -> {
                                execute(database, "insert into item values (1)");
                                return JdbcClient.create(service.context().getBean(database.name(), DataSource.class))
                                        .sql("select count(*) from item")
                                        .query(Long.class)
                                        .single();
                            })
                            .toList());

            assertThat(counts).containsExactly(0L, 0L);
            snapshotsAreReleased();
        }
    }

    @Test
    void participantWithoutConsentFailsTheRead() {
        GlobalTransactionTemplate template = closeLater(
                        WalletService.start("private", null, false, coordinators, createDatabase()))
                .bean(GlobalTransactionTemplate.class);

        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThatThrownBy(() -> template.execute(BOTH.withSnapshot("private"), transaction -> 0))
                                .isInstanceOf(SnapshotUnavailableException.class)
                                .hasMessageContainingAll("private", "concordat.participant.snapshots"));
    }

    @Test
    void cachePutDoesNotStoreTheSnapshot() throws Exception {
        assertThat(read(() -> {
                    transfer();
                    return front.call(a, "cache-put");
                }))
                .isEqualTo(100);

        assertThat(front.call(a, "cacheable")).isEqualTo(99);
    }

    @Test
    void commonPoolTaskWithoutContextFailsTheRead() {
        assertThat(front.call(a, "common-pool")).isEqualTo(100);

        assertThatThrownBy(() -> read(() -> front.call(a, "common-pool")))
                .hasMessageContaining("has no transaction context");
        assertThatThrownBy(() -> read(() -> WalletController.onCommonPool(() -> front.call(a, "jdbc"))))
                .hasMessageContaining("has no transaction context");
    }

    @Test
    void wrappedCommonPoolTaskReadsTheSnapshot() throws Exception {
        assertThat(read(() -> {
                    transfer();
                    return WalletController.onCommonPool(
                            GlobalTransactionContext.wrapSupplier(() -> front.call(a, "jdbc")));
                }))
                .isEqualTo(100);
    }

    interface FeignWallet {
        @RequestLine("GET /jdbc")
        String balance();
    }

    @Test
    void feignAndJdkClientsCarryTheSnapshot() throws Exception {
        String url = "http://127.0.0.1:" + secondB.port();
        OutgoingCalls calls = front.bean(OutgoingCalls.class);
        FeignWallet feign =
                Feign.builder().addCapability(new FeignPropagation(calls)).target(FeignWallet.class, url);
        HttpClient jdk = new PropagatingHttpClient(closeLater(HttpClient.newHttpClient()), calls);
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/find")).build();

        List<String> seen = read(() -> {
            transfer();
            return List.of(
                    feign.balance(),
                    jdk.send(request, BodyHandlers.ofString()).body(),
                    jdk.sendAsync(request, BodyHandlers.ofString()).get().body());
        });

        assertThat(seen).containsOnly("100");
    }

    @Test
    void showsConversationsAndOwnBranchesWhoseCompletionWasNotAwaited() throws Exception {
        GlobalTransactionTemplate template = a.bean(GlobalTransactionTemplate.class);
        WalletController own = a.bean(WalletController.class);
        long expected = 100;
        for (Prepare prepare : List.of(Prepare.ON_RETURN, Prepare.ON_REQUEST)) {
            GlobalTransactionOptions options = GlobalTransactionOptions.DEFAULTS
                    .withAwaitCompletion(Duration.ZERO)
                    .withPrepare(prepare);

            template.execute(options, transaction -> own.add(1));
            assertThat(read(() -> front.call(a, "jdbc"))).isEqualTo(++expected);

            template.execute(options, transaction -> own.add(1) + a.call(b, "add/2"));
            assertThat(read(() -> List.of(front.call(a, "jdbc"), front.call(b, "jdbc"))))
                    .containsOnly(++expected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "read-only", "query"})
    void tableThatIsTruncatedDuringTheReadFailsIt(String style) {
        assertThatThrownBy(() -> read(() -> {
                    execute(databaseA, "truncate table wallet", "insert into wallet values (1, 100)");
                    return WalletController.swallow(() -> front.call(a, style));
                }))
                .isInstanceOf(SnapshotUnavailableException.class)
                .hasMessageContaining("truncated");
    }
}
