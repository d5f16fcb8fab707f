package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.CoordinatorApplication;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.raft.ClusterClock;
import dev.concordat.coordinator.runtime.AdmissionLimiter;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.WarmContexts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.web.context.support.ServletRequestHandledEvent;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A coordinator on a free port with its own log, which tests call over HTTP like any client. Its responses must match the API description. */
final class RunningNode implements AutoCloseable {

    /** Makes a new log count as an old one, for tests with backdated ids. */
    static final String OLD_LOG = "--concordat.restore.lost-until=2020-01-01T00:00:00Z";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final JsonMapper MAPPER = new JsonMapper();
    private static final ApiSchemas SCHEMAS = ApiSchemas.checkedIn();

    /** The starter is on the test class path for the simulation, but a coordinator is not a participant. */
    private static final String STARTER =
            ImportCandidates.load(AutoConfiguration.class, RunningNode.class.getClassLoader()).getCandidates().stream()
                    .filter(name -> name.startsWith("dev.concordat.participant."))
                    .collect(Collectors.joining(","));

    private final ConfigurableApplicationContext context;
    private final Http http = new Http(TIMEOUT);
    private final Random random = new Random(4_711);

    private final AtomicInteger handled = new AtomicInteger();

    private RunningNode(ConfigurableApplicationContext context) {
        this.context = context;
        context.addApplicationListener((ServletRequestHandledEvent event) -> handled.incrementAndGet());
    }

    /** Returns how many requests have reached Spring MVC. */
    int handledByControllers() {
        return handled.get();
    }

    static RunningNode start(Path directory, String... arguments) {
        RunningNode node = startUnready(directory, arguments);
        node.awaitReadiness(200);
        return node;
    }

    static RunningNode start(CoordinatorNode member) {
        RunningNode node = startUnready(member);
        node.awaitReadiness(200);
        return node;
    }

    /** Starts a node that responds but may not be ready. */
    static RunningNode startUnready(Path directory, String... arguments) {
        return startUnready(0, directory, arguments);
    }

    static RunningNode startUnready(int port, Path directory, String... arguments) {
        List<String> all = new ArrayList<>(List.of("--server.port=" + port, "--concordat.data-dir=" + directory));
        all.addAll(List.of(arguments));
        return run(all);
    }

    static RunningNode startUnready(CoordinatorNode node) {
        return run(node.arguments());
    }

