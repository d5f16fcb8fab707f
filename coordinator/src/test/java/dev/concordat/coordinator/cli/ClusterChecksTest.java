package dev.concordat.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.cli.audit.rules.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class ClusterChecksTest {

    private static final Instant NOW = Instant.parse("2026-11-21T14:00:00Z");

    private static NodeReading ready(String node) {
        return node(node, "ready", Duration.ZERO, 100L << 30, "http://127.0.0.1:8700", true);
    }

    private static NodeReading node(
            String node, String condition, Duration ahead, long free, String url, boolean isOpen) {
        return new NodeReading(node, "follower", url, NOW, null, condition, "because", ahead, free, isOpen);
    }

    private static ClusterReading cluster(@Nullable Instant lostUntil, NodeReading... nodes) {
        return new ClusterReading("n1", 3, List.of(nodes), 1, lostUntil, 2, Map.of());
    }

    @Nested
    class Nodes {

        @Test
        void readyNodesProduceNoFinding() {
            assertThat(ClusterChecks.checkNodes(cluster(null, ready("n1"), ready("n2")), NOW))
                    .isEmpty();
        }

        @Test
        void missingLeaderIsAViolation() {
            ClusterReading leaderless = new ClusterReading(null, 3, List.of(ready("n1")), -1, null, 0, Map.of());

            assertThat(ClusterChecks.checkNodes(leaderless, NOW))
                    .singleElement()
                    .satisfies(clusterFinding -> {
                        assertThat(clusterFinding.severity()).isEqualTo(Severity.VIOLATION);
                        assertThat(clusterFinding.text()).contains("There is no leader");
                    });
        }

        @Test
        void unresponsiveOrSickNodeIsAWarningAndStartingNodeIsANote() {
            NodeReading unreachable = new NodeReading(
                    "n2", "follower", "http://127.0.0.1:8701", NOW, "no connection", null, null, null, null, false);
            NodeReading unhealthy = node("n3", "sick", Duration.ZERO, 1, "http://127.0.0.1:8702", true);
            NodeReading starting = node("n4", "starting", Duration.ZERO, 1, "http://127.0.0.1:8703", true);

            assertThat(ClusterChecks.checkNodes(cluster(null, ready("n1"), unreachable, starting, unhealthy), NOW))
                    .extracting(ClusterFinding::subject, ClusterFinding::severity)
                    .containsExactly(
                            org.assertj.core.groups.Tuple.tuple("n2", Severity.WARNING),
                            org.assertj.core.groups.Tuple.tuple("n3", Severity.WARNING),
                            org.assertj.core.groups.Tuple.tuple("n4", Severity.NOTE));
        }

        @Test
        void reportsANodeThatTheLeaderCannotReach() {
            NodeReading cutOff = new NodeReading(
                    "n2",
                    "follower",
                    "http://127.0.0.1:8701",
                    NOW.minusSeconds(11),
                    null,
                    "ready",
                    "",
                    null,
                    null,
                    false);

            assertThat(ClusterChecks.checkNodes(cluster(null, ready("n1"), cutOff), NOW))
                    .singleElement()
                    .satisfies(clusterFinding ->
                            assertThat(clusterFinding.text()).contains("no contact with it for 11 s"));
        }
    }

    @Nested
    class OtherChecks {

        private List<String> texts(@Nullable Instant lostUntil, NodeReading... nodes) {
            return ClusterChecks.checkEnvironment(cluster(lostUntil, nodes), NOW).stream()
                    .map(clusterFinding ->
                            clusterFinding.severity() + " " + clusterFinding.subject() + ": " + clusterFinding.text())
                    .toList();
        }

        @Test
        void reportsClockSkew() {
            NodeReading fast = node("n2", "ready", Duration.ofSeconds(9), 100L << 30, "https://192.0.2.2", false);
            NodeReading right = node("n1", "ready", Duration.ofSeconds(1), 100L << 30, "https://192.0.2.1", false);

            assertThat(texts(null, right, fast))
                    .singleElement()
                    .asString()
                    .startsWith("WARNING n2: Its clock is 8 s ahead of that of n1");
            assertThat(texts(null, right)).isEmpty();
            assertThat(texts(null, fast)).singleElement().asString().startsWith("NOTE this machine");
        }

        @Test
        void severityOfAuthenticationFindingsDependsOnTheNodeUrl() {
            assertThat(texts(null, node("n1", "ready", Duration.ZERO, 100L << 30, "http://192.0.2.1", true)))
                    .singleElement()
                    .asString()
                    .startsWith("VIOLATION n1: It accepts requests at http://192.0.2.1 without a token");
            assertThat(texts(null, node("n1", "ready", Duration.ZERO, 100L << 30, "http://192.0.2.1", false)))
                    .singleElement()
                    .asString()
                    .startsWith("WARNING n1: Tokens travel");
            assertThat(texts(null, ready("n1"))).singleElement().asString().startsWith("NOTE n1: No token");
        }

        @Test
        void reportsARestoreForAWeek() {
            NodeReading node = node("n1", "ready", Duration.ZERO, 100L << 30, "https://192.0.2.1", false);

            assertThat(texts(NOW.plusSeconds(60), node))
                    .singleElement()
                    .asString()
                    .contains("until then nothing new");
            assertThat(texts(NOW.minusSeconds(60), node))
                    .singleElement()
                    .asString()
                    .endsWith("may be lost.");
            assertThat(texts(NOW.minus(Duration.ofDays(8)), node)).isEmpty();
        }

        @Test
        void reportsLowDiskSpace() {
            assertThat(texts(null, node("n1", "ready", Duration.ZERO, 200L << 20, "https://192.0.2.1", false)))
                    .containsExactly("NOTE n1: Its disk has 200 MB left.");
        }

        @Test
        void namesTheNodeThatBlocksAnUpgrade() {
            ClusterReading mixed = new ClusterReading(
                    "n1",
                    3,
                    List.of(),
                    1,
                    null,
                    2,
                    Map.of("n1", new ClusterReading.Build("2.0", 3), "n2", new ClusterReading.Build("1.0", 2)));

            assertThat(ClusterChecks.checkEnvironment(mixed, NOW))
                    .singleElement()
                    .satisfies(
                            clusterFinding -> assertThat(clusterFinding.text()).contains("blocked by n2 (1.0)"));
        }
    }

    @Nested
    class Participants {

        private ParticipantBacklog waiting(int hazards, int seconds) {
            return new ParticipantBacklog(
                    "bank-b", 3, hazards, 0, NOW.minusSeconds(seconds), "01M7Z66XP0TCR9DVA21MSKNSQF", "gone");
        }

        @Test
        void branchPendingForAMinuteIsAWarningAndHazardIsAViolation() {
            assertThat(ClusterChecks.checkBacklogs(List.of(waiting(0, 59)), NOW))
                    .isEmpty();
            assertThat(ClusterChecks.checkBacklogs(List.of(waiting(0, 61)), NOW))
                    .singleElement()
                    .satisfies(clusterFinding -> {
                        assertThat(clusterFinding.severity()).isEqualTo(Severity.WARNING);
                        assertThat(clusterFinding.next().command())
                                .containsExactly("show", "01M7Z66XP0TCR9DVA21MSKNSQF");
                    });
            assertThat(ClusterChecks.checkBacklogs(List.of(waiting(1, 1)), NOW))
                    .singleElement()
                    .satisfies(clusterFinding ->
                            assertThat(clusterFinding.severity()).isEqualTo(Severity.VIOLATION));
        }

        @Test
        void downParticipantIsAWarningIfItHasPendingBranches() {
            assertThat(ClusterChecks.checkParticipants(
                            List.of(
                                    new ParticipantReading("a", 1, "closed"),
                                    new ParticipantReading("b", 0, "closed"),
                                    new ParticipantReading("c", 0, "open"),
                                    new ParticipantReading("d", 1, "open")),
                            List.of(new ParticipantBacklog(
                                    "c", 2, 0, 0, NOW.minusSeconds(5), "01M7Z66XP0TCR9DVA21MSKNSQF", "gone")),
                            NOW))
                    .extracting(clusterFinding -> clusterFinding.severity() + " " + clusterFinding.subject())
                    .containsExactly("WARNING c", "WARNING d", "NOTE b");
        }
    }
}
