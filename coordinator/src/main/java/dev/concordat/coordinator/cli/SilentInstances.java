package dev.concordat.coordinator.cli;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Finds the instances whose lease has recently expired. One that shuts down gracefully removes its lease instead. */
final class SilentInstances {

    private static final Duration NOTICE_PERIOD = Duration.ofMinutes(10);

    private SilentInstances() {}

    /** Only notes, because a killed instance looks the same and holds nothing. */
    static List<ClusterFinding> findings(JsonNode participants, Instant now) {
        List<ClusterFinding> findings = new ArrayList<>();
        for (JsonNode participant : participants) {
            List<String> silent = participant
                    .path("instances")
                    .valueStream()
                    .filter(instance -> hasJustExpired(instance, now))
                    .map(instance -> instance.path("instance").asString(""))
                    .toList();
            if (!silent.isEmpty()) {
                findings.add(ClusterFinding.note(
                        participant.path("participant").asString(""),
                        "These instances have stopped renewing their lease: " + String.join(", ", silent)
                                + ". One that is frozen or unreachable keeps the locks of its open transactions until its database ends them.",
                        NextStep.of("If such a process still exists, stop it.")));
            }
        }
        return findings;
    }

    private static boolean hasJustExpired(JsonNode instance, Instant now) {
        return !instance.path("up").asBoolean(false)
                && instance.hasNonNull("expiresAt")
                && Instant.parse(instance.path("expiresAt").asString())
                        .plus(NOTICE_PERIOD)
                        .isAfter(now);
    }
}
