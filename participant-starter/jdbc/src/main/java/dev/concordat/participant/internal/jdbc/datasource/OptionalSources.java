package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sources of routers without which the service can run: they may be unfit, or be removed at run time. Only
 * {@link #contains} is thread-safe.
 */
final class OptionalSources {

    private static final Logger LOG = LoggerFactory.getLogger(OptionalSources.class);

    private final DatabaseEntries entries;
    private final Map<DataSource, Consumer<String>> refusals = Collections.synchronizedMap(new IdentityHashMap<>());

    OptionalSources(DatabaseEntries entries) {
        this.entries = entries;
    }

    /** {@code refuse} receives the problem and its remedy if the source turns out to be unfit. */
    void add(DataSource source, Consumer<String> refuse) {
        refusals.put(DataSourceChain.unwrapPool(source), refuse);
    }

    /** Makes the source a required one. */
    void remove(DataSource source) {
        refusals.remove(DataSourceChain.unwrapPool(source));
    }

    boolean contains(DatabaseEntry entry) {
        return refusals.containsKey(poolOf(entry));
    }

    private static DataSource poolOf(DatabaseEntry entry) {
        return DataSourceChain.unwrapPool(entry.connections().applicationDataSource());
    }

    /** Drops the database of an optional source that has failed a check. Returns false if the source is required. */
    boolean drop(DatabaseEntry entry, UnfitDatabaseException failure) {
        Consumer<String> refuse = refusals.remove(poolOf(entry));
        if (refuse == null) {
            return false;
        }
        refuse.accept(failure.findings().stream()
                .map(finding -> finding.problem() + ". " + finding.remedy())
                .collect(Collectors.joining(" ")));
        entries.remove(entry);
        return true;
    }

    /**
     * Drops the databases whose pools the router has closed, once their branches are finished.
     *
     * @param register adds the database of a DataSource again, which had been redundant
     */
    void retireClosed(Consumer<DatabaseEntry> register) {
        if (refusals.isEmpty()) {
            return;
        }
        for (DatabaseEntry entry : entries.all()) {
            if (isRemoved(entry) && !hasBranches(entry)) {
                entries.takeDuplicates().forEach(register);
                retire(entry);
            }
        }
        entries.readers().stream().filter(this::isRemoved).forEach(this::retire);
        entries.takeClosedDuplicates().forEach(duplicate -> refusals.remove(poolOf(duplicate)));
    }

    private boolean isRemoved(DatabaseEntry entry) {
        return contains(entry) && entry.connections().isApplicationPoolClosed();
    }

    private void retire(DatabaseEntry entry) {
        entry.held().close();
        entries.remove(entry);
        refusals.remove(poolOf(entry));
        LOG.info("A removed source no longer participates, dataSource={}", entry.source());
    }

    /** The database of a removed source may be gone for good. Orders for its branches are retried until it is added again. */
    private static boolean hasBranches(DatabaseEntry entry) {
        try {
            return !entry.database().resource().inDoubt().isEmpty();
        } catch (RuntimeException e) {
            LOG.warn(
                    "The database of a removed source is unreachable. Add the source again if it has prepared"
                            + " branches, dataSource={}, problem={}",
                    entry.source(),
                    e.toString());
            return false;
        }
    }
}
