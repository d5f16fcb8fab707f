package dev.concordat.verification.bookshop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.site.Site;
import dev.concordat.verification.support.LocalPostgres;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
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
 * Two services on one server with half as many slots for prepared transactions as their callers need: each sells at both, in three
 * databases. Somebody commits in each second in which the machine is there for others, too. {@code SlotCrowdTest} has many more callers,
 * and a clock of its own.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class CrowdIT {

    private static final int CALLERS = 16;
    private static final int SLOTS = CALLERS * 3 / 2;
    private static final Duration RUN = Duration.ofSeconds(10);

    /** What vanished callers leave has to grow old meanwhile. */
    private static final Duration RUN_WITH_VANISHING = RUN.multipliedBy(2);

    /** How often the machine answers in a second when it is not too busy; it is asked twice as often. */
    private static final int ANSWERS = 10;

    private final Site site = Site.shared();
    private final HttpClient http = HttpClient.newHttpClient();
    private final AtomicInteger books = new AtomicInteger();
    private LocalPostgres server;
    private FileChannel disk;
    private Shops branch;
    private Shops shop;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        disk = FileChannel.open(directory.resolve("forced"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        server = LocalPostgres.start();
        Site.execute(
                server.admin(),
                "alter system set max_prepared_transactions = " + SLOTS,
                "alter system set max_connections = 200",
                "alter system set fsync = off");
        server.stop();
        server.restart();
        branch = new Shops("crowdbranch", site, server::createDatabase);
        shop = new Shops("crowdshop", site, server::createDatabase, "bookshop.branch=" + branch.url());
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
        return Site.query(server.admin(), "select gid from pg_prepared_xacts");
    }

    /** What came of a run. */
    private static final class Tally {
        private final long start = System.nanoTime();
        private final Duration run;
        private final ConcurrentSkipListSet<Long> commits = new ConcurrentSkipListSet<>();
        private final ConcurrentSkipListSet<Long> answers = new ConcurrentSkipListSet<>();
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

        /** Longer times without a commit, though the machine had some for others; in milliseconds, from and to. */
        List<String> standstills(int longest) {
            List<String> found = new ArrayList<>();
            long last = 0;
            for (long commit :
                    Stream.concat(commits.stream(), Stream.of(run.toMillis())).toList()) {
                long gap = commit - last;
                if (gap >= longest && answers.subSet(last, commit).size() * 1_000L >= ANSWERS * gap) {
                    found.add(last + " to " + commit);
                }
                last = commit;
            }
            return found;
        }

        @Override
        public String toString() {
            return commits.size() + " ms with commits, " + refused + " refused, " + answers.size()
                    + " answers to others, errors " + errors;
        }
    }

    private static boolean isOverload(Exception thrown) {
        return Stream.iterate((Throwable) thrown, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof HttpServerErrorException.ServiceUnavailable
                        || (cause instanceof BranchRefusedException refusal && refusal.isOverload()));
    }

    /**
     * Over a connection of its own each time: no pool keeps it, and no slot. A commit waits for the disk, too, so an answer counts
     * when the disk has answered.
     */
    private void askMeanwhile(Tally tally) {
        while (tally.millis() < tally.run.toMillis()) {
            try {
                Site.query(server.admin(), "select 1");
                disk.write(ByteBuffer.allocate(1), 0);
                disk.force(false);
                tally.answers.add(tally.millis());
            } catch (IllegalStateException | IOException e) {
                tally.failed(e);
            }
            pause(1_000 / (2 * ANSWERS));
        }
    }

    private Tally run(int vanishing, Duration duration) throws InterruptedException {
        Tally tally = new Tally(duration);
        try (ExecutorService callers = Executors.newFixedThreadPool(CALLERS + 1)) {
            callers.execute(() -> askMeanwhile(tally));
            for (int caller = 0; caller < CALLERS; caller++) {
                boolean vanishes = caller < vanishing;
                callers.execute(() -> {
                    while (tally.millis() < duration.toMillis()) {
                        try {
                            if (vanishes) {
                                sellAndVanish();
                                // A caller that vanishes is missed for a while; at once would be a flood of them.
                                pause(500);
                            } else {
                                sell();
                                tally.commits.add(tally.millis());
                            }
                        } catch (Exception e) {
                            tally.failed(e);
                            // As a caller that was refused and comes again: else the crowd would spend its time on
                            // refusals.
                            pause(200);
                        }
                    }
                });
            }
        }
        return tally;
    }

    /** Sets the pace of callers and questions. Nothing is waited for. */
    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sell() throws Exception {
        String book = "book-" + books.incrementAndGet();
        shop.bean(Checkout.class).buy(() -> {
            shop.bean(Sales.class).sell(book);
            shop.bean(Branch.class).sell(book, Branch.With.REST_CLIENT);
        });
    }

    /** As a caller that dies between its call and its commit. */
    private void sellAndVanish() throws Exception {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        String id = TransactionId.of(System.currentTimeMillis(), random).value();
        http.send(
                HttpRequest.newBuilder(URI.create(branch.url() + "/sales/vanished-" + books.incrementAndGet()))
                        .header("Concordat-Transaction", "\"" + id + "\";timeout=30000;branch=\"1\"")
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.discarding());
    }

    @Test
    void thereIsNoErrorButOverloadAndProgressAllTheTime() throws Exception {
        Tally tally = run(0, RUN);

        assertThat(tally.errors).isEmpty();
        assertThat(tally.commits).as("%s", tally).isNotEmpty();
        assertThat(tally.standstills(1_000)).as("%s", tally).isEmpty();
        await().atMost(Duration.ofSeconds(30)).until(() -> prepared().isEmpty());
        assertThat(new ArrayList<>(shop.sales())).hasSameElementsAs(branch.sales());
    }

    @Test
    void whatVanishedCallersLeaveIsGoneLongBeforeItsTimeIsUp() throws Exception {
        // The worst moment to begin at: they have all that first branches may take.
        for (int i = 0; i < SLOTS * 2 / 3; i++) {
            sellAndVanish();
        }

        Tally tally = run(CALLERS / 3, RUN_WITH_VANISHING);
        double oldest = Double.parseDouble(Site.query(
                        server.admin(),
                        "select coalesce(extract(epoch from max(clock_timestamp() - prepared)), 0) from"
                                + " pg_prepared_xacts")
                .get(0));

        assertThat(tally.errors.keySet()).allMatch(error -> error.contains("in-doubt-inquiry"));
        assertThat(tally.commits).as("%s", tally).isNotEmpty();
        // Both may take the last slots at one moment, and know better after two looks.
        assertThat(tally.standstills(3_000)).as("%s", tally).isEmpty();
        assertThat(oldest)
                .as("age in seconds of what is left, at the end of the run")
                .isLessThan(RUN_WITH_VANISHING.toSeconds() * 0.75);
        await().atMost(Duration.ofSeconds(45)).until(() -> prepared().isEmpty());
    }
}
