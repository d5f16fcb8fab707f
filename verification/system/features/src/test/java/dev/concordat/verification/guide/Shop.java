package dev.concordat.verification.guide;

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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Compiles the manual's code for the order and stock services, and starts it with the guide's settings. */
final class Shop implements AutoCloseable {

    static final Page GUIDE = Page.of("start/spring-boot.md");
    static final String SECRET = "TRANSACTION_SECRET=any-secret-of-32-characters-or-more";

    /** Spring Boot scans this package for entities and repositories. */
    private static final String PACKAGE = ShopApplication.class.getPackageName();

    private static final String IMPORTS = Stream.of(
                    "static " + PACKAGE + ".Order.Status.PAID",
                    PACKAGE + ".ShopApplication.*",
                    "dev.concordat.participant.GlobalTransactionAbortedException",
                    "dev.concordat.participant.GlobalTransactional",
                    "dev.concordat.participant.retry.TransientFailures",
                    "jakarta.persistence.*",
                    "java.lang.reflect.Method",
                    "java.util.*",
                    "org.springframework.beans.factory.annotation.Value",
                    "org.springframework.dao.ConcurrencyFailureException",
                    "org.springframework.data.jpa.repository.Lock",
                    "org.springframework.data.repository.CrudRepository",
                    "org.springframework.resilience.annotation.*",
                    "org.springframework.resilience.retry.MethodRetryPredicate",
                    "org.springframework.stereotype.Service",
                    "org.springframework.transaction.annotation.*",
                    "org.springframework.web.bind.annotation.*",
                    "org.springframework.web.client.RestClient")
            .map(name -> "import " + name + ";")
            .collect(Collectors.joining());

    private final Path directory;
    private final URLClassLoader classes;

    Shop(Path directory) throws IOException {
        this.directory = directory;
        Files.writeString(directory.resolve("application.yaml"), GUIDE.blockWith("spring.application.name"));
        configure(SECRET);
        classes = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
    }

    /** Replaces the properties that services get in addition to the guide's settings. */
    void configure(String properties) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("config")).resolve("application.properties"),
                properties + "\nconcordat.propagation.accept-unsigned=false");
    }

    void compile(String name, String code) throws IOException {
        Examples.compile(
                Files.writeString(directory.resolve(name + ".java"), "package " + PACKAGE + ";" + IMPORTS + code),
                directory);
    }

    /** Starts a service with beans of these compiled classes. */
    ConfigurableApplicationContext start(Database database, String stockUrl, String... beans) {
        return new SpringApplicationBuilder(ShopApplication.class)
                .sources(Stream.of(beans)
                        .map(bean -> ClassUtils.resolveClassName(PACKAGE + "." + bean, classes))
                        .toArray(Class<?>[]::new))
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
                        "--concordat.coordinator.urls=" + SharedServers.shared().coordinator());
    }

    @Override
    public void close() throws IOException {
        classes.close();
    }

    static String url(ConfigurableApplicationContext service) {
        return "http://127.0.0.1:" + service.getEnvironment().getRequiredProperty("local.server.port");
    }

    static void invoke(Object bean, String method, Object argument) {
        ReflectionUtils.invokeMethod(
                Objects.requireNonNull(BeanUtils.findMethodWithMinimalParameters(bean.getClass(), method)),
                bean,
                argument);
    }

    static JdbcTemplate jdbc(ConfigurableApplicationContext service) {
        return service.getBean(JdbcTemplate.class);
    }

    static void insertOrders(ConfigurableApplicationContext service) {
        jdbc(service)
                .execute(
                        "delete from purchase; insert into purchase (id, item, status) values (1, 'book', 'NEW'), (2, 'book', 'NEW')");
    }

    static List<Long> paid(ConfigurableApplicationContext service) {
        return jdbc(service).query("select id from purchase where status = 'PAID'", (row, number) -> row.getLong(1));
    }

    /** Locks the table's only row, and so waits for the outcome of its last writer. */
    static int available(ConfigurableApplicationContext stock, String table) {
        return Objects.requireNonNull(
                jdbc(stock).queryForObject("select available from " + table + " for update", Integer.class));
    }
}
