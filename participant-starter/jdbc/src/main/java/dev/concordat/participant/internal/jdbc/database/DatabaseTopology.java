package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Classifies the databases of a service that are physical copies of each other. A standby whose primary also participates is a
 * <em>replica</em>; two primaries of one origin are <em>clones</em>.
 *
 * @param all the databases of the service, standbys included
 */
record DatabaseTopology(List<ParticipatingDatabase> all) {

    boolean isReplica(ParticipatingDatabase database) {
        return database.isStandby()
                && database.metadata()
                        .filter(metadata -> all.stream()
                                .anyMatch(other -> !other.isStandby() && other.sharesOriginWith(metadata.database())))
                        .isPresent();
    }

    /**
     * Whether commits and aborts wait for this database. A standby that the service may only be reading from must not hold up
     * the other databases, so it counts only if it has been a primary, or if there is no other.
     */
    boolean participates(ParticipatingDatabase database) {
        return !database.isStandby()
                || (database.wasPrimary() && !isReplica(database))
                || all.stream().allMatch(ParticipatingDatabase::isStandby);
    }

    List<ParticipatingDatabase> participating() {
        List<ParticipatingDatabase> current = List.copyOf(all);
        return current.size() == 1
                ? current
                : current.stream().filter(this::participates).toList();
    }

    /** Whether another primary has the origin of this database. */
    boolean hasClone(DatabaseIdentity database) {
        return all.stream()
                .anyMatch(
                        other -> !other.isStandby() && other.sharesOriginWith(database) && !other.connectsTo(database));
    }

    /** Whether a database has never been reached: it may be a clone of any other. */
    boolean isAnyUnknown() {
        return all.stream().anyMatch(database -> database.metadata().isEmpty());
    }

    /** The tag that branch ids end with in this database. */
    String tagOf(DatabaseIdentity database) {
        return hasClone(database) || isAnyUnknown() ? database.cloneTag() : database.tag();
    }

    /** The databases that a branch with this tag may be in; empty if the tag is unknown. */
    List<ParticipatingDatabase> withTag(String tag) {
        return all.stream()
                .filter(database -> database.metadata()
                        .map(ConnectionMetadata::database)
                        .filter(identity -> identity.tag().equals(tag)
                                || identity.cloneTag().equals(tag))
                        .isPresent())
                .filter(database -> !isReplica(database))
                .toList();
    }

    /**
     * Selects one entry per database. Of several roles in one database, it prefers the one that holds the branch, and
     * then the prepared transaction's owner.
     */
    static List<ParticipatingDatabase> onePerDatabase(List<ParticipatingDatabase> entries, BranchKey key) {
        if (entries.size() == 1) {
            return entries;
        }
        Map<Object, List<ParticipatingDatabase>> byDatabase = new LinkedHashMap<>();
        entries.forEach(database -> byDatabase
                .computeIfAbsent(Databases.identityKey(database), unused -> new ArrayList<>())
                .add(database));
        return byDatabase.values().stream()
                .map(roles -> roles.size() == 1 ? roles.get(0) : owner(roles, key))
                .toList();
    }

    private static ParticipatingDatabase owner(List<ParticipatingDatabase> roles, BranchKey key) {
        for (ParticipatingDatabase candidate : roles) {
            if (candidate.resource().isHeld(key)) {
                return candidate;
            }
        }
        for (ParticipatingDatabase candidate : roles) {
            try {
                String owner = candidate.resource().ownerOf(key).orElse(null);
                return roles.stream()
                        .filter(database -> database.metadata()
                                .filter(metadata -> metadata.role().equals(owner))
                                .isPresent())
                        .findFirst()
                        .orElse(candidate);
            } catch (RuntimeException e) {
                candidate.markUnreachable(e);
            }
        }
        return roles.get(0);
    }
}
