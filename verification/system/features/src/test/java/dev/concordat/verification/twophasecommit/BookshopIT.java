package dev.concordat.verification.twophasecommit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.verification.bookshop.BranchStoreClient;
import dev.concordat.verification.bookshop.Checkout;
import dev.concordat.verification.bookshop.Checkout.Work;
import dev.concordat.verification.bookshop.Notices;
import dev.concordat.verification.bookshop.Sales;
import dev.concordat.verification.bookshop.Tenant;
import dev.concordat.verification.site.ClientConfiguration;
import dev.concordat.verification.site.Deployment;
import dev.concordat.verification.site.Gateway;
import dev.concordat.verification.site.Host;
import dev.concordat.verification.site.SecurityConfiguration;
import dev.concordat.verification.site.SharedServers;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/**
 * Tests an ordinary application that adds only the starter, the coordinator's URL and the annotation. It is {@linkplain
 * Deployment deployed} as a shop and a worker without a web server, which call a branch store behind nginx.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class BookshopIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    /** The tables that a sale writes at the branch store. */
    private static final List<String> SOLD = List.of("usual.receipt", "usual.sale", "warehouse.receipt");
    /** The tables that a sale writes if it uses only the default database. */
    private static final List<String> SOLD_USUALLY = List.of("usual.receipt", "usual.sale");

    private static final String ROLE = "bookshop_tenant";
    private static final AtomicInteger BOOKS = new AtomicInteger();

    private final SharedServers sharedServers = SharedServers.shared();
    private Gateway gateway;
    private URI branchUrl;
    private Shops shop;
    private Shops branch;
    private Checkout checkout;
    private Sales sales;

    @BeforeAll
    void start() {
        sharedServers.createRole(ROLE);
        Deployment ofBranch = new Deployment(Host.STOCK, "/branch");
        gateway = new Gateway(List.of(ofBranch.url()));
        branchUrl = gateway.urls().getFirst();
        branch = Shops.deployed("branch", sharedServers, ofBranch.settings(), branchUrl);
        shop = Shops.deployed(
                "shop",
                sharedServers,
                new Deployment(Host.SHOP, "/shop/").settings(ClientConfiguration.class),
                branchUrl);
        checkout = shop.bean(Checkout.class);
        sales = shop.bean(Sales.class);
    }

    @AfterAll
    void stop() {
        shop.close();
        branch.close();
        gateway.close();
    }

    @AfterEach
    void assertNothingPrepared() {
        await().atMost(LIMIT).until(() -> sharedServers.prepared().isEmpty());
    }

    private static String book() {
        return "book-" + BOOKS.incrementAndGet();
    }

    private static void failing() {
        throw new IllegalStateException("changed my mind");
    }

    private void buyAndFail(Work work) {
        assertThatThrownBy(() -> checkout.buy(() -> {
                    work.run();
                    failing();
                }))
                .hasMessage("changed my mind");
    }

    /** Asserts that the work leaves no rows if the transaction fails, and all expected rows if it commits. */
    private void assertAtomic(Work work, String book, List<String> shopRows, List<String> ofBranch) throws Exception {
        buyAndFail(work);
        assertNothingPrepared();
        assertThat(shop.traces(book)).isEmpty();
        assertThat(branch.traces(book)).isEmpty();

        checkout.buy(work);

        assertNothingPrepared();
        assertThat(shop.traces(book)).isEqualTo(shopRows);
        assertThat(branch.traces(book)).isEqualTo(ofBranch);
    }

    /** Guards the deployment: the other tests would also pass if Spring Security were off. */
    @Test
    void branchRejectsARequestWithoutCsrfToken() {
        String book = book();
        RestClient.RequestBodySpec request = RestClient.builder()
                .requestFactory(new SimpleClientHttpRequestFactory())
                .build()
                .post()
                .uri(branchUrl + "/sales/" + book)
                .headers(headers -> {
                    headers.setAll(SecurityConfiguration.CREDENTIALS);
                    headers.remove("X-XSRF-TOKEN");
                });

        assertThatThrownBy(() -> request.retrieve().toBodilessEntity())
                .isInstanceOf(HttpClientErrorException.Forbidden.class);
        assertThat(branch.traces(book)).isEmpty();
    }

    @Test
    void workerWithoutWebServerCommitsInAllDatabases() throws Exception {
        String book = book();
        try (Shops worker =
                Shops.deployed("bookworker", sharedServers, Deployment.worker(ClientConfiguration.class), branchUrl)) {
            worker.bean(Checkout.class).buy(() -> {
                worker.bean(Sales.class).sell(book);
                worker.bean(BranchStoreClient.class).sell(book, BranchStoreClient.ClientKind.FEIGN);
            });

            assertThat(worker.traces(book)).isEqualTo(SOLD_USUALLY);
        }
        assertNothingPrepared();
        assertThat(branch.traces(book)).isEqualTo(SOLD);
    }

    @Test
    void enlistsAllDatabasesOfAService() throws Exception {
        String book = book();
        assertAtomic(
                () -> {
                    sales.sell(book);
                    sales.writeToWarehouse(book);
                },
                book,
                SOLD,
                List.of());
    }

    /** Otherwise a read-modify-write would undo the previous commit, which with JPA affects every modified entity. */
    @Test
    void eachTransactionSeesThePreviousCommitInAllDatabases() throws Exception {
        String first = book();
        for (int i = 0; i < 30; i++) {
            checkout.buy(() -> {
                sales.sell(first + "-" + soldOf(first, shop));
                shop.bean(BranchStoreClient.class)
                        .sell(first + "-" + soldOf(first, branch), BranchStoreClient.ClientKind.REST_CLIENT);
            });
        }

        for (Shops each : List.of(shop, branch)) {
            assertThat(each.sales())
                    .filteredOn(book -> book.startsWith(first + "-"))
                    .doesNotHaveDuplicates();
        }
    }

    private static long soldOf(String first, Shops shops) {
        return shops.sales().stream()
                .filter(book -> book.startsWith(first + "-"))
                .count();
    }

    @Test
    void enlistsTheDatabaseOfEachTenant() throws Exception {
        String book = book();
        assertAtomic(
                () -> {
                    Tenant.runAs("a", () -> sales.writeToTenant(book));
                    Tenant.runAs("b", () -> sales.writeToTenant(book));
                },
                book,
                List.of("tenant_a.receipt", "tenant_b.receipt"),
                List.of());
    }

    @ParameterizedTest
    @EnumSource(BranchStoreClient.ClientKind.class)
    void propagatesTheTransactionWithEveryHttpClient(BranchStoreClient.ClientKind client) throws Exception {
        String book = book();
        BranchStoreClient calls = shop.bean(BranchStoreClient.class);
        assertAtomic(() -> calls.sell(book, client), book, List.of(), SOLD);
    }

    @Test
    void enlistsEightConcurrentCalls() throws Exception {
        String book = book();
        BranchStoreClient calls = shop.bean(BranchStoreClient.class);
        Notices notices = shop.bean(Notices.class);
        List<String> eightfold = new ArrayList<>(Collections.nCopies(8, SOLD).stream()
                .flatMap(List::stream)
                .sorted()
                .toList());
        assertAtomic(
                () -> CompletableFuture.allOf(IntStream.range(0, 8)
                                .mapToObj(i -> notices.runAsync(
                                        () -> calls.sell(book, BranchStoreClient.ClientKind.REST_CLIENT)))
                                .toArray(CompletableFuture<?>[]::new))
                        .join(),
                book,
                List.of(),
                eightfold);
    }

    @Test
    void enlistsWorkInAnAsyncMethod() throws Exception {
        String book = book();
        Notices notices = shop.bean(Notices.class);
        assertAtomic(() -> notices.sellAsync(book).join(), book, SOLD_USUALLY, List.of());
    }

    @Test
    void enlistsACalleeThatWorksInAnotherThread() throws Exception {
        String book = book();
        BranchStoreClient calls = shop.bean(BranchStoreClient.class);
        assertAtomic(() -> calls.sellAsync(book), book, List.of(), SOLD_USUALLY);
    }

    @Test
    void enlistsWritesOfADatabaseFunction() throws Exception {
        String book = book();
        assertAtomic(() -> sales.sellThroughFunction(book), book, List.of("usual.receipt"), List.of());
    }

    @Test
    void enlistsWorkUnderATenantRole() throws Exception {
        String book = book();
        assertAtomic(() -> sales.sellAs(ROLE, book), book, List.of("usual.receipt"), List.of());
    }

    @Test
    void retriedCallTakesEffectOnce() throws Exception {
        String book = book();

        checkout.buy(() -> shop.bean(BranchStoreClient.class).sellAtSecondAttempt(book));

        assertNothingPrepared();
        assertThat(branch.traces(book)).isEqualTo(SOLD_USUALLY);
    }

    @Test
    void retriedTransactionTakesEffectOnce() throws Exception {
        String book = book();
        AtomicInteger attempts = new AtomicInteger();

        checkout.buyWithRetry(() -> {
            sales.sell(book);
            if (attempts.incrementAndGet() == 1) {
                failing();
            }
        });

        assertNothingPrepared();
        assertThat(shop.traces(book)).isEqualTo(SOLD_USUALLY);
    }

    @Test
    void failedCallIsRolledBackEvenIfTheCallerCommits() throws Exception {
        String book = book();

        checkout.buy(() -> {
            sales.sell(book);
            assertThatThrownBy(() -> shop.bean(BranchStoreClient.class).sellAndFail(book))
                    .isInstanceOf(RuntimeException.class);
        });

        assertNothingPrepared();
        assertThat(shop.traces(book)).isEqualTo(SOLD_USUALLY);
        assertThat(branch.traces(book)).isEmpty();
    }

    @Test
    void noVoteIsLostToARedirect() throws Exception {
        String book = book();
        boolean committed;
        try {
            checkout.buy(() -> {
                sales.sell(book);
                shop.bean(BranchStoreClient.class).sellAndRedirect(book);
            });
            committed = true;
        } catch (GlobalTransactionAbortedException | RestClientException refused) {
            committed = false;
        }

        assertNothingPrepared();
        assertThat(shop.traces(book)).isEqualTo(committed ? SOLD_USUALLY : List.of());
        assertThat(branch.traces(book)).isEqualTo(committed ? SOLD_USUALLY : List.of());
    }

    @Test
    void requiresNewLocalTransactionSurvivesGlobalRollback() {
        String book = book();
        String noted = book();
        assertThatThrownBy(() -> checkout.buyInLocalTransaction(() -> {
                    sales.sell(book);
                    sales.writeInNewTransaction(noted);
                    failing();
                }))
                .hasMessage("changed my mind");

        assertNothingPrepared();
        assertThat(shop.traces(book)).isEmpty();
        assertThat(shop.traces(noted)).containsExactly("usual.receipt");
    }

    @Test
    void listenersReceiveOnlyEventsOfCommittedTransactions() throws Exception {
        String book = book();
        String other = book();
        checkout.buy(() -> sales.sell(book));
        buyAndFail(() -> sales.sell(other));

        await().atMost(LIMIT).until(() -> shop.bean(Notices.class).received().contains(book));
        assertNothingPrepared();
        assertThat(shop.bean(Notices.class).received()).doesNotContain(other);
    }

    @Test
    void cachedReadsDoNotAffectTheTransaction() throws Exception {
        String book = book();
        Notices notices = shop.bean(Notices.class);
        assertAtomic(
                () -> {
                    assertThat(notices.title(book)).endsWith(book);
                    sales.sell(book);
                },
                book,
                SOLD_USUALLY,
                List.of());
    }
}
