package dev.concordat.outbox.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.OrderedSends;
import dev.concordat.outbox.internal.Receipts;
import dev.concordat.outbox.internal.relay.RelayHook;
import dev.concordat.outbox.internal.relay.RelaySettings;
import dev.concordat.outbox.internal.relay.Relays;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs relays against a fake broker. Delays are counted in messages, so the results do not depend on the machine. */
@Tag("slow")
@ParameterizedClass
@ValueSource(strings = {"postgresql", "mariadb"})
class RelaySchedulingIT {

    private static final int BACKLOG = 20_000;
    private static final int BATCH = 1_000;
    private static final CompletableFuture<?> TAKEN = CompletableFuture.completedFuture(true);
    private static final CompletableFuture<?> REJECTED =
            CompletableFuture.failedFuture(new IllegalStateException("rejected"));

    private final Database database;
    private final HikariDataSource pool = new HikariDataSource();
    private final List<Relays> instances = new ArrayList<>();
    private final List<String> attempts = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Boolean> recovery = new CompletableFuture<>();

    RelaySchedulingIT(String product) {
        database = product.equals("mariadb")
                ? MySqlServer.shared().createDatabase()
                : PostgresServer.shared().createDatabase();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(3);
    }

    @AfterEach
    void stop() {
        recovery.complete(true);
        instances.forEach(Relays::stop);
        pool.close();
    }

    @Test
    void failingBacklogStarvesNeitherOtherDestinationsNorOtherKeys() throws SQLException {
        // The name needs escaping in SQL.
        String bad = "it's \\ ?";
        store(IntStream.range(0, BACKLOG).mapToObj(i -> message("bad", bad, i)).toList());
        store(List.of(
                message("other destination", "healthy", -1),
                message("other key", bad, -2),
                message("same key", bad, 0)));

        start(
                message -> {
                    recovery.join();
                    return message.id().equals("bad") ? REJECTED : TAKEN;
                },
                "other destination");

        awaitRows(BACKLOG + 2);
        assertThat(List.copyOf(attempts)).hasSizeLessThanOrEqualTo(2).contains("other destination");
        recovery.complete(true);
        awaitRows(BACKLOG + 1);
        assertThat(List.copyOf(attempts))
                .filteredOn(id -> !id.equals("bad"))
                .containsExactly("other destination", "other key");
        assertThat(attempts.indexOf("other key")).isLessThan(BACKLOG / 2);
    }

    @Test
    void lateAcknowledgementHoldsUpOnlyItsKeyAndRepeatsNothing() throws SQLException {
        store(List.of(
                message("a1", "orders", 1),
                message("b1", "orders", 2),
                message("a2", "orders", 1),
                message("b2", "orders", 2)));

        start(message -> recovery, "b1", "b2");
        start(message -> recovery, "b1", "b2");

        awaitRows(2);
        assertThat(attempts).containsExactly("a1", "b1", "b2");
        recovery.complete(true);
        awaitRows(0);
        assertThat(attempts).containsExactly("a1", "b1", "b2", "a2");
    }

    @Test
    void twoInstancesPublishEachKeyInOrderDespiteRejections() throws SQLException {
        int keys = 50;
        store(IntStream.range(0, 1_500)
                .mapToObj(i -> message(Integer.toString(i), "d" + i % 5, i % keys))
                .toList());
        Set<Integer> rejected = ConcurrentHashMap.newKeySet();
        List<Integer> taken = Collections.synchronizedList(new ArrayList<>());
        Function<Message, CompletableFuture<?>> broker = message -> {
            int number = Integer.parseInt(message.id());
            return number % 17 == 0 && rejected.add(number)
                    ? REJECTED
                    : CompletableFuture.runAsync(() -> taken.add(number));
        };

        start(broker);
        start(broker);

        awaitRows(0);
        assertThat(taken).hasSize(1_500).doesNotHaveDuplicates();
        assertThat(taken.stream()
                        .collect(Collectors.groupingBy(number -> number % keys))
                        .values())
                .allSatisfy(keyValues -> assertThat(keyValues).isSorted());
    }

