package dev.concordat.verification.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.verification.guide.shop.ShopApplication;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.client.HttpServerErrorException;

/** Compiles the JPA code of the README and the guide, and runs it with the guide's settings. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SpringBootGuideIT {

    private static final Page GUIDE = Page.of("start/spring-boot.md");
    private static final Page README = Page.of("../README.md");
    private static final String SECRET = "TRANSACTION_SECRET=any-secret-of-32-characters-or-more";
    private static final String IMPORTS = Stream.of(
                    "static dev.concordat.verification.guide.shop.Order.Status.PAID",
                    "dev.concordat.participant.GlobalTransactional",
                    "dev.concordat.verification.guide.shop.Order",
                    "dev.concordat.verification.guide.shop.Item",
                    "dev.concordat.verification.guide.shop.ShopApplication.*",
                    "java.util.List",
                    "org.springframework.beans.factory.annotation.Value",
                    "org.springframework.stereotype.Service",
                    "org.springframework.transaction.annotation.*",
                    "org.springframework.web.bind.annotation.*",
                    "org.springframework.web.client.RestClient")
            .map(name -> "import " + name + ";")
            .collect(Collectors.joining());

    private final SharedServers servers = SharedServers.shared();
    private final Path directory;
    private final URLClassLoader classes;
    private final ConfigurableApplicationContext stock;
    private final ConfigurableApplicationContext orders;

    SpringBootGuideIT(@TempDir Path directory) throws Exception {
        this.directory = directory;
        String service = GUIDE.blockWith("class Orders");
        compile("Orders", service.substring(0, service.lastIndexOf('}')) + GUIDE.blockWith("void reserveAll") + "}");
        compile("Reservations", GUIDE.blockWith("class Reservations"));
        compile("Mistaken", service.replace("Orders", "Mistaken").replace("@Transactional", ""));
        Files.writeString(directory.resolve("application.yaml"), GUIDE.blockWith("spring.application.name"));
        configure(SECRET);
        classes = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
        stock = start("Reservations", servers.createDatabase("guide_stock"), "unused");
        orders = start("Orders", servers.createDatabase("guide_orders"), url(stock));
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
        classes.close();
    }

    @Test
    void readmeHasTheMethodAndTheDefaultsOfTheGuide() {
        assertThat(GUIDE.blockWith("class Orders")).containsIgnoringWhitespaces(README.blockWith("void pay"));
        assertThat(README.blockWith("spring.application.name")).contains("concordat.defaults: 2027-3");
        assertThat(GUIDE.blockWith("spring.application.name")).contains("defaults: 2027-3");
    }

    @Test
    void settersOfBothServicesCommit() {
        call(orders, "pay", 1L);

        assertThat(paid(orders)).containsExactly(1L);
        assertThat(available()).isEqualTo(9);
    }

    @Test
    void failedFlushOfTheOrderUndoesTheReservation() {
        assertThatThrownBy(() -> call(orders, "pay", 2L)).isInstanceOf(DataIntegrityViolationException.class);

        assertThat(paid(orders)).isEmpty();
        assertThat(available()).isEqualTo(10);
    }

    @Test
    void methodThatOnlyCallsIsAtomic() {
        call(orders, "reserveAll", List.of("book", "book"));
        assertThatThrownBy(() -> call(orders, "reserveAll", List.of("book", "unknown")))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(available()).isEqualTo(8);
    }

    @Test
    void serviceDoesNotStartWithoutTheLocalAnnotation() {
        assertThatThrownBy(() -> start("Mistaken", h2(), url(stock)).close())
                .hasMessageContaining("Mistaken.pay has no @Transactional");
    }

    @Test
    void existingTestsFailOnH2AndInATransaction() throws Exception {
        try (var test = start("Orders", h2(), url(stock))) {
            assertThatThrownBy(() -> call(test, "pay", 1L)).hasStackTraceContaining("embedded in-memory database");
        }
        assertThatThrownBy(() -> payAndRollBack(orders)).isInstanceOf(IllegalTransactionStateException.class);
    }

    @Test
    void oneLineKeepsExistingTestsPassing() throws Exception {
        configure(GUIDE.file("src/test/resources/config/application.properties"));
        try (var test = start("Orders", h2(), url(stock))) {
            insertOrders(test);
            payAndRollBack(test);
            call(test, "pay", 2L);

            assertThat(paid(test)).containsExactly(2L);
        } finally {
            configure(SECRET);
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

    private void configure(String properties) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("config")).resolve("application.properties"), properties);
    }

    private void compile(String name, String code) throws IOException {
        Examples.compile(
                Files.writeString(directory.resolve(name + ".java"), "package shop;" + IMPORTS + code), directory);
    }

    private ConfigurableApplicationContext start(String bean, Database database, String stockUrl)
            throws ClassNotFoundException {
        return new SpringApplicationBuilder(ShopApplication.class, classes.loadClass("shop." + bean))
                .resourceLoader(new DefaultResourceLoader(classes))
                .run(
                        "--spring.application.name=" + database.name().replace('_', '-'),
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--stock.url=" + stockUrl,
                        "--spring.jpa.hibernate.ddl-auto=update",
                        "--spring.datasource.url=" + database.url(),
                        "--spring.datasource.username=" + database.user(),
                        "--spring.datasource.password=" + database.password(),
                        "--concordat.propagation.hosts=127.0.0.1",
                        "--concordat.await-completion=1m",
                        "--concordat.coordinator.urls=" + servers.coordinator());
    }

    private static Database h2() {
        return new Database("guide_test", "jdbc:h2:mem:" + UUID.randomUUID(), "sa", "");
    }

    private static String url(ConfigurableApplicationContext service) {
        return "http://127.0.0.1:" + service.getEnvironment().getRequiredProperty("local.server.port");
    }

    private static void call(ConfigurableApplicationContext service, String name, Object argument) {
        Object bean = service.getBean("orders");
        ReflectionUtils.invokeMethod(
                Objects.requireNonNull(BeanUtils.findMethodWithMinimalParameters(bean.getClass(), name)),
                bean,
                argument);
    }

    private static JdbcTemplate jdbc(ConfigurableApplicationContext service) {
        return service.getBean(JdbcTemplate.class);
    }

    private static void insertOrders(ConfigurableApplicationContext service) {
        jdbc(service)
                .execute(
                        "delete from purchase; insert into purchase (id, item, status) values (1, 'book', 'NEW'), (2, 'book', 'NEW')");
    }

    private static List<Long> paid(ConfigurableApplicationContext service) {
        return jdbc(service).query("select id from purchase where status = 'PAID'", (row, number) -> row.getLong(1));
    }

    /** Locks the row, and so waits for the outcome of its last writer. */
    private int available() {
        return Objects.requireNonNull(
                jdbc(stock).queryForObject("select available from item for update", Integer.class));
    }
}
