package dev.concordat.verification.boot35.dubbo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.retry.TransientFailures;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.stream.StreamObserver;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.annotation.DubboReference;
import org.apache.dubbo.rpc.RpcContext;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.RpcStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.ImportResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;

/** A shop  calls two instances of a stock service. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class DubboTest {

    private static final GlobalTransactionOptions DEFAULTS = GlobalTransactionOptions.DEFAULTS;
    private static final GlobalTransactionOptions EARLY = DEFAULTS.withPrepare(Prepare.ON_RETURN);

    private static final String SECRET = "concordat.propagation.secrets=" + UUID.randomUUID();

    private final List<AutoCloseable> started = new ArrayList<>();
    private Node shop;
    private Node stock;
    private Node otherStock;
    private Facade facade;

    @ImportResource("classpath:dubbo-reference.xml")
    static class Shop {

        @DubboReference(url = "${stock.url}")
        Stock annotated;

        @DubboReference(scope = "local")
        Stock inJvm;
    }

    private static final class PlannedException extends RuntimeException {}

    @BeforeAll
    void start() {
        LocalPostgres server = own(LocalPostgres.start());
        URI coordinator = own(new InMemoryCoordinator("concordat")).url();
        Database items = server.createDatabase();
        String drain = "concordat.participant.drain=1m";
        stock = own(new Node("stock", items, coordinator, Node.Application.class, drain, SECRET));
        otherStock = own(new Node("stock", items, coordinator, Node.Application.class, drain, SECRET));
        facade = own(new Facade(stock.url("dubbo")));
        shop = own(new Node(
                "shop",
                server.createDatabase(),
                coordinator,
                Shop.class,
                SECRET,
                "concordat.propagation.excluded-hosts=ids," + Stock.class.getName() + "/addUnique",
                "stock.url=" + stock.url("tri")));
    }

    private <T extends AutoCloseable> T own(T resource) {
        started.add(0, resource);
        return resource;
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable resource : started) {
            resource.close();
        }
    }

    @BeforeEach
    void reset() {
        Stream.of(shop, stock)
                .forEach(node ->
                        node.bean(JdbcClient.class).sql("delete from items").update());
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void aProviderDoesNotCountAsTheApplicationsOwnWork(String protocol) {
        assertThat(shop.refer(stock.url(protocol)).add("remote")).isEqualTo("true");
    }

    @ParameterizedTest
    @CsvSource({"dubbo, deadlock, true", "tri, deadlock, true", "dubbo, version, true", "dubbo, wrapped, false"})
    void onlyAConflictIsTransient(String protocol, String request, boolean expected) {
        Stock remote = shop.refer(stock.url(protocol));

        Throwable thrown = catchThrowable(() -> commit(DEFAULTS, () -> remote.add(request)));

        assertThat(thrown).isNotNull();
        assertThat(TransientFailures.isTransient(thrown)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"dubbo, plain", "tri, plain", "dubbo, async-context", "tri, async-context"})
    void aCallCommitsAndAbortsWithItsTransaction(String protocol, String item) {
        Stock remote = shop.refer(stock.url(protocol));

        assertAtomic(() -> remote.add(item), stock, item);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void anUnsignedCallIsRefusedAndAbortsDespiteAFallback(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));
        Runnable unsigned = () -> {
            BranchScope.current().orElseThrow().setPolicy(ScopePolicy.DEFAULT, false);
            addIgnoringFailure(remote, "count");
        };

        assertAborts("invalid-signature", DEFAULTS, unsigned);
        assertThatThrownBy(() -> commit(DEFAULTS.withSnapshot("stock"), unsigned))
                .hasMessageContaining("has no signature");
    }

    @Test
    void referencesFromAnnotationsAndXmlParticipate() {
        assertAtomic(
                () -> {
                    shop.bean(Shop.class).annotated.add("annotated");
                    shop.bean("fromXml", Stock.class).add("xml");
                },
                stock,
                "annotated",
                "xml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void theDecisionWaitsForFuturesAndTheirStages(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));

        assertAtomic(
                () -> {
                    var unused = remote.addLater("first").thenCompose(added -> remote.addLater("second"));
                },
                stock,
                "first",
                "second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void transactionsThatUpdateOneRowAndCallAgainAllCommit(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));
        stock.bean(JdbcClient.class).sql("insert into items values ('')").update();
        ExecutorService callers = Executors.newCachedThreadPool();
        try {
            Stream.generate(() -> CompletableFuture.runAsync(
                            () -> commit(DEFAULTS, () -> List.of("sell", "sell").forEach(remote::add)), callers))
                    .limit(32)
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            callers.shutdownNow();
        }
        abort(() -> remote.add("sell"));
        assertThat(items(stock)).containsExactly("+".repeat(64));
    }

    @Test
    void anInJvmCallIsAMethodCall() {
        Stock local = shop.bean(Shop.class).inJvm;

        assertAtomic(
                () -> shop.bean(TransactionTemplate.class).executeWithoutResult(status -> local.add("sync")),
                shop,
                "sync");
        reset();
        assertAtomic(() -> local.addLater("future").join(), shop, "future");
    }

    @ParameterizedTest
    @CsvSource({"dubbo, thrown", "tri, thrown", "dubbo, wrapped", "tri, wrapped"})
    void aFailedCallIsUndoneAlone(String protocol, String item) {
        Stock remote = shop.refer(stock.url(protocol));

        commit(DEFAULTS, () -> {
            remote.add("kept");
            assertThatThrownBy(() -> remote.add(item)).hasMessageContaining("planned");
        });
        commit(EARLY, () -> assertThatThrownBy(() -> remote.add(item)).hasMessageContaining("planned"));

        assertThat(items(stock)).containsExactly("kept");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void providerLogsWithTheIdAndAnAbortNamesTheFailedCall(String protocol, CapturedOutput output) {
        Stock remote = shop.refer(stock.url(protocol));

        commit(
                DEFAULTS,
                () -> assertThat(remote.add("logged-id"))
                        .isEqualTo(GlobalTransactionContext.current()
                                .orElseThrow()
                                .id()
                                .value()));
        assertThat(remote.add("logged-id")).isEqualTo("null");

        // Repeated, because the aborts of earlier tests may have reached the rate limit of the log.
        await().pollInSameThread().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThatThrownBy(() -> commit(DEFAULTS, () -> remote.add("thrown")))
                    .hasMessageContaining("planned");
            assertThat(output).contains("the Dubbo call " + Stock.class.getName() + "/add to stock failed with ");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void anUndoneCallThatAFilterTurnsIntoAResultAborts(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));

        assertAborts(
                "undone-call", DEFAULTS, () -> assertThat(remote.add("hidden")).isEqualTo("code 17"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void aFailedFutureIsUndoneAlone(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));

        commit(DEFAULTS, () -> {
            remote.add("kept");
            assertThatThrownBy(remote.addLater("thrown")::join).hasMessageContaining("planned");
        });

        assertThat(items(stock)).containsExactly("kept");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void aProvidersRefusalKeepsItsTypeAndAborts(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));

        assertAborts(
                "branch-refused",
                DEFAULTS,
                () -> assertThatThrownBy(() -> remote.add("refused"))
                        .isInstanceOf(BranchRefusedException.class)
                        .hasMessageContaining("Stock.add refused the call"));
    }

    @Test
    void aResponseFromAThreadWithoutTheContextAborts() {
        Stock remote = shop.refer(stock.url("dubbo"));

        assertThatThrownBy(
                        () -> commit(DEFAULTS, () -> remote.addLater("unseen").join()))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("responded from another thread");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void aCallBackToTheInitiatorIsAtomic(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));
        stock.bean(StockService.class).next = stock.refer(shop.url(protocol));

        assertAtomic(() -> remote.add("nested back"), shop, "back");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void attachmentsReachNoOtherCall(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));
        stock.bean(StockService.class).next = stock.refer(otherStock.url(protocol));

        abort(() -> {
            assertThat(remote.add("context")).isEqualTo("true false");
            assertThat(RpcContext.getClientResponseContext()
                            .getObjectAttachments()
                            .keySet())
                    .noneMatch(name -> name.startsWith("concordat-"));
            remote.add("outside");
        });
        RpcContext.getClientAttachment().setAttachment("Concordat-Transaction", "copied");

        assertThat(remote.add("context")).isEqualTo("false false");
        assertThat(items(stock)).containsExactly("independent");
    }

    @ParameterizedTest
    @CsvSource({"dubbo, roundrobin", "tri, roundrobin", "dubbo, consistenthash"})
    void aConversationFindsItsInstance(String protocol, String balancer) {
        Stock remote = shop.refer(both(protocol), "loadbalance", balancer);

        commit(DEFAULTS, () -> {
            for (int i = 0; i < 4; i++) {
                remote.add("sync " + i);
                remote.addLater("future " + i).join();
            }
            assertThat(remote.add("count")).isEqualTo("8");
        });

        assertThat(items(stock)).hasSize(8);
    }

    @ParameterizedTest
    @CsvSource({"dubbo, failover", "tri, failover", "dubbo, failsafe", "dubbo, failback"})
    void aTimeoutAbortsWhateverTheClusterDoes(String protocol, String cluster) {
        Stock remote = impatient(protocol, "cluster", cluster);

        stalling(() -> assertAborts("lost-call", EARLY, () -> addIgnoringFailure(remote, "slow")));

        assertThat(items(stock)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void aCallOverTheExecutesLimitFailsOver(String protocol) {
        Stock any = shop.refer(both(protocol), "loadbalance", "roundrobin");

        atTheLimit(protocol, () -> List.of("a", "b", "c").forEach(item -> commit(DEFAULTS, () -> any.add(item))));

        assertThat(items(stock)).containsExactlyInAnyOrder("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void aCallOverTheExecutesLimitFailsAloneAndKeepsTheLimit(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));

        commit(DEFAULTS, () -> {
            remote.add("kept");
            atTheLimit(
                    protocol,
                    () -> assertThatThrownBy(() -> remote.add("rejected"))
                            .isInstanceOf(RpcException.class)
                            .hasMessageContaining("executes"));
        });

        assertThat(items(stock)).containsExactly("kept");
        assertNoCallIsCounted(protocol);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void aCallThatMissesItsHolderKeepsTheExecutesLimit(String protocol) {
        Stock holder = shop.refer(otherStock.url(protocol));
        Stock any = shop.refer(both(protocol), "loadbalance", "roundrobin");

        commit(DEFAULTS, () -> List.of(holder, any, any).forEach(remote -> remote.add("plain")));

        assertNoCallIsCounted(protocol);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void aCallThatNeverConnectedFailsAlone(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));
        Stock stopped = shop.refer(protocol + "://" + ClosedPort.ADDRESS, "check", "false");

        for (GlobalTransactionOptions options : List.of(DEFAULTS, EARLY)) {
            commit(options, () -> {
                remote.add("kept " + options.prepare());
                assertThatThrownBy(() -> stopped.add("plain")).isInstanceOf(RpcException.class);
            });
        }

        assertThat(items(stock)).hasSize(2);
    }

    @Test
    void aMockDoesNotHideATimeout() {
        Stock remote = shop.refer(stock.url("dubbo"), "timeout", "300", "retries", "0", "mock", "return mocked");

        stalling(() -> assertAborts("lost-call", EARLY, () -> addIgnoringFailure(remote, "slow")));
    }

    @Test
    void aToleratedTimeoutCommitsOnlyTheRetry() {
        Stock remote = impatient("dubbo", "cluster", "failover");

        stalling(() -> commit(EARLY.withTolerateLostCalls(true), () -> remote.add("slow")));

        assertThat(items(stock)).containsExactly("slow");
    }

    @Test
    void aConversationCannotCommitTheWriteOfALostCall() {
        Stock remote = shop.refer(stock.url("dubbo"));
        Stock once = shop.refer(stock.url("dubbo"), "timeout", "300", "retries", "0");

        assertAborts("lost-call", DEFAULTS.withTolerateLostCalls(true), () -> {
            remote.add("first");
            stalling(() -> assertThatThrownBy(() -> once.add("slow")).isInstanceOf(RpcException.class));
            await().pollInSameThread().until(() -> remote.add("count").equals("2"));
        });

        assertThat(items(stock)).isEmpty();
    }

    @Test
    void aCancelledFutureAborts() {
        Stock remote = shop.refer(stock.url("dubbo"));

        assertAborts(
                "lost-call",
                DEFAULTS,
                () -> stalling(() -> remote.addLater("slow").cancel(true)));
    }

    @ParameterizedTest
    @CsvSource({"cluster, broadcast, broadcast", "cluster, forking, forking", "add.return, false, one-way"})
    void callsWithoutOneResponseAreRefused(String parameter, String value, String reason) {
        Stock remote = shop.refer(both("dubbo"), parameter, value);

        assertAborts(
                "branch-refused",
                DEFAULTS,
                () -> assertThatThrownBy(() -> remote.add("plain"))
                        .isInstanceOf(BranchRefusedException.class)
                        .hasMessageContaining(reason));

        assertThat(items(stock)).isEmpty();
    }

    @Test
    void aStreamIsRefused() {
        Stock remote = shop.refer(stock.url("tri"));
        StreamObserver<String> ignoring = new StreamObserver<>() {
            @Override
            public void onNext(String message) {}

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        };

        assertAborts(
                "branch-refused",
                DEFAULTS,
                () -> assertThatThrownBy(() -> remote.watch("inside", ignoring)).hasMessageContaining("a stream"));
        remote.watch("unrelated", ignoring);

        await().untilAsserted(() -> assertThat(items(stock)).containsExactly("unrelated"));
    }

    @Test
    void aProviderWithoutTheStarterAborts() {
        Stock remote = shop.refer(facade.url());

        assertThatThrownBy(() -> commit(DEFAULTS, () -> remote.add("ping")))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContainingAll("no-participant", "Add or enable it", "Adding the interface")
                .hasMessageNotContaining("header");
        assertAborts(
                "no-participant",
                DEFAULTS,
                () -> assertThatThrownBy(() -> remote.add("forwarded")).hasMessageContaining("forwarded a global"));
        remote.add("unrelated");

        assertThat(items(stock)).containsExactly("unrelated");
    }

    @Test
    void anExcludedServiceCommitsIndependently() {
        Stock byMethod = shop.refer(stock.url("dubbo"));
        Stock byApplication = shop.refer(stock.url("tri") + "?application=ids");

        abort(() -> {
            byMethod.addUnique("method");
            byApplication.add("application");
        });

        assertThat(items(stock)).containsExactlyInAnyOrder("method", "application");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void aConsistentReadUsesItsSnapshot(String protocol) {
        Stock remote = shop.refer(stock.url(protocol));
        GlobalTransactionOptions snapshot = DEFAULTS.withSnapshot("stock");

        commit(snapshot, () -> {
            GlobalTransactionContext.outside((Runnable) () -> remote.add("later"))
                    .run();
            assertThat(remote.add("count")).isEqualTo("0");
        });

        assertThatThrownBy(() -> commit(snapshot, () -> remote.add("write")))
                .isInstanceOf(GlobalTransactionException.class);
        assertThat(items(stock)).containsExactly("later");
    }

    @Test
    void rejectsACallWithoutTheContext() {
        Stock remote = shop.refer(stock.url("dubbo"));
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            assertThatThrownBy(pool.submit(() -> remote.add("lost"))::get)
                    .hasCauseInstanceOf(IllegalTransactionStateException.class);
        } finally {
            pool.shutdown();
        }

        assertThat(items(stock)).isEmpty();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aProviderThatShutsDownFinishesItsConversationsAndPassesOnNewOnes() {
        Stock leaving = shop.refer(otherStock.url("dubbo"));
        Stock any = shop.refer(both("dubbo"), "loadbalance", "roundrobin");
        Thread shutdown = new Thread(otherStock::close);
        GlobalTransactionOptions separate = DEFAULTS.withPropagation(Propagation.REQUIRES_NEW);

        commit(DEFAULTS, () -> {
            leaving.add("before");
            GlobalTransactionContext.outside((Runnable) shutdown::start).run();
            await().pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> catchThrowable(() -> commit(separate, () -> leaving.add("count"))) != null);
            commit(separate, () -> any.add("new"));
            commit(separate, () -> any.add("new"));
            any.add("during");
        });

        assertThat(items(stock)).containsExactlyInAnyOrder("before", "new", "new", "during");
    }

    private URL exportedUrl(String protocol) {
        ServiceConfig<?> service = stock.bean(ServiceConfig.class);
        return service.getExportedUrls().stream()
                .filter(url -> url.getProtocol().equals(protocol))
                .findFirst()
                .orElseThrow();
    }

    /** Takes all places of the first instance's {@code executes} limit while the work runs. */
    private void atTheLimit(String protocol, Runnable work) {
        URL url = exportedUrl(protocol);
        IntStream.range(0, StockService.EXECUTES).forEach(place -> RpcStatus.beginCount(url, "add"));
        try {
            work.run();
        } finally {
            IntStream.range(0, StockService.EXECUTES).forEach(place -> RpcStatus.endCount(url, "add", 0, true));
        }
    }

    private void assertNoCallIsCounted(String protocol) {
        RpcStatus calls = RpcStatus.getStatus(exportedUrl(protocol), "add");
        await().until(() -> calls.getActive() <= 0);
        assertThat(calls.getActive()).isZero();
    }

    private static void addIgnoringFailure(Stock remote, String request) {
        var unused = catchThrowable(() -> remote.add(request));
    }

    private String both(String protocol) {
        return stock.url(protocol) + ";" + otherStock.url(protocol);
    }

    /** Dubbo applies the cluster only to several addresses. */
    private Stock impatient(String protocol, String parameter, String value) {
        String url = stock.url(protocol);
        return shop.refer(url + ";" + url, "timeout", "300", "retries", "50", parameter, value);
    }

    /** Keeps the next call of {@code "slow"} from responding until the work has ended. */
    private void stalling(Runnable work) {
        StockService service = stock.bean(StockService.class);
        service.stall.release();
        try {
            work.run();
        } finally {
            await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).until(service.resume::hasQueuedThreads);
            service.resume.release();
        }
    }

    private void assertAtomic(Runnable work, Node writer, String... expected) {
        abort(work);
        assertThat(items(writer)).isEmpty();
        commit(DEFAULTS, work);
        assertThat(items(writer)).containsExactlyInAnyOrder(expected);
    }

    private void abort(Runnable work) {
        assertThatThrownBy(() -> commit(DEFAULTS, () -> {
                    work.run();
                    throw new PlannedException();
                }))
                .isInstanceOf(PlannedException.class);
    }

    private void assertAborts(String reason, GlobalTransactionOptions options, Runnable work) {
        assertThatThrownBy(() -> commit(options, work))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        aborted -> assertThat(aborted.reason())
                                .as(aborted.getMessage())
                                .isEqualTo(reason));
    }

    private void commit(GlobalTransactionOptions options, Runnable work) {
        shop.bean(GlobalTransactionTemplate.class).execute(options, transaction -> {
            work.run();
            return true;
        });
    }

    private static List<String> items(Node node) {
        return node.bean(JdbcClient.class)
                .sql("select name from items")
                .query(String.class)
                .list();
    }
}
