package dev.concordat.verification.benchmark;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Measures the cost of a debit at one bank and a credit at another, with and without a global transaction.
 *
 * <p>Both variants use the same two services and are warmed up with {@code -Dbenchmark.warm-transfers} transfers each. They then
 * alternate in rounds of {@code -Dbenchmark.transfers} transfers, with {@code -Dbenchmark.pairs} pairs of rounds for each
 * number of concurrent clients in {@code -Dbenchmark.callers}.
 */
class OverheadBenchmark {

    private static final int PAIRS = Integer.getInteger("benchmark.pairs", 5);
    private static final int WARM = Integer.getInteger("benchmark.warm-transfers", 5_000);
    private static final int TRANSFERS = Integer.getInteger("benchmark.transfers", 500);
    private static final String CLIENTS = System.getProperty("benchmark.callers", "1,8");
    private static final int WARMING = 8;
    private static final int ACCOUNTS = 100;
    private static final String COMMIT =
            "{\"branches\":[{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"prepared\"},"
                    + "{\"branch\":\"2\",\"participant\":\"bank-b\",\"vote\":\"prepared\"}]}";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The result of one round. CPU times are in microseconds per transfer. */
    private record Round(double perSecond, double p50, double banks, double database, double coordinator) {}

    @Test
    void measuresTransfersWithAndWithoutAtomicity() throws IOException {
        try (Stack atomicStack = stack(Map.of());
                Stack plainStack = stack(Map.of(
                        "bank-a", List.of("--concordat.enabled=false"),
                        "bank-b", List.of("--concordat.enabled=false")))) {
            atomicStack.startCoordinators();
            Stream.of(atomicStack.bankA(), atomicStack.bankB(), plainStack.bankA(), plainStack.bankB())
                    .peek(bank -> bank.start())
                    .toList()
                    .forEach(bank -> bank.awaitReady());
            System.out.println("warming up: " + runRound(atomicStack, true, WARM, WARMING)
                    + runRound(plainStack, false, WARM, WARMING));
            for (String clients : CLIENTS.split(",", -1)) {
                compare(atomicStack, plainStack, Integer.parseInt(clients));
            }
        }
    }

    private void compare(Stack atomicStack, Stack plainStack, int clients) {
        List<Round> with = new ArrayList<>();
        List<Round> without = new ArrayList<>();
        for (int pair = 0; pair < PAIRS; pair++) {
            with.add(runRound(atomicStack, true, TRANSFERS, clients));
            without.add(runRound(plainStack, false, TRANSFERS, clients));
            System.out.println("with " + with.getLast() + ", without " + without.getLast());
        }
        print(clients + " at once, with", with);
        print(clients + " at once, without", without);
    }

    private static Stack stack(Map<String, List<String>> extra) {
        return Stack.prepare(
                new StackPlan(Settings.REPOSITORY, Settings.TARGET.resolve("price"), StackPorts.free(1), extra));
    }

    private static void print(String which, List<Round> rounds) {
        System.out.printf(
                "%s: %.0f transfers/s, p50 %.2f ms; CPU of a transfer in us: banks %.0f, database %.0f, coordinator"
                        + " %.0f%n",
                which,
                median(rounds, Round::perSecond),
                median(rounds, Round::p50),
                median(rounds, Round::banks),
                median(rounds, Round::database),
                median(rounds, Round::coordinator));
    }

    private static double median(List<Round> rounds, ToDoubleFunction<Round> metric) {
        double[] sorted = rounds.stream().mapToDouble(metric).sorted().toArray();
        return sorted[sorted.length / 2];
    }

    private Round runRound(Stack stack, boolean atomic, int transfers, int callers) {
        Queue<Long> nanos = new ConcurrentLinkedQueue<>();
        double banks = cpu(Stream.of(stack.bankA().pid(), stack.bankB().pid()));
        double database = cpu(stack.postgres().processes().stream().map(ProcessHandle::pid));
        double coordinator =
                atomic ? cpu(Stream.of(stack.coordinators().getFirst().pid())) : 0;
        long start = System.nanoTime();
        AtomicInteger left = new AtomicInteger(transfers);
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            int client = i;
            clients.add(Thread.ofVirtual().start(() -> {
                // Each client starts at its own account, and reuses an account only after cycling through its others.
                for (int account = client; left.getAndDecrement() > 0; account = (account + callers) % ACCOUNTS) {
                    long begin = System.nanoTime();
                    transfer(stack, 1 + account, atomic);
                    nanos.add(System.nanoTime() - begin);
                }
            }));
        }
        clients.forEach(OverheadBenchmark::join);
        double seconds = (System.nanoTime() - start) / 1e9;
        long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
        return new Round(
                transfers / seconds,
                sorted[sorted.length / 2] / 1e6,
                (cpu(Stream.of(stack.bankA().pid(), stack.bankB().pid())) - banks) / transfers,
                (cpu(stack.postgres().processes().stream().map(ProcessHandle::pid)) - database) / transfers,
                atomic ? (cpu(Stream.of(stack.coordinators().getFirst().pid())) - coordinator) / transfers : 0);
    }

    private void transfer(Stack stack, int account, boolean atomic) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        String id = TransactionId.of(System.currentTimeMillis(), random).value();
        book(stack.bankA().url(), account, "-0.01", id, 1);
        book(stack.bankB().url(), account, "0.01", id, 2);
        if (atomic) {
            URI commit = stack.coordinators().getFirst().url().resolve("/v1/transactions/" + id + "/commit");
            post(HttpRequest.newBuilder(commit), COMMIT);
        }
    }

    private void book(URI bank, int account, String amount, String id, int branch) {
        post(
                HttpRequest.newBuilder(bank.resolve("/accounts/" + account + "/entries"))
                        .header("Concordat-Transaction", "\"" + id + "\";timeout=10000;branch=\"" + branch + "\""),
                "{\"amount\":\"" + amount + "\"}");
    }

    private void post(HttpRequest.Builder request, String body) {
        try {
            HttpResponse<String> response = http.send(
                    request.header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(body))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() / 100 != 2) {
                throw new IllegalStateException(response.statusCode() + " " + response.body());
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the CPU time that these processes have used so far, in microseconds. */
    private static double cpu(Stream<Long> pids) {
        return pids.flatMap(pid -> ProcessHandle.of(pid).stream())
                        .flatMap(process -> process.info().totalCpuDuration().stream())
                        .mapToLong(Duration::toNanos)
                        .sum()
                / 1e3;
    }
}
