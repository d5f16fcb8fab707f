package dev.concordat.verification.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.test.internal.coordinator.Faults;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.idempotency.KeyedService.Fault;
import dev.concordat.verification.outbox.Kafka;
import dev.concordat.verification.outbox.Rabbit;
import dev.concordat.verification.outbox.Shop;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.PostgresServer;
import dev.concordat.verification.support.ProcessReaper;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Runs seeded plans against {@link KeyedService}: clients repeat each request blindly, commits get lost, and the sender and
 * the consumer are killed. Each request and each message must take effect exactly once in both databases.
 *
 * <p>Every second plan is a saga, unless {@code -Dretries.sagas=false}. There are two clusters, unless {@code -Dretries.clusters=1}.
 * With {@code -Dretries.coordinator=<jar>}, a real coordinator replaces the default one, and loses commits by being killed.
 *
 * <p>For a long run, pass {@code -Dretries.plans=1000 -Dretries.kills=6}.
 */
@Tag("campaign")
class BlindRetriesIT {

    static final int KILLED = 137;

    private static final int FIRST = Integer.getInteger("retries.first", 1);
    private static final int PLANS = Integer.getInteger("retries.plans", 12);
    private static final int KILLS = Integer.getInteger("retries.kills", 2);
    private static final boolean SAGAS = Boolean.parseBoolean(System.getProperty("retries.sagas", "true"));
    private static final int CLUSTERS = Integer.getInteger("retries.clusters", 2);
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final List<String> KINDS = List.of("request", "message");

    private final String topic = Kafka.newTopic();
    private final String jmsUrl = "tcp://127.0.0.1:" + Ports.free();
    private final AtomicInteger kills = new AtomicInteger();

    @AutoClose
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");

    @AutoClose
    private final InMemoryCoordinator secondCluster = new InMemoryCoordinator("b");

    @AutoClose("kill")
    private @Nullable JavaProcess realCoordinator;

    @AutoClose("stop")
    private final EmbeddedActiveMQ artemis = new EmbeddedActiveMQ();

    private final Http http = new Http(LIMIT);

    private final ExecutorService clients = Executors.newFixedThreadPool(4);

    @AutoClose
    private final Instance sender =
            new Instance("sender", PostgresServer.shared().createDatabase());

    @AutoClose
    private final Instance consumer =
            new Instance("consumer", MySqlServer.shared().createDatabase());

    @AutoClose
    private final @Nullable Rabbit rabbit = Boolean.getBoolean("test.rabbitmq") ? new Rabbit() : null;

    @TempDir
    private Path faults;

    @AfterEach
    void stopClients() {
        clients.shutdownNow();
        http.client().shutdownNow();
    }

