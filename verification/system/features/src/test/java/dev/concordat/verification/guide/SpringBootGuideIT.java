package dev.concordat.verification.guide;

import static dev.concordat.verification.guide.Shop.GUIDE;
import static dev.concordat.verification.guide.Shop.SECRET;
import static dev.concordat.verification.guide.Shop.available;
import static dev.concordat.verification.guide.Shop.insertOrders;
import static dev.concordat.verification.guide.Shop.invoke;
import static dev.concordat.verification.guide.Shop.jdbc;
import static dev.concordat.verification.guide.Shop.paid;
import static dev.concordat.verification.guide.Shop.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.HttpServerErrorException;

/** Compiles the JPA code of the README and the guide, and runs it with the guide's settings. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SpringBootGuideIT {

    private static final Page README = Page.of("../README.md");

    private final SharedServers servers = SharedServers.shared();
    private final Shop shop;
    private final ConfigurableApplicationContext stock;
    private final ConfigurableApplicationContext orders;

    SpringBootGuideIT(@TempDir Path directory) throws Exception {
        shop = new Shop(directory);
        String service = GUIDE.blockWith("class Orders");
        shop.compile(
                "Orders", service.substring(0, service.lastIndexOf('}')) + GUIDE.blockWith("void reserveAll") + "}");
        shop.compile("Reservations", GUIDE.blockWith("class Reservations"));
        shop.compile("Mistaken", service.replace("Orders", "Mistaken").replace("@Transactional", ""));
        stock = shop.start(servers.createDatabase("guide_stock"), "unused", "Reservations");
        orders = shop.start(servers.createDatabase("guide_orders"), url(stock), "Orders");
        jdbc(orders).execute("alter table purchase add check (id <> 2 or status <> 'PAID')");
    }

    @BeforeEach
    void resetRows() {
        jdbc(stock).execute("delete from item; insert into item (name, available) values ('book', 10)");
        insertOrders(orders);
    }

    @AfterAll
    void stop() throws IOException {
        orders.close();
        stock.close();
        shop.close();
    }

    @Test
    void readmeHasTheMethodOfTheGuide() {
        assertThat(GUIDE.blockWith("class Orders")).containsIgnoringWhitespaces(README.blockWith("void pay"));
    }

    @Test
    void settersOfBothServicesCommit() {
        call(orders, "pay", 1L);

        assertThat(paid(orders)).containsExactly(1L);
        assertThat(available(stock, "item")).isEqualTo(9);
    }

    @Test
    void failedFlushOfTheOrderUndoesTheReservation() {
        assertThatThrownBy(() -> call(orders, "pay", 2L)).isInstanceOf(DataIntegrityViolationException.class);

        assertThat(paid(orders)).isEmpty();
        assertThat(available(stock, "item")).isEqualTo(10);
    }

    @Test
    void methodThatOnlyCallsIsAtomic() {
        call(orders, "reserveAll", List.of("book", "book"));
        assertThatThrownBy(() -> call(orders, "reserveAll", List.of("book", "unknown")))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(available(stock, "item")).isEqualTo(8);
    }

    @Test
    void serviceDoesNotStartWithoutTheLocalAnnotation() {
        assertThatThrownBy(() -> shop.start(h2(), url(stock), "Mistaken").close())
                .hasMessageContaining("Mistaken.pay has no @Transactional");
    }

    @Test
    void existingTestsFailOnH2AndInATransaction() throws Exception {
        try (var test = shop.start(h2(), url(stock), "Orders")) {
            assertThatThrownBy(() -> call(test, "pay", 1L)).hasStackTraceContaining("embedded in-memory database");
        }
        assertThatThrownBy(() -> payAndRollBack(orders)).isInstanceOf(IllegalTransactionStateException.class);
    }

    @Test
    void oneLineKeepsExistingTestsPassing() throws Exception {
        shop.configure(GUIDE.file("src/test/resources/config/application.properties"));
        try (var test = shop.start(h2(), url(stock), "Orders")) {
            insertOrders(test);
            payAndRollBack(test);
            call(test, "pay", 2L);

            assertThat(paid(test)).containsExactly(2L);
        } finally {
            shop.configure(SECRET);
        }
    }

    /** Does what Spring does for a {@code @Transactional} test. */
    private static void payAndRollBack(ConfigurableApplicationContext service) {
        service.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
            call(service, "pay", 1L);
            status.flush();
            status.setRollbackOnly();
        });
    }

    private static Database h2() {
        return new Database("guide_test", "jdbc:h2:mem:" + UUID.randomUUID(), "sa", "");
    }

    private static void call(ConfigurableApplicationContext service, String method, Object argument) {
        invoke(service.getBean("orders"), method, argument);
    }
}
