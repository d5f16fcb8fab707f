package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.JavaProcess;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the daily limit with concurrent clients that debit one customer's accounts at both banks. */
@Tag("campaign")
@ExtendWith(SampleExtension.class)
class DailyLimitIT {

    private static final int CLIENTS = 64;
    private static final long LIMIT_CENTS = 500;
    /** The last client waits for all the others. */
    private static final List<String> QUEUEING = List.of("--transfer.timeout=30s", "--concordat.locks.max-wait=20s");

    private static final String LIMIT = "--transfer.daily-limit=5.00";

    @Test
    void concurrentClientsNeverExceedTheLimit(Sample sample) {
        List<JsonClient.Response> responses = sendConcurrently(sample, 91, List.of(LIMIT));

        assertThat(debited(sample, 91)).isEqualTo(LIMIT_CENTS);
        assertThat(responses).filteredOn(response -> response.status() == 201).hasSize(5);
        assertThat(responses)
                .filteredOn(response -> response.status() != 201)
                .extracting(JsonClient.Response::slug)
                .containsOnly("daily-limit-exceeded");
    }

    @Test
    void concurrentClientsExceedTheLimitWithoutTheLock(Sample sample) {
        sendConcurrently(sample, 92, List.of(LIMIT, "--transfer.daily-limit-lock=false"));

        assertThat(debited(sample, 92)).isGreaterThan(LIMIT_CENTS);
    }

    private static List<JsonClient.Response> sendConcurrently(Sample sample, int customer, List<String> arguments) {
        JavaProcess service = sample.stack()
                .startTransferInstance(
                        Stream.concat(arguments.stream(), QUEUEING.stream()).toList());
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            URI transfers = service.url().resolve("/transfers");
            List<JsonClient.Response> responses = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> "{\"from\":\"%s/%d\",\"to\":\"bank-a/93\",\"amount\":\"1.00\"}"
                            .formatted(client % 2 == 0 ? "bank-a" : "bank-b", customer))
                    .map(body -> CompletableFuture.supplyAsync(() -> send(sample, transfers, body), clients))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList();
            sample.assertSettled();
            return responses;
        } finally {
            service.stop();
        }
    }

    /** Repeats a transfer that was aborted, as happens when a busy machine makes it wait too long. */
    private static JsonClient.Response send(Sample sample, URI transfers, String body) {
        return await().pollDelay(Duration.ZERO)
                .pollInSameThread()
                .atMost(Sample.LIMIT.multipliedBy(2))
                .until(
                        () -> sample.http().post(transfers, body),
                        response -> !response.slug().equals("transaction-aborted"));
    }

    private static long debited(Sample sample, int customer) {
        return 2 * 100_000
                - sample.ledgers().balance(0, customer)
                - sample.ledgers().balance(1, customer);
    }
}