    @Test
    void everyRequestAndMessageTakesEffectOnce() throws Exception {
        System.out.printf(
                "Replay with -Dit.test=BlindRetriesIT -Dretries.first=%d -Dretries.plans=%d -Dretries.kills=%d"
                        + " -Dretries.sagas=%b -Dretries.clusters=%d%n",
                FIRST, PLANS, KILLS, SAGAS, CLUSTERS);
        artemis.setConfiguration(new ConfigurationImpl()
                        .setPersistenceEnabled(false)
                        .setSecurityEnabled(false)
                        .setJMXManagementEnabled(false)
                        .setMaxDiskUsage(-1)
                        .addAddressSetting(
                                "#",
                                new AddressSettings().setMaxDeliveryAttempts(-1).setRedeliveryDelay(500))
                        .addAcceptorConfiguration("tcp", jmsUrl))
                .start();
        String jar = System.getProperty("retries.coordinator");
        realCoordinator = jar == null ? null : startCoordinator(Path.of(jar));
        for (int kill = 0; kill < KILLS; kill++) {
            Fault fault = kill % 6 < 4 ? Fault.KILL_IN_PHASE_TWO : Fault.KILL_IN_WORK;
            Files.createFile(fault.file(faults, KINDS.get(kill % 2), Integer.toString(FIRST + kill * PLANS / KILLS)));
        }

        List<String> expected = new ArrayList<>();
        for (Future<Set<String>> responses : IntStream.range(FIRST, FIRST + PLANS)
                .mapToObj(seed -> clients.submit(() -> run(seed)))
                .toList()) {
            assertThat(responses.get()).as("the responses to one request").hasSize(1);
            expected.addAll(responses.get());
            if (realCoordinator != null && expected.size() % (PLANS / (KILLS + 1) + 1) == 0) {
                realCoordinator.kill();
                realCoordinator.start();
                realCoordinator.awaitReady();
            }
        }
        eventually(
                () -> sender.jdbc.queryForList("select 1 from concordat_outbox").isEmpty());
        publishKafkaRecordsAgain();
        expected.add(request("last", "kafka", false));
        eventually(() -> Stream.of(sender, consumer)
                        .allMatch(service -> service.jdbc
                                        .queryForList("select distinct kind, plan from effects")
                                        .size()
                                == 2 * expected.size())
                && Stream.of(sender, consumer).allMatch(Instance::hasFinishedAllSteps)
                && artemis.getActiveMQServer().getTotalMessageCount() == 0
                && sender.jdbc
                        .queryForList("select 1 from pg_prepared_xacts where database = current_database()")
                        .isEmpty());

        for (Instance service : List.of(sender, consumer)) {
            assertThat(service.effects("request")).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(service.effects("message"))
                    .hasSameSizeAs(expected)
                    .containsExactlyInAnyOrderElementsOf(sender.effects("message"));
        }
        if (CLUSTERS > 1) {
            assertThat(secondCluster.transactions().views())
                    .as("the transactions of the second cluster")
                    .isNotEmpty();
        }
        System.out.printf("%d plans, %d kills of services%n", PLANS, kills.get());
        // A kill can preempt another one.
        assertThat(kills).hasValueBetween(Math.min(1, KILLS), KILLS);
    }

    private static JavaProcess startCoordinator(Path jar) throws IOException {
        Path directory = Files.createTempDirectory("concordat-retries");
        CoordinatorNode node = CoordinatorNode.single("coordinator", directory.resolve("data"));
        JavaProcess process = CoordinatorLauncher.small(jar)
                .start(node, Path.of("target/retries-coordinator.log"), ProcessReaper.start(directory));
        process.awaitReady();
        return process;
    }

    /** Returns the distinct responses. */
    private Set<String> run(int seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        String plan = Integer.toString(seed);
        String broker =
                List.of("kafka", "jms", rabbit == null ? "kafka" : "rabbit").get(random.nextInt(3));
        if (random.nextInt(8) == 0) {
            Files.createFile(Fault.THROW.file(faults, KINDS.get(random.nextInt(2)), plan));
        }
        if (random.nextInt(4) == 0) {
            (CLUSTERS > 1 && random.nextBoolean() ? secondCluster : coordinator)
                    .faults()
                    .add(List.of(Faults.Commit.values()).get(random.nextInt(Faults.Commit.values().length)));
        }
        boolean saga = SAGAS && seed % 2 == 0;
        List<CompletableFuture<String>> concurrent = Stream.generate(() ->
                        CompletableFuture.supplyAsync(() -> request(plan, broker, saga), Thread::startVirtualThread))
                .limit(random.nextInt(1, 4))
                .toList();
        Set<String> responses = new HashSet<>();
        concurrent.forEach(response -> responses.add(response.join()));
        responses.add(request(plan, broker, saga));
        return responses;
    }

    /** Retries after any failure, and returns the plan with the transaction that committed it. */
    private String request(String plan, String broker, boolean saga) {
        AtomicReference<String> body = new AtomicReference<>("");
        // An abort frees the key of the saga's first call, so each retry begins with that call.
        eventually(() -> saga
                ? post("/sagas/" + plan, body) && post("/sagas/" + plan + "/" + broker + "/" + body.get(), body)
                : post("/orders/" + plan + "/" + broker, body));
        return plan + " " + body.get();
    }