    @Test
    void recordsFailuresWithoutWaitingForAnUncommittedRow() throws SQLException {
        store(IntStream.range(0, 500).mapToObj(i -> message("bad", "orders", i)).toList());
        try (Connection branch = database.connect()) {
            branch.setAutoCommit(false);
            OutboxTable.insert(
                    branch, OutboxTable.NAME, "shop", List.of(message("open", "orders", -1)), null, Duration.ZERO);
            store(IntStream.range(500, 1_100)
                    .mapToObj(i -> message(i < 1_099 ? "bad" : "last", "orders", i))
                    .toList());

            start(message -> REJECTED, "last");

            awaitRows(1_099);
            assertThat(List.copyOf(attempts)).containsOnlyOnce("last");
        }
    }

    /** A relay records its failures in one transaction, in any order of rows. */
    @Test
    void cleanUpAfterATestHoldsNoRowWhileItWaitsForARelay() throws SQLException {
        store(List.of(message("first", "orders", 1), message("second", "orders", 2)));
        CompletableFuture<List<String>> discarded;
        try (Connection relay = database.connect()) {
            relay.setAutoCommit(false);
            JdbcTemplate jdbc = OutboxTable.jdbc(relay);
            List<Long> ids = new JdbcTemplate(pool)
                    .query("select id from concordat_outbox order by id", (row, number) -> row.getLong(1));
            jdbc.update("update concordat_outbox set attempts = 1 where id = ?", ids.get(1));

            discarded = CompletableFuture.supplyAsync(
                    new OutboxStore(pool, "shop", false)::discard, task -> new Thread(task).start());

            awaitRows(1);
            jdbc.update("update concordat_outbox set attempts = 1 where id = ?", ids.get(0));
            relay.commit();
        }
        assertThat(discarded.join()).hasSize(2);
        awaitRows(0);
    }

    private static Message message(String id, String destination, long lane) {
        return new Message(id, "fake", destination, null, lane, "{}", null);
    }

    private void store(List<Message> messages) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            OutboxTable table = OutboxTable.locate(connection, "shop", true);
            connection.setAutoCommit(false);
            OutboxTable.insert(connection, table.name(), "shop", messages, null, Duration.ZERO);
            connection.commit();
        }
    }

    private void awaitRows(int rows) {
        await().atMost(Duration.ofSeconds(60))
                .until(
                        () -> new JdbcTemplate(pool)
                                .queryForObject("select count(*) from concordat_outbox", Integer.class),
                        count -> Objects.equals(count, rows));
    }

    /** Starts an instance whose broker takes the healthy messages, and responds to the others as given. */
    private void start(Function<Message, CompletableFuture<?>> response, String... healthy) {
        Channels channels = new Channels();
        channels.add(new FakeBroker(message -> {
            attempts.add(message.id());
            return List.of(healthy).contains(message.id()) ? TAKEN : response.apply(message);
        }));
        Relays relays = new Relays(
                new OutboxStores(() -> List.of(pool), () -> List.of(pool), "shop", false, () -> true),
                channels,
                new RelaySettings(Duration.ofMillis(50), BATCH, RelayHook.NONE));
        instances.add(relays);
        relays.start();
    }

    private record FakeBroker(Function<Message, CompletableFuture<?>> response)
            implements Channel, OrderedSends.Sender {
        @Override
        public String name() {
            return "fake";
        }

        @Override
        public void publish(List<Message> messages, Receipts receipts) throws InterruptedException {
            new OrderedSends(this, receipts).publish(messages);
        }

        @Override
        public Map<String, String> headers(Message message) {
            return Map.of();
        }

        @Override
        public CompletableFuture<?> send(Message message, boolean alone) {
            return response.apply(message);
        }

        @Override
        public boolean isSentAlone(Message message) {
            return false;
        }

        @Override
        public boolean isCollateral(Throwable failure) {
            return false;
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    }
}
