package dev.concordat.verification.twophasecommit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.bookshop.BranchStoreClient;
import dev.concordat.verification.bookshop.Sales;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.LocalPostgres;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.client.HttpServerErrorException;

/**
 * Tests two services on one PostgreSQL server that has half the prepared-transaction slots that their callers need.
 * Each caller sells at both services, in three databases. Some transaction must commit in every second in which the
 * machine is responsive. {@code SlotContentionTest} covers many more callers, with a simulated clock.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("campaign")
class SlotContentionIT {

    private static final int CALLERS = 16;
    private static final String UNFLUSHED = "concordat.participant.unflushed-commits=allow";
    private static final int SLOTS = CALLERS * 3 / 2;
    private static final Duration RUN = Duration.ofSeconds(10);

    /** Longer, so that the branches of vanished callers have time to age. */
    private static final Duration RUN_WITH_VANISHING = RUN.multipliedBy(2);

    /** The number of health checks per second that succeed on a responsive machine. Twice as many are attempted. */
    private static final int RESPONSES = 10;

    private final SharedServers sharedServers = SharedServers.shared();
    private final Http http = new Http(ServiceProcess.LIMIT);
    private final AtomicInteger books = new AtomicInteger();
    private LocalPostgres server;
    private FileChannel disk;
    private Shops branch;
    private Shops shop;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        disk = FileChannel.open(directory.resolve("forced"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        server = LocalPostgres.start();
        SharedServers.execute(
                server.admin(),
                "alter system set max_prepared_transactions = " + SLOTS,
                "alter system set max_connections = 200",
                "alter system set fsync = off");
        server.stop();
        server.restart();
        branch = new Shops("crowdbranch", sharedServers, server::createDatabase, UNFLUSHED);
        shop = new Shops(
                "crowdshop", sharedServers, server::createDatabase, UNFLUSHED, "bookshop.branch=" + branch.url());
        for (int i = 0; i < 50; i++) {
            sell();
        }
    }

    @AfterAll
    void stop() throws IOException {
        disk.close();
        shop.close();
        branch.close();
        server.close();
    }

    private List<String> prepared() {
        return SharedServers.query(server.admin(), "select gid from pg_prepared_xacts");
    }

    /** The results of a run. */
    private static final class Tally {
        private final long start = System.nanoTime();
        private final Duration run;
        private final ConcurrentSkipListSet<Long> commits = new ConcurrentSkipListSet<>();
        private final ConcurrentSkipListSet<Long> responses = new ConcurrentSkipListSet<>();
        private final AtomicInteger refused = new AtomicInteger();
        private final Map<String, Integer> errors = new ConcurrentHashMap<>();

        Tally(Duration run) {
            this.run = run;
        }

        long millis() {
            return (System.nanoTime() - start) / 1_000_000;
        }

        void failed(Exception e) {
            if (isOverload(e)) {
                refused.incrementAndGet();
            } else {
                errors.merge(String.valueOf(e), 1, Integer::sum);
            }
        }

        /**
         * Returns the long intervals without a commit during which the machine was responsive, as ranges in
         * milliseconds.
         */
        List<String> stalls(int longest) {
            List<String> found = new ArrayList<>();
            long last = 0;
            for (long commit :
                    Stream.concat(commits.stream(), Stream.of(run.toMillis())).toList()) {
                long gap = commit - last;
                if (gap >= longest && responses.subSet(last, commit).size() * 1_000L >= RESPONSES * gap) {
                    found.add(last + " to " + commit);
                }
                last = commit;
            }
            return found;
        }

        @Override
        public String toString() {
            return commits.size() + " ms with commits, " + refused + " refused, " + responses.size()
                    + " answers to others, errors " + errors;
        }
    }

    private static boolean isOverload(Exception thrown) {
        return Stream.iterate((Throwable) thrown, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof HttpServerErrorException.ServiceUnavailable
                        || (cause instanceof BranchRefusedException refusal && refusal.isOverload()));
    }

    /**
     * Checks repeatedly that the machine is responsive. Each check opens a new connection, so it waits for neither a
     * pool nor a slot. It also flushes to the disk, as a commit does.
     */
    private void pollConcurrently(Tally tally) {
        while (tally.millis() < tally.run.toMillis()) {
            try {
                SharedServers.query(server.admin(), "select 1");
                disk.write(ByteBuffer.allocate(1), 0);
                disk.force(false);
                tally.responses.add(tally.millis());
            } catch (IllegalStateException | IOException e) {
                tally.failed(e);
            }
            pause(1_000 / (2 * RESPONSES));
        }
    }

    private Tally run(int vanishing, Duration duration) throws InterruptedException {
        Tally tally = new Tally(duration);
        try (ExecutorService callers = Executors.newFixedThreadPool(CALLERS + 1)) {
            callers.execute(() -> pollConcurrently(tally));
            for (int caller = 0; caller < CALLERS; caller++) {
                boolean vanishes = caller < vanishing;
                callers.execute(() -> {
                    while (tally.millis() < duration.toMillis()) {
                        try {
                            if (vanishes) {
                                sellAndAbandon();
                                // Pause, or this caller would flood the server with abandoned branches.
                                pause(500);
                            } else {
                                sell();
                                tally.commits.add(tally.millis());
                            }
                        } catch (Exception e) {
                            tally.failed(e);
                            // Back off like a rejected client, or the run would be spent on rejections.
                            pause(200);
                        }
                    }
                });
            }
        }
        return tally;
    }

    /** Paces the callers and the health checks. It does not wait for a condition. */
    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sell() throws Exception {
        String book = "book-" + books.incrementAndGet();
        // With early prepare, a caller occupies slots while it waits for further ones.
        GlobalTransactionOptions early = GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_RETURN);
        shop.bean(GlobalTransactionTemplate.class).execute(early, transaction -> {
            shop.bean(Sales.class).sell(book);
            shop.bean(BranchStoreClient.class).sell(book, BranchStoreClient.ClientKind.REST_CLIENT);
            return book;
        });
    }

    /** Simulates a caller that dies between its call and its commit. */
    private void sellAndAbandon() throws Exception {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        String id = TransactionId.of(System.currentTimeMillis(), random).value();
        http.withHeaders(Map.of(
                        "Concordat-Transaction", "\"" + id + "\";timeout=30000;rules=single-transaction;branch=\"1\""))
                .send("POST", URI.create(branch.url() + "/sales/vanished-" + books.incrementAndGet()));
    }

    @Test
    void commitsContinuouslyAndFailsOnlyWithOverload() throws Exception {
        Tally tally = run(0, RUN);

        assertThat(tally.errors).isEmpty();
        assertThat(tally.commits).as("%s", tally).isNotEmpty();
        assertThat(tally.stalls(1_000)).as("%s", tally).isEmpty();
        await().atMost(Duration.ofSeconds(30)).until(() -> prepared().isEmpty());
        assertThat(new ArrayList<>(shop.sales())).hasSameElementsAs(branch.sales());
    }

    @Test
    void rollsBackAbandonedBranchesLongBeforeTheirTimeout() throws Exception {
        // Start in the worst state: abandoned branches hold all slots that first branches may use.
        for (int i = 0; i < SLOTS * 2 / 3; i++) {
            sellAndAbandon();
        }

        Tally tally = run(CALLERS / 3, RUN_WITH_VANISHING);
        double oldest = Double.parseDouble(SharedServers.query(
                        server.admin(),
                        "select coalesce(extract(epoch from max(clock_timestamp() - prepared)), 0) from"
                                + " pg_prepared_xacts")
                .get(0));

        assertThat(tally.errors.keySet()).allMatch(error -> error.contains("in-doubt-inquiry"));
        assertThat(tally.commits).as("%s", tally).isNotEmpty();
        // Both services may take the last slots simultaneously, and need two checks to correct that.
        assertThat(tally.stalls(3_000)).as("%s", tally).isEmpty();
        assertThat(oldest)
                .as("age in seconds of what is left, at the end of the run")
                .isLessThan(RUN_WITH_VANISHING.toSeconds() * 0.75);
        await().atMost(Duration.ofSeconds(45)).until(() -> prepared().isEmpty());
    }
}