    /** Starts a node whose system clock is the given one. */
    static RunningNode start(InstantSource clock, List<String> arguments) {
        RunningNode node = run(arguments, new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof ClusterClock ? new ClusterClock(clock) : bean;
            }
        });
        node.awaitReadiness(200);
        return node;
    }

    private static RunningNode run(List<String> arguments, BeanPostProcessor... processors) {
        List<String> all = new ArrayList<>(List.of("--spring.autoconfigure.exclude=" + STARTER));
        all.addAll(arguments);
        SpringApplication application = new SpringApplication(CoordinatorApplication.class);
        application.setApplicationContextFactory(new WarmContexts());
        application.setInitializers(application.getInitializers().stream()
                .filter(initializer -> !initializer.getClass().getName().startsWith("dev.concordat.participant."))
                .toList());
        application.addInitializers(context -> hideTestParameters(context.getEnvironment()));
        application.addInitializers(
                context -> List.of(processors).forEach(context.getBeanFactory()::addBeanPostProcessor));
        return new RunningNode(application.run(all.toArray(String[]::new)));
    }

    /** System properties such as {@code concordat.seed} are parameters of the tests, which a node would reject. */
    private static void hideTestParameters(ConfigurableEnvironment environment) {
        Map<String, Object> others = new HashMap<>(environment.getSystemProperties());
        others.keySet().removeIf(key -> key.startsWith("concordat."));
        String name = StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new MapPropertySource(name, others));
    }

    void awaitReadiness(int status) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> get("/actuator/health/readiness").status() == status);
    }

    /** A response: its status, its JSON body if there is one, and the raw response. */
    record Response(int status, JsonNode json, HttpResponse<String> response) {

        String text(String field) {
            return json.path(field).asString("");
        }

        String slug() {
            return ProblemType.slugOf(text("type"));
        }
    }

    ReplicatedLog log() {
        return context.getBean(ReplicatedLog.class);
    }

    /** Collects operator commands from now on, in log order. */
    Queue<Command.OfOperator> operatorActions() {
        Queue<Command.OfOperator> actions = new ConcurrentLinkedQueue<>();
        context.getBean(AppliedFeed.class).subscribe(new AppliedListener() {
            @Override
            public void onApplied(List<Effect> effects, CoordinatorState after) {
                for (Effect effect : effects) {
                    if (effect instanceof Effect.OperatorActed acted) {
                        actions.add(acted.command());
                    }
                }
            }

            @Override
            public void onLeaderReady(CoordinatorState state) {}

            @Override
            public void onNotLeader() {}
        });
        return actions;
    }

    <T> T bean(String name, Class<T> type) {
        return context.getBean(name, type);
    }

    <T> Collection<T> beans(Class<T> type) {
        return context.getBeansOfType(type).values();
    }

    AdmissionLimiter admissionLimiter() {
        return context.getBean(AdmissionLimiter.class);
    }

    int port() {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    String base() {
        return "http://127.0.0.1:" + port();
    }

    TransactionId newId() {
        return idAt(System.currentTimeMillis());
    }

    TransactionId idAt(long millis) {
        byte[] bits = new byte[TransactionId.RANDOM_BYTES];
        random.nextBytes(bits);
        return TransactionId.of(millis, bits);
    }

    /** Causes a deadlock on the locks {@code x} and {@code y}, whose victim is the younger transaction. */
    void lockInOppositeOrder(TransactionId one, TransactionId other) {
        log().append(List.of(locking(one, "x"), locking(other, "y"), locking(one, "y"), locking(other, "x")))
                .join();
    }

    private Command locking(TransactionId id, String name) {
        Duration hour = Duration.ofHours(1);
        return new Command.Locking(
                random.nextLong(),
                new LockOperation.AcquireForTransaction(
                        new Command.Begin(id, null, hour, null), List.of(new LockName(name)), hour));
    }

    Response get(String path, String... headers) {
        return send("GET", path, null, headers);
    }

    HttpResponse<Path> downloadBackup(Path file) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create(base() + "/v1/cluster/backup")),
                HttpResponse.BodyHandlers.ofFile(file));
    }

    Response post(String path, String body) {
        return send("POST", path, body, "Content-Type", "application/json");
    }

    Response put(String path, String body) {
        return send("PUT", path, body, "Content-Type", "application/json");
    }

    Response send(String method, String path, @Nullable String body, String... headers) {
        HttpRequest.BodyPublisher publisher = body == null
                ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.ofString(body, StandardCharsets.UTF_8);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base() + path))
                .timeout(TIMEOUT)
                .method(method, publisher);
        if (headers.length > 0) {
            request.headers(headers);
        }
        return send(request.build());
    }

    Response send(HttpRequest request) {
        try {
            HttpResponse<String> response = http.client().send(request, HttpResponse.BodyHandlers.ofString());
            String type = response.headers().firstValue("Content-Type").orElse("");
            JsonNode json = type.contains("json") ? MAPPER.readTree(response.body()) : MAPPER.createObjectNode();
            // The description covers the complete view, not the one that Prefer asks for.
            if (type.contains("json") && request.headers().firstValue("Prefer").isEmpty()) {
                assertThat(SCHEMAS.violations(
                                request.method(), request.uri().getRawPath(), response.statusCode(), json))
                        .as("the response to %s, compared with %s", request, ApiSchemas.FILE)
                        .isEmpty();
            }
            return new Response(response.statusCode(), json, response);
        } catch (IOException e) {
            throw new AssertionError(request + " got no answer", e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        context.close();
        http.client().close();
    }
}
