package dev.concordat.verification.guide;

import static dev.concordat.verification.guide.Shop.GUIDE;
import static dev.concordat.verification.guide.Shop.available;
import static dev.concordat.verification.guide.Shop.insertOrders;
import static dev.concordat.verification.guide.Shop.invoke;
import static dev.concordat.verification.guide.Shop.jdbc;
import static dev.concordat.verification.guide.Shop.paid;
import static dev.concordat.verification.guide.Shop.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.retry.TransientFailures;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;

/** Compiles the code of the checklist for running services, and runs it with and without each remedy. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RunningServicesIT {

    private static final Page CHECKLIST = Page.of("start/differences.md");
    private static final String SERIALIZATION_FAILURE = "40001";
    private static final String CHECK_VIOLATION = "23514";

    private final Database stockDatabase = SharedServers.shared().createDatabase("checklist_stock");
    private final Shop shop;
    private final ConfigurableApplicationContext stock;
    private final ConfigurableApplicationContext orders;

    RunningServicesIT(@TempDir Path directory) throws IOException {
        shop = new Shop(directory);
        compileStock();
        compileOrders();
        // The guide's read timeout would limit how long the second buyer can wait on a loaded machine.
        shop.configure(Shop.SECRET + "\nspring.http.clients.read-timeout=1m\nconcordat.participant.lock-timeout=1m");
        stock = shop.start(stockDatabase, "unused", "Reservations", "LockingReservations", "VersionedReservations");
        orders = shop.start(
                SharedServers.shared().createDatabase("checklist_orders"), url(stock), "Orders", "EarlierOrders");
    }

    /** Renames the variants of the guide's controller, so that one service runs them all. */
    private void compileStock() throws IOException {
        String controller = GUIDE.blockWith("class Reservations");
        shop.compile("Reservations", controller);
        shop.compile("LockingRepository", locking(CHECKLIST.blockWith("interface ItemRepository")));
        shop.compile(
                "LockingReservations",
                locking(replaceLastMethod(controller, "@PostMapping", CHECKLIST.blockWith("void reserve"))));
        shop.compile("VersionedItem", versioned(CHECKLIST.blockWith("class Item ")));
        shop.compile(
                "VersionedItemRepository",
                versioned("public interface ItemRepository extends CrudRepository<Item, String> {}"));
        shop.compile("VersionedReservations", versioned(controller));
    }

    private void compileOrders() throws IOException {
        String service = replaceLastMethod(
                GUIDE.blockWith("class Orders"), "@GlobalTransactional", CHECKLIST.blockWith("void pay"));
        shop.compile("Orders", "@EnableResilientMethods " + service);
        shop.compile(
                "EarlierOrders",
                service.replace("Orders", "EarlierOrders")
                        .replace("predicate = TransientFailures", "includes = ConcurrencyFailureException"));
    }

    private static String replaceLastMethod(String type, String firstAnnotation, String method) {
        return type.substring(0, type.lastIndexOf(firstAnnotation)) + method + "}";
    }

    private static String locking(String code) {
        return code.replace("ItemRepository", "LockingRepository")
                .replace("Reservations", "LockingReservations")
                .replace("/reservations", "/locking");
    }

    private static String versioned(String code) {
        return code.replaceAll("\\b(Item|Reservations)", "Versioned$1").replace("/reservations", "/versioned");
    }

    @BeforeEach
    void resetRows() {
        jdbc(stock).execute("""
                drop function if exists fail_once cascade;
                delete from item;
                delete from versioned_item;
                insert into item (name, available) values ('book', 10);
                insert into versioned_item (name, version, available) values ('book', 0, 10)""");
        insertOrders(orders);
    }

    @AfterAll
    void stop() throws IOException {
        orders.close();
        stock.close();
        shop.close();
    }

    @Test
    void secondUpdateAfterAPlainReadIsRejected() {
        CompletableFuture<Void> second = buyBeforeTheFirstBuyerCommits("/reservations/book");

        assertThatThrownBy(second::join)
                .hasCauseInstanceOf(HttpServerErrorException.class)
                .matches(new TransientFailures());
        assertThat(available(stock, "item")).isEqualTo(9);
    }

    @Test
    void lockingReadKeepsBothUpdates() {
        buyBeforeTheFirstBuyerCommits("/locking/book").join();

        assertThat(available(stock, "item")).isEqualTo(8);
    }

    @Test
    void versionRejectsTheSecondUpdate() {
        CompletableFuture<Void> second = buyBeforeTheFirstBuyerCommits("/versioned/book");

        assertThatThrownBy(second::join)
                .hasCauseInstanceOf(HttpServerErrorException.class)
                .matches(new TransientFailures());
        assertThat(available(stock, "versioned_item")).isEqualTo(9);
    }

    @Test
    void onlyTheClockTimestampAdvancesBetweenLocalTransactions() {
        assertThat(advances("now()")).isFalse();
        assertThat(advances("clock_timestamp()")).isTrue();
    }

    private boolean advances(String time) {
        TransactionTemplate local = orders.getBean(TransactionTemplate.class);
        String query = "update purchase set status = 'PAID' where id = 1 returning " + time + "::text";
        return orders.getBean(GlobalTransactionTemplate.class)
                .execute(transaction -> !Objects.equals(
                        local.execute(first -> jdbc(orders).queryForObject(query, String.class)),
                        local.execute(second -> jdbc(orders).queryForObject(query, String.class))));
    }

    @Test
    void predicateRetriesASerializationFailureAtThePrepare() {
        failFirstPrepareWith(SERIALIZATION_FAILURE);

        invoke(orders.getBean("orders"), "pay", 1L);

        assertThat(prepares()).isEqualTo(2);
        assertThat(paid(orders)).containsExactly(1L);
        assertThat(available(stock, "item")).isEqualTo(9);
    }

    @Test
    void predicateDoesNotRetryAViolatedConstraint() {
        failFirstPrepareWith(CHECK_VIOLATION);

        assertAborts("orders");
    }

    @Test
    void retryOfConcurrencyFailuresMissesASerializationFailureAtThePrepare() {
        failFirstPrepareWith(SERIALIZATION_FAILURE);

        assertAborts("earlierOrders");
    }

    @Test
    void onlyAReadOnlyRequiresNewReadsTheOldValue() {
        orders.getBean(GlobalTransactionTemplate.class)
                .execute(transaction -> orders.getBean(TransactionTemplate.class)
                        .execute(local -> {
                            jdbc(orders).update("update purchase set status = 'PAID' where id = 1");

                            assertThat(readPaid(TransactionDefinition.PROPAGATION_REQUIRES_NEW))
                                    .isEmpty();
                            assertThat(readPaid(TransactionDefinition.PROPAGATION_NOT_SUPPORTED))
                                    .containsExactly(1L);
                            try (EntityManager second =
                                    orders.getBean(EntityManagerFactory.class).createEntityManager()) {
                                return assertThat(second.createNativeQuery("select status from purchase where id = 1")
                                                .getSingleResult())
                                        .isEqualTo("PAID");
                            }
                        }));
    }

    private List<Long> readPaid(int propagation) {
        TransactionTemplate template = new TransactionTemplate(orders.getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation);
        template.setReadOnly(true);
        return template.execute(local -> paid(orders));
    }

    /** Commits the first buyer once the second, whose result this returns, waits for its row. */
    private CompletableFuture<Void> buyBeforeTheFirstBuyerCommits(String path) {
        GlobalTransactionTemplate template = orders.getBean(GlobalTransactionTemplate.class);
        RestClient client =
                orders.getBean(RestClient.Builder.class).baseUrl(url(stock)).build();
        Runnable buy = () -> client.post().uri(path).retrieve().toBodilessEntity();
        Runnable secondBuyer = () -> template.execute(transaction -> {
            buy.run();
            return path;
        });
        // In a list, because the decision would wait for a future that the callback returns.
        return template.execute(transaction -> {
                    buy.run();
                    CompletableFuture<Void> second =
                            CompletableFuture.runAsync(GlobalTransactionContext.outside(secondBuyer));
                    await().atMost(Duration.ofSeconds(25)).until(this::isStockWaitingForARow);
                    return List.of(second);
                })
                .get(0);
    }

    private boolean isStockWaitingForARow() {
        return !SharedServers.query(
                        stockDatabase,
                        "select pid from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'")
                .isEmpty();
    }

    /** A deferred trigger runs at the prepare. A sequence counts its runs, because an abort does not reset it. */
    private void failFirstPrepareWith(String sqlState) {
        jdbc(stock).execute("""
                drop sequence if exists prepares;
                create sequence prepares;
                create function fail_once() returns trigger language plpgsql as $$
                begin
                  if nextval('prepares') = 1 then
                    raise exception 'the first prepare fails' using errcode = '%s';
                  end if;
                  return null;
                end $$;
                create constraint trigger fail_once after update on item initially deferred
                  for each row execute function fail_once()""".formatted(sqlState));
    }

    private int prepares() {
        return Objects.requireNonNull(jdbc(stock).queryForObject("select nextval('prepares') - 1", Integer.class));
    }

    private void assertAborts(String bean) {
        assertThatThrownBy(() -> invoke(orders.getBean(bean), "pay", 1L))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        aborted -> assertThat(aborted.reason()).isEqualTo("vote-refused"));
        assertThat(prepares()).isEqualTo(1);
        assertThat(paid(orders)).isEmpty();
        assertThat(available(stock, "item")).isEqualTo(10);
    }
}
