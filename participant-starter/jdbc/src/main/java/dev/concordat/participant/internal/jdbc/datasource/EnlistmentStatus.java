package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;

/**
 * Records, as DataSources are created, which ones participate and which are embedded or excluded. If all are embedded,
 * as in an application's own tests, neither a participant name nor a coordinator is needed. Thread-safe.
 */
public final class EnlistmentStatus {

    private static final Logger LOG = LoggerFactory.getLogger(EnlistmentStatus.class);

    private final ListableBeanFactory beans;
    private final Set<String> nonParticipating = ConcurrentHashMap.newKeySet();
    private final Set<String> participating = ConcurrentHashMap.newKeySet();

    public EnlistmentStatus(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Uses Spring Boot's detection, by which an H2 server or file database is not embedded. */
    static boolean isEmbedded(Collection<DataSource> leaves) {
        return !leaves.isEmpty() && leaves.stream().allMatch(EnlistmentStatus::isEmbedded);
    }

    private static boolean isEmbedded(DataSource leaf) {
        try {
            return EmbeddedDatabaseConnection.isEmbedded(leaf);
        } catch (RuntimeException e) {
            // A DataSource that cannot be queried, such as a mock, is treated like any unreachable one.
            LOG.debug("Could not determine whether a DataSource is embedded", e);
            return false;
        }
    }

    /** Returns the wrapper for an embedded database, which rejects global transactions. */
    DataSource wrapEmbedded(String name, DataSource dataSource) {
        if (nonParticipating.add(name)) {
            LOG.warn(
                    "An embedded in-memory database cannot participate in global transactions,"
                            + " and a global transaction that reaches it is refused, dataSource={}",
                    name);
        }
        return new RefusingDataSource(dataSource, name);
    }

    /** Records a DataSource that is excluded by name, or unsupported. */
    void markExcluded(String name) {
        nonParticipating.add(name);
    }

    /** Records a participating DataSource. Call this before any other setup for it. */
    void markParticipating(String name) {
        participating.add(name);
    }

    /**
     * Returns whether there are DataSources and all of them are embedded or excluded. May create DataSource beans that
     * do not exist yet.
     */
    public boolean hasNoParticipatingDatabase() {
        if (participating.isEmpty()) {
            beans.getBeansOfType(DataSource.class, false, true);
        }
        return participating.isEmpty() && !nonParticipating.isEmpty();
    }
}
