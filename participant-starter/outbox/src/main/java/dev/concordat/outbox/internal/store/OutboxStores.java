package dev.concordat.outbox.internal.store;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.sql.Connection;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessResourceFailureException;

/** The outboxes of all participating databases, and the writes to them from within a local transaction. Thread-safe. */
public final class OutboxStores {

    private static final Logger LOG = LoggerFactory.getLogger(OutboxStores.class);

    private final Supplier<List<DataSource>> databases;
    private final Supplier<List<DataSource>> migrated;
    private final String owner;
    private final boolean create;
    private final Map<DataSource, OutboxStore> stores = new ConcurrentHashMap<>();
    private final BooleanSupplier hasChannel;
    private volatile boolean used;

    /**
     * Creates the stores lazily.
     *
     * @param databases returns the current connection pools of phase two, and ends their wait for migrations
     * @param migrated returns those pools, except for the ones whose empty schema may be waiting for a migration job
     * @param create whether a missing table is created
     * @param hasChannel whether the service has a template or binder whose messages the outbox stores
     */
    public OutboxStores(
            Supplier<List<DataSource>> databases,
            Supplier<List<DataSource>> migrated,
            String owner,
            boolean create,
            BooleanSupplier hasChannel) {
        this.migrated = migrated;
        this.hasChannel = hasChannel;
        this.databases = databases;
        this.owner = owner;
        this.create = create;
    }

    /** Returns one store per database, for the work of a global transaction. */
    public List<OutboxStore> all() {
        return storesOf(databases.get());
    }

    private List<OutboxStore> storesOf(List<DataSource> current) {
        used = true;
        stores.keySet().retainAll(current);
        return current.stream()
                .map(database -> stores.computeIfAbsent(database, key -> new OutboxStore(key, owner, create)))
                .toList();
    }

    /** Returns the stores for background work: their schema is migrated, and their table is not known to be missing. */
    public List<OutboxStore> withTable() {
        return storesOf(migrated.get()).stream()
                .filter(store -> !store.lacksTable())
                .toList();
    }

    /** Returns the stores that may have rows. Has no effect on a service that has neither a channel nor a message. */
    public List<OutboxStore> inUse() {
        return used || hasChannel.getAsBoolean() ? withTable() : List.of();
    }

    /** Finds or creates the tables. A service may lack them, as long as it sends only outside global transactions. */
    public void locateExisting() {
        for (OutboxStore store : storesOf(migrated.get())) {
            try {
                OutboxTable unused = store.table();
            } catch (DataAccessResourceFailureException e) {
                LOG.debug("A database is unreachable, so its outbox is looked up later", e);
            } catch (InvalidSettingException e) {
                LOG.info(
                        "Sends in global transactions are rejected until the outbox has its table, problem={}",
                        e.getMessage());
            }
        }
    }

    /**
     * Looks again for the tables that are known to be missing.
     *
     * @throws InvalidSettingException if one still is
     */
    public void requireTables() {
        stores.values().forEach(OutboxStore::findMissingTable);
    }

    /**
     * Finds or creates the tables of the reachable databases, and returns the name under which to write. It is qualified if
     * all agree on the schema, so that a connection which has switched its schema does not miss the relay's table.
     *
     * @throws InvalidSettingException if a table is missing
     */
    public String locate() {
        Set<String> names = new HashSet<>();
        for (OutboxStore store : all()) {
            try {
                names.add(store.table().name());
            } catch (DataAccessResourceFailureException e) {
                LOG.debug("A database is unreachable, so its outbox is looked up later", e);
                names.add(OutboxTable.NAME);
            }
        }
        return names.size() == 1 ? names.iterator().next() : OutboxTable.NAME;
    }

    /** Inserts messages in the connection's transaction; {@code heldBy} names a branch whose commit they must await. */
    public void insert(Connection connection, List<Message> messages, @Nullable BranchKey heldBy, Duration timeout) {
        OutboxTable.insert(connection, locate(), owner, messages, heldBy, timeout);
    }
}
