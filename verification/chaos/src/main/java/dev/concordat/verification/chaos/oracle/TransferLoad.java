package dev.concordat.verification.chaos.oracle;

import dev.concordat.sample.driver.Load;
import dev.concordat.sample.driver.TransferClient;
import dev.concordat.sample.driver.TransferReply;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Generates load on the transfer service. Each client retries with the same Idempotency-Key until it gets a final
 * response. Transfers that are still open when a client stops can be settled later. Thread-safe.
 */
public final class TransferLoad {

    private static final long THINK_MILLIS = 40;
    private static final JsonMapper JSON = new JsonMapper();

    private final TransferClient client;
    private final History history;
    private final Availability availability;
    private final AtomicLong number = new AtomicLong();
    private final String run = Long.toString(System.currentTimeMillis(), 36);
    private final Map<String, String> open = new ConcurrentHashMap<>();
    private final Map<String, Accepted> accepted = new ConcurrentHashMap<>();
    private final Map<String, Long> firstSentAt = new ConcurrentHashMap<>();
    private final Queue<Transfer> finished = new ConcurrentLinkedQueue<>();
    private final LongAdder refused = new LongAdder();
    private final LongAdder aborted = new LongAdder();
    private final LongAdder unknown = new LongAdder();

    private record Accepted(String body, String transaction) {}

    public TransferLoad(URI transferService, History history, Availability availability) {
        this.client = new TransferClient(transferService);
        this.history = history;
        this.availability = availability;
    }

    /** Runs the clients while {@code running} is true. */
    public void run(int clients, long seed, BooleanSupplier running) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < clients; i++) {
                Random random = new Random(seed + i);
                threads.execute(() -> {
                    while (running.getAsBoolean()) {
                        sendNew(Load.body(random), running);
                        Sleep.millis(THINK_MILLIS);
                    }
                });
            }
        }
    }

    /** Sends transfers until one within each bank, which calls that bank twice, is committed. Returns false after the limit. */
    public boolean commitAtEachBank(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        return Stream.of("bank-a", "bank-b").allMatch(bank -> commitAt(bank, () -> System.nanoTime() < deadline));
    }

    private boolean commitAt(String bank, BooleanSupplier running) {
        for (int attempt = 0; running.getAsBoolean(); attempt++) {
            String body = JSON.writeValueAsString(
                    Map.of("from", bank + "/" + (2 + attempt % 10), "to", bank + "/1", "amount", "0.01"));
            if (accepted.containsKey(sendNew(body, running))) {
                return true;
            }
            Sleep.millis(250);
        }
        return false;
    }

    /** Retries all open transfers until they are final, and returns the keys of those still open after the limit. */
    public List<String> settle(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            open.keySet().forEach(key -> threads.execute(() -> sendWithRetry(key, () -> System.nanoTime() < deadline)));
        }
        return List.copyOf(open.keySet());
    }

    /** Repeats a sample of acknowledged transfers, and reports those that get a different response. */
    public List<String> replaySample(int count, Random random) {
        List<String> keys = new ArrayList<>(new TreeSet<>(accepted.keySet()));
        List<String> violations = new ArrayList<>();
        for (int i = 0; i < Math.min(count, keys.size()); i++) {
            String key = keys.get(random.nextInt(keys.size()));
            accepted.computeIfPresent(key, (unused, first) -> {
                TransferReply reply = client.send(first.body(), key);
                if (!reply.equals(new TransferReply.Acknowledged(first.transaction()))) {
                    violations.add("transfer %s was acknowledged as %s, and asked again: %s"
                            .formatted(key, first.transaction(), reply));
                }
                return first;
            });
        }
        return violations;
    }

    /** Returns the global transaction ids of the acknowledged transfers. */
    public Set<String> acknowledged() {
        Set<String> transactions = new TreeSet<>();
        accepted.values().forEach(each -> transactions.add(each.transaction()));
        return transactions;
    }

    /** Returns the number of transfers per outcome, and of attempts without a usable response. */
    public Map<String, Long> counts() {
        return Map.of(
                "acknowledged", (long) accepted.size(),
                "refused", refused.sum(),
                "aborted", aborted.sum(),
                "unknownAttempts", unknown.sum());
    }

    /** Returns all transfers so far. Those without a final response get the current time as their end. */
    public List<Transfer> transfers() {
        List<Transfer> all = new ArrayList<>(finished);
        open.forEach((key, body) -> all.add(transfer(key, body, Transfer.Outcome.UNKNOWN)));
        return all;
    }

    private Transfer transfer(String key, String body, Transfer.Outcome outcome) {
        JsonNode order = JSON.readTree(body);
        long cents = new BigDecimal(order.path("amount").asString())
                .movePointRight(2)
                .longValueExact();
        return new Transfer(
                firstSentAt.getOrDefault(key, 0L),
                history.now(),
                outcome,
                order.path("from").asString(),
                order.path("to").asString(),
                cents);
    }

    /** Sends a new transfer, and returns its key. */
    private String sendNew(String body, BooleanSupplier running) {
        String key = "%s-%d".formatted(run, number.incrementAndGet());
        firstSentAt.put(key, history.now());
        open.put(key, body);
        sendWithRetry(key, running);
        return key;
    }

    private void sendWithRetry(String key, BooleanSupplier running) {
        String body = open.getOrDefault(key, "");
        long backoff = 50;
        do {
            history.recordEvent("invoke", Map.of("about", key, "what", "TRANSFER", "body", body));
            TransferReply reply = client.send(body, key);
            history.recordEvent(kind(reply), Map.of("about", key, "what", "TRANSFER", "detail", reply.toString()));
            if (recordReply(key, body, reply)) {
                finished.add(transfer(
                        key,
                        body,
                        reply instanceof TransferReply.Acknowledged
                                ? Transfer.Outcome.MOVED
                                : Transfer.Outcome.NOT_MOVED));
                open.remove(key);
                availability.recordResponse();
                return;
            }
            Sleep.millis(backoff);
            backoff = Math.min(1_000, backoff * 2);
        } while (running.getAsBoolean());
    }

    private boolean recordReply(String key, String body, TransferReply reply) {
        return switch (reply) {
            case TransferReply.Acknowledged done -> {
                accepted.put(key, new Accepted(body, done.transaction()));
                yield true;
            }
            case TransferReply.Refused ignored -> {
                refused.increment();
                yield true;
            }
            case TransferReply.Aborted ignored -> {
                aborted.increment();
                yield true;
            }
            case TransferReply.Unsettled ignored -> {
                unknown.increment();
                yield false;
            }
        };
    }

    private static String kind(TransferReply reply) {
        return switch (reply) {
            case TransferReply.Acknowledged done -> "ok";
            case TransferReply.Refused ignored -> "fail";
            case TransferReply.Aborted ignored -> "fail";
            case TransferReply.Unsettled ignored -> "unknown";
        };
    }
}
