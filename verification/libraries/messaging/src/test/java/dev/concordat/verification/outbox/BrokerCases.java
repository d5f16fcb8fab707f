package dev.concordat.verification.outbox;

import static org.awaitility.Awaitility.await;

import dev.concordat.outbox.internal.relay.Relays;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** One application for the tests that build their own templates. */
@SpringBootTest(properties = {"spring.autoconfigure.exclude=" + Shop.JPA, "concordat.outbox.poll-interval=200ms"})
@ConcordatTest
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
abstract class BrokerCases {

    static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    final String name = "d" + UUID.randomUUID();
    private final List<Object> created = new ArrayList<>();

    @Autowired
    ConcordatTester concordat;

    @Autowired
    Shop.Work work;

    @Autowired
    JdbcClient jdbc;

    @Autowired
    private AutowireCapableBeanFactory beans;

    @Autowired
    private Relays relays;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
    }

    @AfterEach
    void cleanUp() {

        // Closes the relays' connections.
        relays.stop();
        relays.start();
        created.forEach(beans::destroyBean);
    }

    /** Initializes an object as a bean of the application. */
    @SuppressWarnings("unchecked")
    <T> T bean(T object) {
        created.add(object);
        T initialized = (T) beans.initializeBean(object, name + created.size());
        // Starts the relay of a new template without the usual delay.
        relays.stop();
        relays.start();
        return initialized;
    }

    /** Deletes the undeliverable messages, which the test kit would report. */
    void discardRows() {
        relays.stop();
        jdbc.sql("delete from concordat_outbox").update();
    }

    void awaitRows(int rows) {
        eventually()
                .until(() -> jdbc.sql("select gid from pg_prepared_xacts where database = current_database()")
                        .query()
                        .listOfRows()
                        .isEmpty());
        eventually()
                .until(
                        () -> jdbc.sql("select count(*) from concordat_outbox")
                                .query(Integer.class)
                                .single(),
                        count -> count == rows);
    }

    /** Waits until a message has failed so often that its retries have had every chance to disturb others. */
    void awaitRetries() {
        eventually()
                .until(() -> !jdbc.sql("select id from concordat_outbox where attempts > 2 limit 1")
                        .query()
                        .listOfRows()
                        .isEmpty());
    }

    List<@Nullable String> errors() {
        return jdbc.sql("select last_error from concordat_outbox where last_error is not null order by id")
                .query(String.class)
                .list();
    }

    static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(50));
    }

    static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }
}
