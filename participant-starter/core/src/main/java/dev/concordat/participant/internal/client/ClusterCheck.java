package dev.concordat.participant.internal.client;

import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects coordinator URLs that belong to different clusters. One of those would report {@code abort} for a transaction
 * that another has committed, so none of them may be used. Only nodes that respond at the same time can be compared.
 * Thread-safe.
 */
final class ClusterCheck {

    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Longer than an election normally takes. */
    static final Duration CONFIRMATION = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterCheck.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final List<URI> urls;
    private final BiFunction<Integer, Duration, CompletableFuture<RequestResult>> reader;
    private final LongSupplier nanos;
    private final Duration confirmation;
    private final ClientThreads threads = new ClientThreads();

    /** Whether a check may start: not before the first one, and not while another runs. It guards {@link #conflicts}. */
    private final AtomicBoolean idle = new AtomicBoolean();

    /** A conflict stays until both nodes agree. A node that is merely down still holds its own decisions. */
    private final Map<Pair, String> conflicts = new LinkedHashMap<>();

    private volatile long lastCheck;
    private volatile @Nullable String refusal;

    private record Pair(int first, int second) {}

    /**
     * Creates a check that has not run yet.
     *
     * @param reader requests {@code GET /v1/cluster} from the node with the given index, within a timeout
     * @param confirmation how long a conflict must last before it counts
     */
    ClusterCheck(
            List<URI> urls,
            BiFunction<Integer, Duration, CompletableFuture<RequestResult>> reader,
            LongSupplier nanos,
            Duration confirmation) {
        this.urls = urls;
        this.reader = reader;
        this.nanos = nanos;
        this.confirmation = confirmation;
    }

    /** Runs the first check on this thread and enables later ones. Call it once. */
    Optional<String> start() {
        if (urls.stream().distinct().count() > 1) {
            check();
        }
        return Optional.ofNullable(refusal);
    }

    /** Returns why no request may be sent, or null. Never blocks; starts a check in the background if one is due. */
    @Nullable
    String refusal() {
        if (nanos.getAsLong() - lastCheck >= INTERVAL.toNanos() && idle.compareAndSet(true, false)) {
            var unused = threads.call(this::recheck).exceptionally(failure -> {
                LOG.warn("Could not check whether the coordinators are one cluster", failure);
                finished();
                return false;
            });
        }
        return refusal;
    }

    private boolean recheck() {
        boolean before = refusal != null;
        check();
        String now = refusal;
        if (now != null && !before) {
            LOG.error("No coordinator is used until this is fixed, problem={}", now);
        } else if (now == null && before) {
            LOG.info("The coordinators are one cluster again");
        }
        return true;
    }

    private void check() {
        Map<Pair, Optional<String>> found = compare();
        if (found.entrySet().stream()
                .anyMatch(pair -> pair.getValue().isPresent() && !conflicts.containsKey(pair.getKey()))) {
            Map<Pair, Optional<String>> again = pause() ? compare() : Map.of();
            found.forEach((pair, conflict) -> conflict.flatMap(seen -> again.getOrDefault(pair, Optional.empty()))
                    .ifPresent(confirmed -> conflicts.put(pair, confirmed)));
        }
        found.forEach((pair, conflict) -> {
            if (conflict.isEmpty()) {
                conflicts.remove(pair);
            }
        });
        refusal = conflicts.entrySet().stream()
                .findFirst()
                .map(conflict -> urls.get(conflict.getKey().first()) + " and "
                        + urls.get(conflict.getKey().second()) + " in concordat.coordinator.urls are not one cluster: "
                        + conflict.getValue())
                .orElse(null);
        finished();
    }

    private void finished() {
        lastCheck = nanos.getAsLong();
        idle.set(true);
    }

    /** Reads every node twice, so that each view has an earlier and a later one of every other node. */
    private Map<Pair, Optional<String>> compare() {
        Map<Integer, NodeView> earlier =
                read(IntStream.range(0, urls.size()).boxed().toList());
        Map<Integer, NodeView> later = earlier.size() < 2 ? Map.of() : read(earlier.keySet());
        Map<Pair, Optional<String>> found = new LinkedHashMap<>();
        earlier.forEach((one, before) -> later.forEach((other, after) -> {
            if (!one.equals(other) && later.containsKey(one)) {
                found.merge(
                        new Pair(Math.min(one, other), Math.max(one, other)),
                        before.conflictWith(after),
                        (first, second) -> first.or(() -> second));
            }
        }));
        return found;
    }

    private Map<Integer, NodeView> read(Collection<Integer> nodes) {
        Map<Integer, CompletableFuture<RequestResult>> calls = new LinkedHashMap<>();
        nodes.forEach(node -> calls.put(
                node,
                reader.apply(node, TIMEOUT)
                        .completeOnTimeout(
                                new RequestResult.Lost("no response in time"),
                                TIMEOUT.toMillis(),
                                TimeUnit.MILLISECONDS)));
        Map<Integer, NodeView> views = new LinkedHashMap<>();
        calls.forEach((node, call) -> view(call.join()).ifPresent(view -> views.put(node, view)));
        return views;
    }

    private static Optional<NodeView> view(RequestResult result) {
        try {
            return result instanceof RequestResult.Answered response
                    ? NodeView.of(Json.wire().tree(response.body()))
                    : Optional.empty();
        } catch (JsonException malformed) {
            LOG.debug("A coordinator's view of its cluster is malformed", malformed);
            return Optional.empty();
        }
    }

    private boolean pause() {
        try {
            Thread.sleep(confirmation.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
