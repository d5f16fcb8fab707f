package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and initializes a registered database, before and after the application's migrations. Not thread-safe. */
final class DatabaseEntryStartup {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseEntryStartup.class);

    private final DatabaseEntries entries;
    private final BiConsumer<ParticipatingDatabase, Runnable> start;
    private final Consumer<ParticipatingDatabase> complete;

    DatabaseEntryStartup(
            DatabaseEntries entries,
            BiConsumer<ParticipatingDatabase, Runnable> start,
            Consumer<ParticipatingDatabase> complete) {
        this.entries = entries;
        this.start = start;
        this.complete = complete;
    }

    /**
     * Initializes a database once, when it is first reached as a primary. Until then the member stays in {@link
     * DatabaseEntries#pending}.
     */
    void initialize(DatabaseEntry entry) {
        try {
            entry.checker().requireSupportedAtStartup();
            ConnectionMetadata metadata = entry.database().fetchMetadata();
            if (metadata.pooled()) {
                requireSessions(entry);
            }
            if (metadata.standby()) {
                entries.pending().add(entry);
                return;
            }
            if (entries.deduplicate(entry, metadata)) {
                start.accept(entry.database(), entry.connections()::closeApplicationPool);
            }
            entries.pending().remove(entry);
        } catch (SQLException e) {
            if (entries.pending().add(entry)) {
                LOG.warn(
                        "A database is unreachable, so its prepared branches"
                                + " cannot be finished yet, dataSource={}, problem={}",
                        entry.source(),
                        e.toString());
            }
        } catch (UnfitDatabaseException e) {
            throw e.forDataSource(entry.source());
        }
    }

    private static void requireSessions(DatabaseEntry entry) {
        try {
            entry.checker().requireDedicatedSessions();
        } catch (SQLException e) {
            LOG.warn(
                    "The database is behind a pooler, which must be in session mode."
                            + " Could not verify its mode, dataSource={}, problem={}",
                    entry.source(),
                    e.toString());
        }
    }

    void verify(DatabaseEntry entry) {
        if (entries.pending().contains(entry) || !entries.contains(entry)) {
            return;
        }
        try {
            complete.accept(entry.database());
            if (entry.database()
                    .metadata()
                    .filter(metadata -> !metadata.database().hasStableTag())
                    .isPresent()) {
                // A database may get its lasting id together with the fence table.
                entry.database().refresh();
            }
            entry.checker().checkAtStartup(entry.source());
        } catch (UnfitDatabaseException e) {
            throw e.forDataSource(entry.source());
        }
    }

    /** Initializes the databases that have become reachable as a primary. */
    void initializePending() {
        for (DatabaseEntry entry : List.copyOf(entries.pending())) {
            if (entry.database().isStandby() || !entries.contains(entry)) {
                continue;
            }
            try {
                initialize(entry);
                verify(entry);
            } catch (UnfitDatabaseException e) {
                LOG.error(
                        "A database is reachable again but cannot participate in global transactions, problem={}",
                        e.getMessage());
            }
        }
    }
}
