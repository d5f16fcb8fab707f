package dev.concordat.verification.chaos.oracle;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import tools.jackson.databind.json.JsonMapper;

/** Records all client requests and responses, in memory and in a JSON Lines file. Thread-safe. */
public final class History implements AutoCloseable {

    private final long begin = System.nanoTime();
    private final JsonMapper json = new JsonMapper();
    private final Map<String, Queue<Observation>> byTransaction = new ConcurrentHashMap<>();
    private final BufferedWriter file;

    public History(Path path) {
        try {
            Files.createDirectories(path.toAbsolutePath().getParent());
            file = Files.newBufferedWriter(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the nanoseconds since the history began, by the monotonic clock. */
    public long now() {
        return System.nanoTime() - begin;
    }

    /** Records the start of a call, so that a call that never returns leaves a trace. */
    public void invoke(String client, String subject, String operation, String node) {
        write("invoke", Map.of("client", client, "about", subject, "what", operation, "where", node));
    }

    /** Records the result of a call for a transaction. */
    public void observe(Observation observation) {
        byTransaction
                .computeIfAbsent(observation.transaction(), id -> new ConcurrentLinkedQueue<>())
                .add(observation);
        write(
                outcome(observation.result()),
                Map.of(
                        "about", observation.transaction(),
                        "what", observation.operation().name(),
                        "where", observation.node(),
                        "invoked", observation.invokedNanos(),
                        "seen", observation.result().name(),
                        "detail", observation.detail()));
    }

    /** Records any other event that may help to explain a later finding. */
    public void recordEvent(String kind, Map<String, Object> values) {
        write(kind, values);
    }

    /** Returns the observations of one transaction so far. */
    public List<Observation> of(String transaction) {
        return List.copyOf(byTransaction.getOrDefault(transaction, new ConcurrentLinkedQueue<>()));
    }

    /** Returns the observations so far, by transaction. */
    public Map<String, List<Observation>> all() {
        Map<String, List<Observation>> all = new TreeMap<>();
        byTransaction.forEach((transaction, observations) -> all.put(transaction, List.copyOf(observations)));
        return all;
    }

    /**
     * Classifies a call as effective ({@code ok}), without effect ({@code fail}) or possibly effective ({@code
     * unknown}).
     */
    static String outcome(ObservedResult result) {
        return switch (result) {
            case COMMITTED, ABORTED, ACTIVE, ABSENT, DECIDED -> "ok";
            case REFUSED, FORGOTTEN, UNEXPECTED -> "fail";
            case UNKNOWN -> "unknown";
        };
    }

    private void write(String kind, Map<String, ?> values) {
        Map<String, Object> line = new TreeMap<>(values);
        line.put("at", now());
        line.put("type", kind);
        String text = json.writeValueAsString(line);
        synchronized (file) {
            try {
                file.write(text);
                file.newLine();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() {
        synchronized (file) {
            try {
                file.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
