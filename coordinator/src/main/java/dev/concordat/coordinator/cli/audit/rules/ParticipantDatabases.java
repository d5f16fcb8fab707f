package dev.concordat.coordinator.cli.audit.rules;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Maps each participant to its databases: those that hold any trace of it, of any age. A database that lost its newest
 * rows therefore still counts.
 */
public final class ParticipantDatabases {

    private final SortedMap<String, SortedSet<String>> databases = new TreeMap<>();

    /** Builds the mapping from the readings. */
    public static ParticipantDatabases of(Collection<DatabaseReading> readings) {
        ParticipantDatabases mapping = new ParticipantDatabases();
        for (DatabaseReading reading : readings) {
            reading.participants().forEach(participant -> mapping.add(participant, reading.database()));
            reading.fence().forEach(row -> mapping.add(row.name().participant().value(), row.database()));
            reading.prepared()
                    .forEach(branch -> mapping.add(branch.name().participant().value(), branch.database()));
        }
        return mapping;
    }

    /** Merges this mapping with that of another pass. */
    public ParticipantDatabases merge(ParticipantDatabases other) {
        ParticipantDatabases merged = new ParticipantDatabases();
        for (ParticipantDatabases mapping : List.of(this, other)) {
            mapping.databases.forEach((participant, names) -> names.forEach(name -> merged.add(participant, name)));
        }
        return merged;
    }

    private void add(String participant, String database) {
        databases.computeIfAbsent(participant, key -> new TreeSet<>()).add(database);
    }

    /** Returns a participant's databases; empty if none has a trace of it. */
    public Set<String> of(String participant) {
        return Collections.unmodifiableSet(databases.getOrDefault(participant, Collections.emptySortedSet()));
    }
}
