package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.ParticipantName;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The registered instances of each participant. An instance whose lease has expired stays listed as down until {@link
 * #without} or a later registration removes it. A registration cleans up its own participant, or all participants if
 * the directory is full.
 *
 * @param outages the participants that the leader cannot reach. An outage ends when the participant's last instance is
 *     removed
 */
public record InstanceDirectory(
        TreePMap<ParticipantName, TreePMap<String, Instance>> instances, TreePMap<ParticipantName, Outage> outages) {

    /** Maximum number of participants. */
    public static final int MAX_PARTICIPANTS = 10_000;

    /** Maximum number of instances per participant. */
    public static final int MAX_INSTANCES = 1_000;

    static final InstanceDirectory EMPTY = new InstanceDirectory(TreePMap.empty(), TreePMap.empty());

    public @Nullable Instance find(ParticipantName participant, String instance) {
        TreePMap<String, Instance> existing = instances.get(participant);
        return existing == null ? null : existing.get(instance);
    }

    /** Returns all instances of the participant, up or down, sorted by name. */
    public List<Instance> of(ParticipantName participant) {
        TreePMap<String, Instance> existing = instances.get(participant);
        return existing == null ? List.of() : List.copyOf(existing.values());
    }

    /** Returns why and since when the participant is unreachable, or null if no outage is known. */
    public @Nullable Outage outageOf(ParticipantName participant) {
        return outages.get(participant);
    }

    InstanceDirectory with(ParticipantName participant, Outage outage) {
        return new InstanceDirectory(instances, outages.plus(participant, outage));
    }

    InstanceDirectory withoutOutage(ParticipantName participant) {
        return new InstanceDirectory(instances, outages.minus(participant));
    }

    boolean hasCapacityFor(ParticipantName participant, String instance) {
        TreePMap<String, Instance> existing = instances.get(participant);
        if (existing == null) {
            return instances.size() < MAX_PARTICIPANTS;
        }
        return existing.containsKey(instance) || existing.size() < MAX_INSTANCES;
    }

    InstanceDirectory with(Instance instance) {
        TreePMap<String, Instance> existing = instances.get(instance.participant());
        TreePMap<String, Instance> updated =
                (existing == null ? TreePMap.<String, Instance>empty() : existing).plus(instance.instance(), instance);
        return new InstanceDirectory(instances.plus(instance.participant(), updated), outages);
    }

    InstanceDirectory without(ParticipantName participant, String instance) {
        TreePMap<String, Instance> existing = instances.get(participant);
        if (existing == null) {
            return this;
        }
        TreePMap<String, Instance> updated = existing.minus(instance);
        return updated.isEmpty()
                ? new InstanceDirectory(instances.minus(participant), outages.minus(participant))
                : new InstanceDirectory(instances.plus(participant, updated), outages);
    }

    /** Drops the participant's instance that has been down the longest, if any is down. */
    InstanceDirectory withoutOldestExpired(ParticipantName participant, LogTime now) {
        return of(participant).stream()
                .filter(instance -> !instance.isUp(now))
                .min(Comparator.comparingLong(instance -> instance.expiresAt().millis()))
                .map(oldest -> without(participant, oldest.instance()))
                .orElse(this);
    }

    /** Drops every participant's instances that have been down since before the given time. */
    InstanceDirectory withoutExpiredBefore(LogTime cutoff) {
        InstanceDirectory cleaned = this;
        for (ParticipantName participant : instances.keySet()) {
            cleaned = cleaned.withoutExpiredBefore(participant, cutoff);
        }
        return cleaned;
    }

    /** Drops the participant's instances that have been down since before the given time. */
    InstanceDirectory withoutExpiredBefore(ParticipantName participant, LogTime cutoff) {
        InstanceDirectory cleaned = this;
        for (Instance instance : of(participant)) {
            if (instance.expiresAt().isBefore(cutoff)) {
                cleaned = cleaned.without(participant, instance.instance());
            }
        }
        return cleaned;
    }
}
