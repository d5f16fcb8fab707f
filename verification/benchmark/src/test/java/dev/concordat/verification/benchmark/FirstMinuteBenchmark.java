package dev.concordat.verification.benchmark;

import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.FlightRecording;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Loads the sample with 64 callers as soon as it is ready, as after a deployment, and counts the failures.
 * {@code -Dbenchmark.details} leaves a CPU profile of each process as a JFR file.
 */
class FirstMinuteBenchmark {

    private static final int ACCOUNTS = 100;
    private static final Path LOGS = Settings.TARGET.resolve("first-minute").toAbsolutePath();

    private final Settings settings = Settings.ofSystem("64", 6, 10, 0);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void measure() throws Exception {
        Report report = new Report("first-minute");
        try (Stack stack = Stack.prepare(new StackPlan(Settings.REPOSITORY, LOGS, StackPorts.free(1)))) {
            stack.startCoordinators();
            stack.startServices();
            if (Boolean.getBoolean("benchmark.details")) {
                for (JavaProcess process : stack.processes()) {
                    startRecording(process);
                }
            }
            Subject transfers = new Transfers(
                    stack,
                    http,
                    new LinkedBlockingQueue<>(
                            IntStream.rangeClosed(1, ACCOUNTS).boxed().toList()));
            report.add("| until second | transfers/s | p50 ms | p99 ms | failed |\n|---|---|---|---|---|");
            for (int round = 1; round <= settings.rounds(); round++) {
                Slice slice =
                        Slice.of(transfers, settings.callers().getLast(), settings.slice(), Meter.of(stack.postgres()));
                report.add("| %d | %.0f | %.0f | %.0f | %d |"
                        .formatted(
                                round * settings.slice().toSeconds(),
                                slice.perSecond(),
                                slice.median(),
                                slice.p99(),
                                slice.failed()));
            }
        }
    }

    private static void startRecording(JavaProcess process) throws IOException, InterruptedException {
        FlightRecording.start(
                ProcessHandle.of(process.pid()).orElseThrow(),
                List.of(
                        "+jdk.CPUTimeSample#enabled=true",
                        "+jdk.CPUTimeSample#stackTrace=true",
                        "+jdk.CPUTimeSample#throttle=10ms",
                        "dumponexit=true",
                        "filename=" + LOGS.resolve(process.name() + ".jfr")));
    }

    private record Transfers(Stack stack, HttpClient http, BlockingQueue<Integer> freeAccounts) implements Subject {
        /** Concurrent transfers use different accounts, because the sample has so few that they would mostly wait for row locks. */
        @Override
        public void transfer(int from, int to) throws IOException, InterruptedException {
            int account = freeAccounts.take();
            try {
                send(account);
            } finally {
                freeAccounts.add(account);
            }
        }

        private void send(int account) throws IOException, InterruptedException {
            String body =
                    "{\"from\":\"bank-a/%d\",\"to\":\"bank-b/%d\",\"amount\":\"0.01\"}".formatted(account, account);
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(stack.transfer().url().resolve("/transfers"))
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(body))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() / 100 != 2) {
                throw new IOException(response.body());
            }
        }

        @Override
        public void close() {
            http.close();
        }
    }
}
