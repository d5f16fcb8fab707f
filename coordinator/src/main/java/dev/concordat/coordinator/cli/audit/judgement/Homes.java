package dev.concordat.coordinator.cli.audit.judgement;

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
public final class Homes {

    private final SortedMap<String, SortedSet<String>> databases = new TreeMap<>();

    /** Builds the mapping from the readings. */
    public static Homes of(Collection<DatabaseReading> readings) {
        Homes homes = new Homes();
        for (DatabaseReading reading : readings) {
            reading.participants().forEach(participant -> homes.add(participant, reading.database()));
            reading.fence().forEach(row -> homes.add(row.name().participant().value(), row.database()));
            reading.prepared()
                    .forEach(branch -> homes.add(branch.name().participant().value(), branch.database()));
        }
        return homes;
    }

    /** Merges this mapping with that of another pass. */
    public Homes and(Homes others) {
        Homes both = new Homes();
        for (Homes homes : List.of(this, others)) {
            homes.databases.forEach((participant, names) -> names.forEach(name -> both.add(participant, name)));
        }
        return both;
    }

    private void add(String participant, String database) {
        databases.computeIfAbsent(participant, none -> new TreeSet<>()).add(database);
    }

    /** Returns a participant's databases; empty if none has a trace of it. */
    public Set<String> of(String participant) {
        return Collections.unmodifiableSet(databases.getOrDefault(participant, Collections.emptySortedSet()));
    }
}
