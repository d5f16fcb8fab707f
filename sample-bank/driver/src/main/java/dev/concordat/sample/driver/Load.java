package dev.concordat.sample.driver;

import java.net.URI;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Generates load on the transfer service. Each client retries with the same Idempotency-Key until it gets a final
 * response. The seed determines the transfers, but not their order.
 */
public final class Load {

    static final int ACCOUNTS = 100;

    /** One transfer in this many is direct, if there are any. */
    private static final int DIRECT_SHARE = 5;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final TransferClient client;
    private final ReplyCount counts = new ReplyCount();
    private final long seed;
    private final @Nullable DirectTransfers direct;
    private final String run = UUID.randomUUID().toString();

    /** Creates the load without sending any request. */
    public Load(URI transferService, long seed) {
        this(transferService, seed, null);
    }

    /** Creates a load that makes some of its transfers directly at the banks. */
    public Load(URI transferService, long seed, @Nullable DirectTransfers direct) {
        this.direct = direct;
        this.client = new TransferClient(transferService);
        this.seed = seed;
    }

    /** Returns the reply counters, which are updated during the run. */
    public ReplyCount counts() {
        return counts;
    }

    /** Runs the transfers, one in flight per client, and returns when all are final. */
    public void run(int transfers, int clients) {
        AtomicInteger next = new AtomicInteger();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < clients; i++) {
                threads.execute(() -> {
                    for (int n = next.getAndIncrement(); n < transfers; n = next.getAndIncrement()) {
                        settle(n);
                    }
                });
            }
        }
    }

    private void settle(int number) {
        String body = body(new Random(seed + number));
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (int attempt = 0; System.nanoTime() < deadline; attempt++) {
            TransferReply reply = direct != null && number % DIRECT_SHARE == 0
                    ? direct.send(new Random(seed + number))
                    : sendWithRetry(body, "%s-%d-%d".formatted(run, number, attempt), deadline);
            counts.count(reply);
            if (!(reply instanceof TransferReply.Aborted)) {
                return;
            }
            pause(Math.min(1000, 100L << Math.min(attempt, 4)));
        }
        counts.count(new TransferReply.Unsettled("still aborted after " + TIMEOUT));
    }

    /** Repeats the request, with increasing back-off, until the response is final. */
    private TransferReply sendWithRetry(String body, String key, long deadline) {
        TransferReply reply = new TransferReply.Unsettled("never sent");
        for (long backoff = 20; System.nanoTime() < deadline; backoff = Math.min(500, backoff * 2)) {
            reply = client.send(body, key);
            if (!(reply instanceof TransferReply.Unsettled)) {
                return reply;
            }
            counts.recordRetry();
            pause(backoff);
        }
        return reply;
    }

    /** Returns the body of a random transfer between existing accounts. One in twenty exceeds every initial balance. */
    public static String body(Random random) {
        String from = account(random);
        String to = account(random);
        while (to.equals(from)) {
            to = account(random);
        }
        int cents = random.nextInt(20) == 0 ? 500_000 + random.nextInt(100_000) : 1 + random.nextInt(20_000);
        return "{\"from\":\"%s\",\"to\":\"%s\",\"amount\":\"%d.%02d\"}".formatted(from, to, cents / 100, cents % 100);
    }

    private static String account(Random random) {
        return (random.nextBoolean() ? "bank-a/" : "bank-b/") + (1 + random.nextInt(ACCOUNTS));
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted between two attempts", e);
        }
    }
}
