package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the check that all coordinators belong to one cluster. A view is written as: node, leader, term, log index, and
 * the members as name=URL. No socket is opened.
 */
class ClusterCheckTest {

    private static final String DOWN = "down";
    private static final List<Endpoint> NODES =
            List.of(Endpoint.of(URI.create("http://first")), Endpoint.of(URI.create("http://second")));

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicReference<IntFunction<String>> views = new AtomicReference<>(node -> DOWN);
    private final ClusterCheck check = new ClusterCheck(
            () -> NODES,
            "concordat.coordinator.urls",
            (node, timeout) -> {
                reads.incrementAndGet();
                return CompletableFuture.completedFuture(response(views.get().apply(NODES.indexOf(node))));
            },
            nanos::get,
            Duration.ZERO);

    private static RequestResult response(String view) {
        if (view.equals(DOWN)) {
            return new RequestResult.NotDelivered("no connection");
        }
        String[] words = view.split(" ", 5);
        String members = Arrays.stream(words[4].split(" ", -1))
                .map(member -> member.split("=", -1))
                .map(member -> "{\"node\":\"%s\",\"url\":\"%s\",\"role\":\"%s\"}"
                        .formatted(member[0], member[1], member[0].equals("s") ? "standby" : "follower"))
                .collect(Collectors.joining(","));
        return new RequestResult.Responded(200, """
                {"node":"%s","leader":"%s","term":%s,"members":[%s],"log":{"lastIndex":%5$s,"commitIndex":%5$s}}
                """.formatted(words[0], words[1], words[2], members, words[3]));
    }

    private void nodes(String first, String second) {
        views.set(node -> node == 0 ? first : second);
    }

    /** Lets time pass until another check has read the nodes and finished. */
    private Optional<String> later() {
        for (int checks = 0; checks < 2; checks++) {
            int before = reads.get();
            await().pollInterval(Duration.ofMillis(5)).until(() -> {
                nanos.addAndGet(ClusterCheck.INTERVAL.toNanos());
                check.refusal();
                return reads.get() > before + 8;
            });
        }
        return Optional.ofNullable(check.refusal());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n1 n1 1 3 n1=a             | n2 n2 1 3 n2=b             | their members are [n1] and [n2]
            n1 n1 1 3 n1=a             | n1 n1 1 3 n1=b             | different URLs
            n1 n1 1 3 n1=a             | n1 n1 1 4 n1=a             | different logs
            n1 n1 2 9 n1=a             | n1 n1 1 3 n1=a             | different logs
            n1 n1 1 3 n1=a             | n3 n2 4 9 n1= n2=b n3=c    | their members are
            n1 n1 2 3 n1=a n2=b        | n2 n2 2 3 n1=a n2=b        | different leaders
            n1 n2 2 3 n1=a n2=b        | n2 n1 3 9 n1=c n2=d        | different URLs
            """)
    void detectsDifferentClusters(String first, String second, String reason) {
        nodes(first, second);

        assertThat(check.start())
                .hasValueSatisfying(refusal -> assertThat(refusal)
                        .startsWith("http://first and http://second in concordat.coordinator.urls are not one cluster")
                        .contains(reason));
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '|', textBlock = """
            n1 n1 2 9 n1=a n2=b        | n2 n1 2 8 n1=a n2=b        | leader and follower
            n1 n1 1 3 n1=a             | n1 n1 1 3 n1=a             | one node under two URLs
            n1 n1 1 3 n1=a             | down                       | a node is down
            n1 n1 1 3 n1=a             | n4 none 0 -1 n4=           | a node waits to be added
            n1 n1 2 9 n1=a n2=b n4=d   | n2 n1 2 5 n1=a n2=b n3=c   | a follower has the former members
            n4 n4 3 9 n2=b n4=d        | n2 n4 3 5 n1=a n2=b        | a follower does not know its leader yet
            n2 n2 3 9 n2=b n3=c        | n1 n2 2 5 n2=b n3=c        | a node was removed
            n1 n1 2 9 n1=c n2=d        | n2 n1 2 5 n1=a n2=b        | a follower has the former URLs
            n4 n4 7 9 n4=d s=e         | s n1 2 5 n1=a s=e          | a standby is cut off
            n1 n1 2 5 n1=a n2=b        | n2 n2 3 9 n1=a n2=b        | a former leader has not stepped down yet
            """)
    void acceptsOneCluster(String first, String second, String situation) {
        nodes(first, second);

        assertThat(check.start()).as(situation).isEmpty();
    }

    @Test
    void ignoresAConflictThatDoesNotLast() {
        views.set(node -> node == 1 && reads.get() <= 4 ? "n2 n2 2 3 n1=a n2=b" : "n1 n1 2 3 n1=a n2=b");

        assertThat(check.start()).isEmpty();
        assertThat(reads).hasValue(8);
    }

    @Test
    void detectsANodeThatStartsLaterAndRefusesUntilBothAgree() {
        nodes("n1 n1 1 3 n1=a", DOWN);
        assertThat(check.start()).isEmpty();

        nodes("n1 n1 1 3 n1=a", "n2 n2 1 3 n2=b");
        assertThat(later()).isPresent();

        nodes("n1 n1 1 3 n1=a", DOWN);
        assertThat(later()).isPresent();

        nodes("n1 n1 1 5 n1=a n2=b", "n2 n1 1 5 n1=a n2=b");
        assertThat(later()).isEmpty();
    }
}