    private boolean post(String path, AtomicReference<String> body) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send("POST", URI.create(sender.url() + path));
        body.set(response.body());
        return response.statusCode() == 200;
    }

    /** As a relay does that was killed before it could delete its rows. */
    private void publishKafkaRecordsAgain() {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", Kafka.BROKER.getBrokersAsString()),
                new StringSerializer(),
                new StringSerializer())) {
            assertThat(Kafka.records(topic))
                    .isNotEmpty()
                    .allSatisfy(record -> producer.send(
                                    new ProducerRecord<>(topic, 0, record.key(), record.value(), record.headers()))
                            .get());
        }
    }

    private void eventually(Callable<Boolean> condition) {
        await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .atMost(LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    sender.ensureStarted(consumer);
                    consumer.ensureStarted(sender);
                    return sender.isListening() && consumer.isListening() && condition.call();
                });
    }

    private final class Instance implements AutoCloseable {
        private final String name;
        private final Database database;
        private final JdbcTemplate jdbc;
        private final int port = Ports.free();
        private @Nullable Process process;
        private boolean closed;

        Instance(String name, Database database) {
            this.name = name;
            this.database = database;
            jdbc = new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()));
            jdbc.execute("create table effects (kind varchar(10), plan varchar(10), transaction_id varchar(26))");
        }

        String url() {
            return "http://127.0.0.1:" + port;
        }

        boolean isListening() throws IOException {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return socket.isConnected();
            }
        }

        List<String> effects(String kind) {
            return jdbc.query(
                    "select plan, transaction_id from effects where kind = ?",
                    (row, number) -> row.getString(1) + " " + row.getString(2),
                    kind);
        }

        /** The steps of an aborted saga are visible until they are cancelled. A closed record has no arguments. */
        boolean hasFinishedAllSteps() {
            return jdbc.queryForList("select 1 from concordat_tcc where arguments is not null")
                    .isEmpty();
        }

        synchronized void ensureStarted(Instance peer) throws IOException {
            assertThat(closed).isFalse();
            if (process != null && process.isAlive()) {
                return;
            }
            File log = new File("target/retries-" + name + ".log");
            if (process != null) {
                assertThat(process.exitValue()).as("see %s", log).isEqualTo(KILLED);
                kills.incrementAndGet();
            }
            process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-XX:+UseSerialGC",
                            "-cp",
                            System.getProperty("java.class.path"),
                            KeyedService.class.getName(),
                            "--spring.application.name=" + name,
                            "--spring.profiles.active=" + name,
                            "--spring.autoconfigure.exclude=" + Shop.JPA,
                            "--spring.datasource.url=" + database.url(),
                            "--spring.datasource.username=" + database.user(),
                            "--spring.datasource.password=" + database.password(),
                            "--spring.kafka.bootstrap-servers=" + Kafka.BROKER.getBrokersAsString(),
                            "--spring.kafka.template.default-topic=" + topic,
                            "--spring.artemis.broker-url=" + jmsUrl,
                            "--spring.rabbitmq.addresses=127.0.0.1:"
                                    + (rabbit == null ? ClosedPort.NUMBER : rabbit.port),
                            "--rabbit=" + (rabbit != null),
                            "--server.address=127.0.0.1",
                            "--server.port=" + port,
                            "--peer=" + peer.url(),
                            "--faults=" + faults,
                            "--concordat.propagation.hosts=127.0.0.1",
                            "--concordat.timeout=8s",
                            "--concordat.coordinator.clusters.b.urls=" + secondCluster.url(),
                            "--concordat.coordinator.clusters.b.draining=" + (CLUSTERS == 1),
                            "--concordat.coordinator.decision-budget=3s",
                            "--concordat.coordinator.urls="
                                    + (realCoordinator == null ? coordinator.url() : realCoordinator.url()))
                    .redirectErrorStream(true)
                    .redirectOutput(
                            process == null ? ProcessBuilder.Redirect.to(log) : ProcessBuilder.Redirect.appendTo(log))
                    .start();
        }

        @Override
        public synchronized void close() {
            closed = true;
            if (process != null) {
                process.destroyForcibly();
            }
        }
    }
}
