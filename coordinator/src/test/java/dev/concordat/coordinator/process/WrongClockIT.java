package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three processes, whose clocks libfaketime sets wrong. */
@Tag("campaign")
class WrongClockIT {

    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final long YEAR = Duration.ofDays(365).toSeconds();
    private static final String COMMITTED = "\"status\":\"committ(ed|ing)\"";

    @TempDir
    Path directory;

    @Test
    void leaderWhoseClockIsAYearWrongLosesNothingAndKeepsCommitting() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory)) {
            setClock(YEAR);
            cluster.setEnvironment(0, fakeTime());
            for (int node = 0; node < 3; node++) {
                cluster.start(node, null);
            }
            cluster.awaitReady(LIMIT);
            String first = commit(cluster);

            for (long skew : new long[] {YEAR, -YEAR, 0}) {
                setClock(skew);
                await().atMost(LIMIT)
                        .ignoreExceptionsInstanceOf(IllegalStateException.class)
                        .until(() -> {
                            cluster.post(1, "/v1/cluster/leader", "{\"node\":\"n1\"}");
                            return cluster.leader() == 0 && Math.abs(reportedSkew(cluster) - skew) < 2;
                        });

                commit(cluster);
                assertThat(cluster.get(1, "/v1/transactions/" + first)).containsPattern(COMMITTED);
            }
        }
    }

    @Test
    void restartedNodesIgnoreASlowClockWhileTheThirdNodeIsDown() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory)) {
            setClock(-Duration.ofHours(1).toSeconds());
            cluster.setEnvironment(1, fakeTime());
            for (int node = 0; node < 3; node++) {
                cluster.start(node, null);
            }
            cluster.awaitReady(LIMIT);
            commit(cluster);
            List<String> startupLogs = List.of(cluster.output(0), cluster.output(1), cluster.output(2));
            cluster.kill(2);

            for (List<Integer> restarted : List.of(List.of(0), List.of(0, 1))) {
                restarted.forEach(cluster::kill);
                for (int node : restarted) {
                    cluster.start(node, null);
                }

                String id = newId();
                assertThat(await().atMost(LIMIT)
                                .ignoreExceptionsInstanceOf(IOException.class)
                                .until(
                                        () -> requestCommit(cluster, id),
                                        response -> !response.contains("\"status\":503")))
                        .containsPattern(COMMITTED);
            }
            assertThat(startupLogs).allSatisfy(log -> assertThat(log).doesNotContain("\tat "));
        }
    }

    @Test
    void operatorRewindsAClusterWhoseClocksWereAllAYearAhead() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory)) {
            setClock(0);
            for (int node = 0; node < 3; node++) {
                cluster.setEnvironment(node, fakeTime());
                cluster.start(node, null);
            }
            cluster.awaitReady(LIMIT);
            String forgotten = newId();
            setClock(YEAR);
            long wrongToken = await().atMost(LIMIT)
                    .until(() -> newToken(cluster), token -> token >> 11 > System.currentTimeMillis() + YEAR * 500);
            awaitResponse(() -> requestCommit(cluster, forgotten), "outcome-forgotten");
            awaitResponse(() -> rewind(cluster, "1m"), "Correct the clocks");
            setClock(0);
            awaitResponse(() -> rewind(cluster, "365d"), "not by how much");
            awaitResponse(() -> requestCommit(cluster, newId()), "outcome-forgotten");

            awaitResponse(() -> rewind(cluster, "1m"), "logTime");
            cluster.post(0, "/v1/cluster/snapshots", "{}");
            cluster.kill(0);
            cluster.start(0, null);
            cluster.awaitReady(LIMIT);

            awaitResponse(() -> requestCommit(cluster, newId()), COMMITTED);
            awaitResponse(() -> requestCommit(cluster, forgotten), "outcome-forgotten");
            assertThat(await().atMost(LIMIT).until(() -> newToken(cluster), token -> token > 0))
                    .isGreaterThan(wrongToken);
        }
    }

    private static String rewind(ProcessCluster cluster, String wrongFor) throws IOException, InterruptedException {
        return cluster.post(
                0,
                "/v1/cluster/rewind",
                "{\"now\":\"%s\",\"wrongFor\":\"%s\",\"margin\":\"10s\"}".formatted(Instant.now(), wrongFor));
    }

    /** Acquires a new lock and returns its token, or zero if the request fails. */
    private static long newToken(ProcessCluster cluster) throws IOException, InterruptedException {
        Matcher token = Pattern.compile("\"token\":(\\d+)")
                .matcher(cluster.send(0, "PUT", "/v1/locks/" + newId(), "{\"holder\":\"a\",\"ttl\":\"5s\"}"));
        return token.find() ? Long.parseLong(token.group(1)) : 0;
    }

    private Map<String, String> fakeTime() {
        Optional<Path> library = Stream.of("x86_64", "aarch64")
                .map(machine -> Path.of("/usr/lib", machine + "-linux-gnu", "faketime/libfaketimeMT.so.1"))
                .filter(Files::exists)
                .findFirst();
        assumeTrue(library.isPresent(), "needs libfaketime: apt-get install libfaketime");
        return Map.of(
                "LD_PRELOAD", library.orElseThrow().toString(),
                "FAKETIME_TIMESTAMP_FILE", directory.resolve("clock").toString(),
                "FAKETIME_CACHE_DURATION", "1",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "NO_FAKE_STAT", "1");
    }

    private void setClock(long skewSeconds) throws IOException {
        Path draft = Files.writeString(directory.resolve("draft"), "%+d".formatted(skewSeconds));
        Files.move(draft, directory.resolve("clock"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static double reportedSkew(ProcessCluster cluster) throws IOException, InterruptedException {
        return cluster.get(0, "/actuator/prometheus")
                .lines()
                .filter(line -> line.startsWith("concordat_clock_skew_seconds "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .sum();
    }

    /** Commits a new transaction through the node with the wrong clock, and repeats the request during an election. */
    private static String commit(ProcessCluster cluster) {
        String id = newId();
        awaitResponse(() -> requestCommit(cluster, id), COMMITTED);
        return id;
    }

    private static void awaitResponse(Callable<String> request, String pattern) {
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(request.call()).containsPattern(pattern));
    }

    private static String newId() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        return TransactionId.of(System.currentTimeMillis(), random).value();
    }

    private static String requestCommit(ProcessCluster cluster, String id) throws IOException, InterruptedException {
        return cluster.post(
                0,
                "/v1/transactions/" + id + "/commit",
                "{\"branches\":[{\"branch\":\"1\",\"participant\":\"a\",\"vote\":\"prepared\"}]}");
    }
}
