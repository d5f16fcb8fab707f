package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Severity;
import dev.concordat.protocol.TransactionView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.JsonNode;

/** Finds the instances whose lease has recently expired. One that shuts down gracefully removes its lease instead. */
final class SilentInstances {

    private static final Duration NOTICE_PERIOD = Duration.ofMinutes(10);

    /** The default time from an instance's last renewal to its expiry. */
    private static final Duration LEASE = Duration.ofSeconds(15);

    private SilentInstances() {}

    /** Queries the coordinators, and returns the instances that are known to have held a transaction. */
    static List<ClusterFinding> warnings(Session session) {
        JsonNode participants = session.coordinators()
                .get("v1/participants", "participants")
                .body()
                .path("participants");
        return findings(participants, session.transactions()::aborted, session.now()).stream()
                .filter(finding -> finding.severity() == Severity.WARNING)
                .toList();
    }

    /** {@code abortedSince} lists the aborted transactions that were created since a time. */
    static List<ClusterFinding> findings(
            JsonNode participants, Function<Instant, List<TransactionView>> abortedSince, Instant now) {
        Supplier<List<TransactionView>> aborted =
                SingletonSupplier.of(() -> abortedSince.apply(now.minus(NOTICE_PERIOD)));
        List<ClusterFinding> findings = new ArrayList<>();
        for (JsonNode participant : participants) {
            JsonNode instances = participant.path("instances");
            instances
                    .valueStream()
                    .filter(instance -> !isUp(instance)
                            && expiry(instance).plus(NOTICE_PERIOD).isAfter(now)
                            && !wasRestarted(instance, instances))
                    .forEach(instance -> findings.add(
                            finding(participant.path("participant").asString(""), instance, aborted.get())));
        }
        return findings;
    }

    /** Another instance acknowledges the abort of a branch whose holder is silent, so that proves nothing about its locks. */
    private static ClusterFinding finding(String participant, JsonNode instance, List<TransactionView> aborted) {
        String name = instance.path("instance").asString("");
        String url = instance.path("url").asString("");
        Optional<TransactionView> held = aborted.stream()
                .filter(view ->
                        view.decidedAt() != null && view.decidedAt().plus(LEASE).isAfter(expiry(instance)))
                .filter(view -> view.branches().stream().anyMatch(branch -> name.equals(branch.instance())))
                .findFirst();
        String text = "Instance " + name + (url.isEmpty() ? "" : " at " + url) + " has stopped renewing its lease"
                + held.map(view -> " while it held " + view.transaction()).orElse("")
                + ". If it is frozen or unreachable, its locks stay until its database ends its transactions.";
        NextStep step = NextStep.of("If the process still exists, stop it.");
        return held.isPresent()
                ? ClusterFinding.warning(participant, text, step)
                : ClusterFinding.note(participant, text, step);
    }

    /** A frozen process would still have its port. */
    private static boolean wasRestarted(JsonNode instance, JsonNode all) {
        String url = instance.path("url").asString("");
        return !url.isEmpty()
                && all.valueStream()
                        .anyMatch(other ->
                                isUp(other) && other.path("url").asString("").equals(url));
    }

    private static boolean isUp(JsonNode instance) {
        return instance.path("up").asBoolean(false);
    }

    private static Instant expiry(JsonNode instance) {
        return Instant.parse(instance.path("expiresAt").asString(Instant.EPOCH.toString()));
    }
}
