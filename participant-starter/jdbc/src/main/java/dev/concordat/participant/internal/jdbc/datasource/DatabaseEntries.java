package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** The registered databases, each reached through one DataSource. Changes must be made by one thread at a time. */
final class DatabaseEntries {

    private final Databases databases;
    private final List<DatabaseEntry> entries = new CopyOnWriteArrayList<>();
    private final List<DatabaseEntry> readers = new CopyOnWriteArrayList<>();
    private final List<DatabaseEntry> duplicates = new ArrayList<>();
    private final Set<DatabaseEntry> pending = new LinkedHashSet<>();

    DatabaseEntries(Databases databases) {
        this.databases = databases;
    }

    /** Returns a snapshot, standbys included. */
    List<DatabaseEntry> all() {
        return List.copyOf(entries);
    }

    /** Returns the members that have not been reached as a primary yet. The set is live. */
    Set<DatabaseEntry> pending() {
        return pending;
    }

    /** Returns the members whose account may only read, which are not among {@link #all}. */
    List<DatabaseEntry> readers() {
        return List.copyOf(readers);
    }

    boolean isReader(DatabaseEntry entry) {
        return readers.contains(entry);
    }

    List<DatabaseEntry> participating() {
        return entries.stream()
                .filter(entry -> databases.participates(entry.database()))
                .toList();
    }

    List<DatabaseEntry> readable() {
        List<DatabaseEntry> writers = participating();
        List<DatabaseEntry> readable = new ArrayList<>(writers);
        for (DatabaseEntry reader : readers) {
            reader.database()
                    .metadata()
                    .filter(metadata -> writers.stream()
                            .noneMatch(writer -> writer.database().sharesOriginWith(metadata.database())))
                    .ifPresent(metadata -> readable.add(reader));
        }
        return readable;
    }

    void markReadOnly(DatabaseEntry entry) {
        readers.add(entry);
        entries.remove(entry);
        pending.remove(entry);
        databases.markReadOnly(entry.database());
    }

    void add(DatabaseEntry entry) {
        readers.remove(entry);
        entries.add(entry);
        databases.add(entry.database());
    }

    boolean contains(DatabaseEntry entry) {
        return entries.contains(entry);
    }

    @SuppressWarnings("ReferenceEquality") // DataSources are compared by identity, regardless of their equals method.
    boolean isKnown(DataSource leaf) {
        DataSource pool = DataSourceChain.unwrapPool(leaf);
        return Stream.concat(entries.stream(), readers.stream())
                .anyMatch(
                        entry -> DataSourceChain.unwrapPool(entry.connections().applicationDataSource()) == pool);
    }

    /**
     * Keeps one resource per database and role: a second DataSource for the same pair needs no phase-two connections of
     * its own. Returns false if this member was removed as a duplicate.
     */
    boolean deduplicate(DatabaseEntry entry, ConnectionMetadata metadata) {
        for (DatabaseEntry other : List.copyOf(entries)) {
            if (other.database().equals(entry.database()) || !other.database().sharesOriginAndRoleWith(metadata)) {
                continue;
            }
            // The other member's metadata may predate a restart or a failover.
            boolean running = other.database().refresh() && !other.database().isStandby();
            boolean same = running && other.database().connectsTo(metadata.database());
            if (other.connections().isApplicationPoolClosed() && (same || !running)) {
                remove(other);
            } else if (same) {
                remove(entry);
                duplicates.removeIf(duplicate -> duplicate.connections().isApplicationPoolClosed());
                duplicates.add(entry);
                other.database().markSeveralPools();
                return false;
            }
        }
        return true;
    }

    /** Returns and forgets the members that were removed as duplicates, if the application still uses their pools. */
    List<DatabaseEntry> takeDuplicates() {
        List<DatabaseEntry> taken = duplicates.stream()
                .filter(entry -> !entry.connections().isApplicationPoolClosed())
                .toList();
        duplicates.removeAll(taken);
        return taken;
    }

    /** Like {@link #takeDuplicates}, for those whose pools the application has closed. */
    List<DatabaseEntry> takeClosedDuplicates() {
        List<DatabaseEntry> taken = duplicates.stream()
                .filter(entry -> entry.connections().isApplicationPoolClosed())
                .toList();
        duplicates.removeAll(taken);
        return taken;
    }

    void remove(DatabaseEntry entry) {
        readers.remove(entry);
        entries.remove(entry);
        pending.remove(entry);
        databases.remove(entry.database());
        entry.connections().close();
    }
}
