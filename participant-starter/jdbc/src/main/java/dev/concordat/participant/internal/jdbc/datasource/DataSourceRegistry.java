package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.DurabilityPolicy;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;

/**
 * Registers the application's DataSources as they are created. It adds the databases behind them to the participating
 * ones, and removes those that are no longer used. Thread-safe.
 */
public final class DataSourceRegistry implements DisposableBean {

    private static final Logger LOG = LoggerFactory.getLogger(DataSourceRegistry.class);

    private final Databases databases;
    private final DatabaseEntryFactory factory;
    private final Map<String, DataSourceRole> roles = new LinkedHashMap<>();
    private final CoordinatorContact contact;
    private final BranchAdmission admission;
    private final DatabaseMonitor monitor;
    private final DatabaseEntries entries;
    private final OptionalSources optional;
    private final DatabaseEntryStartup startup;
    private final Set<DatabaseEntry> verifiedEarly = new LinkedHashSet<>();
    private final Map<String, DataSource> unchecked = new LinkedHashMap<>();
    private BiConsumer<String, DataSource> sourceCheck = (name, source) -> {};
    private volatile boolean verified;

    /**
     * Settings for the registered databases.
     *
     * @param poolSize number of phase-two connections to each database
     * @param connectionTimeout longest wait for one of those connections
     * @param slots assigns prepared-transaction slots to branches
     * @param maxSilence how long the coordinators may be unreachable before new branches are rejected
     */
    public record Settings(int poolSize, Duration connectionTimeout, SlotAllocator slots, Duration maxSilence) {}

    /** Creates the resource that finishes the branches of a database. */
    @FunctionalInterface
    public interface ResourceFactory {

        /**
         * Creates a resource that uses the phase-two connections. {@code connections} is the size of the application's
         * pool, as far as it is known.
         */
        JdbcResource resource(DataSource phaseTwo, int connections);
    }

    /**
     * Creates an empty registry. {@code start} receives each participating database before the application can use it,
     * along with an action that breaks off the application's work in that database. {@code complete} receives the
     * database after the application's own migrations have run.
     */
    public DataSourceRegistry(
            Databases databases,
            ResourceFactory resourceFactory,
            BiConsumer<ParticipatingDatabase, Runnable> start,
            Consumer<ParticipatingDatabase> complete,
            Settings settings) {
        this.databases = databases;
        this.factory = new DatabaseEntryFactory(databases.dialects(), resourceFactory, settings);
        this.entries = new DatabaseEntries(databases);
        this.optional = new OptionalSources(entries);
        this.startup = new DatabaseEntryStartup(entries, optional, start, complete);
        this.contact = new CoordinatorContact(settings.maxSilence());
        this.admission = new BranchAdmission(contact, settings.slots(), this::entries, optional::contains);
        this.monitor = new DatabaseMonitor(databases, entries, admission);
        databases.setLoginRefresher(this::refreshLogins);
    }

    /**
     * Registers a DataSource that was just created and has not been injected yet. The requirements on its database are
     * checked later, in {@link #verify()}, because the application's migrations may still fulfill them.
     */
    synchronized void register(String name, DataSource dataSource, DataSourceRole role) {
        roles.merge(
                name, role, (previous, current) -> previous == DataSourceRole.ENLISTED_BY_TARGET ? current : previous);
        if (role != DataSourceRole.PARTICIPATING) {
            if (role != DataSourceRole.ENLISTED_BY_TARGET) {
                databases.markCreated(name);
            }
            return;
        }
        scheduleCheck(name, dataSource);
        DataSourceChain.leaves(name, dataSource).forEach((source, leaf) -> {
            if (!entries.isKnown(leaf)) {
                addDatabase(source, leaf, source.equals(name) ? dataSource : null);
            }
        });
        databases.markCreated(name);
    }

    /** Registers a source of a router. With {@code refuse}, it is one of the {@link OptionalSources}. */
    synchronized void registerRouted(String name, DataSource source, @Nullable Consumer<String> refuse) {
        scheduleCheck(name, source);
        roles.put(name, DataSourceRole.PARTICIPATING);
        if (refuse == null) {
            optional.remove(source);
        } else {
            optional.add(source, problem -> {
                roles.put(name, DataSourceRole.UNFIT);
                refuse.accept(problem);
            });
        }
        if (!entries.isKnown(source)) {
            addDatabase(name, source, null);
        }
    }

    /** Sets which databases may participate although they can lose a branch. By default, none may. */
    public void setDurability(DurabilityPolicy policy) {
        factory.setDurability(policy);
    }

    /** Sets a check of each participating DataSource, which runs after the migrations. */
    public synchronized void setSourceCheck(BiConsumer<String, DataSource> check) {
        sourceCheck = check;
    }

    /** Sets the condition under which a database gets its fence table only when the table is needed. */
    public synchronized void setFencePostponement(Predicate<ParticipatingDatabase> condition) {
        startup.setFencePostponement(condition);
    }

    private void scheduleCheck(String name, DataSource source) {
        if (verified) {
            sourceCheck.accept(name, source);
        } else {
            unchecked.put(name, source);
        }
    }

    /** Sets the condition under which a server may have prepared transactions disabled. Branches that write are then refused. */
    public void setPrepareOptional(BooleanSupplier condition) {
        factory.setPrepareOptional(condition);
    }

    /** Rejects every DataSource, present or later, from whose pool snapshots would have to borrow. */
    public synchronized void refuseSharedPools() {
        factory.refuseSharedPools(entries.all());
    }

    /** Records a DataSource that will be created at an unknown later time. */
    void expect(String name) {
        databases.expect(name);
    }

    /**
     * Adds the database behind a DataSource. Returns false if it is redundant and was removed again.
     *
     * @param bean what the application uses; null for a routing target, whose pool the trial must not start
     */
    private boolean addDatabase(String source, DataSource leaf, @Nullable DataSource bean) {
        AtomicReference<@Nullable DatabaseEntry> created = new AtomicReference<>();
        DatabaseEntry entry =
                factory.create(source, leaf, scope -> refusal(Objects.requireNonNull(created.get()), scope));
        created.set(entry);
        entries.add(entry);
        startup.scheduleTrial(entry, bean == null ? entry.connections()::openUnpooled : bean::getConnection);

        startup.initialize(entry);
        if (verified) {
            monitor.warnIfStandby(entry);
            startup.verify(entry);
            startup.confirmReaders();
        }
        return entries.contains(entry);
    }

    private @Nullable String refusal(DatabaseEntry entry, BranchScope scope) {
        if (!verified) {
            verifyEarly(entry.source());
        }
        String unfit = startup.refusal(entry);
        return unfit == null ? contact.refusal(scope) : unfit;
    }

    /**
     * Checks the registered databases, and fails the startup if a reachable one cannot participate. Databases that are
     * registered later are checked on registration.
     */
    synchronized void verify() {
        verified = true;
        for (DatabaseEntry entry : entries.all()) {
            if (entries.pending().contains(entry)) {
                startup.initialize(entry);
            }
            startup.verify(entry);
        }
        startup.confirmReaders();
        unchecked.forEach(sourceCheck);
        unchecked.clear();
        entries.all().forEach(monitor::warnIfStandby);
        LOG.info("DataSources in global transactions, dataSources={}, databases={}", description(), databases.all());
    }

    /** A branch that begins while beans are still created, as in a {@code @PostConstruct} method, needs the fence table now. */
    private synchronized void verifyEarly(String source) {
        for (DatabaseEntry entry : entries.all()) {
            if (entry.source().equals(source) && !verifiedEarly.contains(entry)) {
                startup.verify(entry);
                entry.database().ensureFence();
                verifiedEarly.add(entry);
            }
        }
    }

    /**
     * Opens phase-two connections for the new user of each application pool that has changed its database user.
     * Branches that the previous user has prepared, or still prepares on open connections, are finished as that user
     * for as long as the server accepts its login.
     */
    private synchronized void refreshLogins() {
        for (List<DatabaseEntry> group : FormerLogins.withChangedLogin(entries())) {
            DatabaseEntry first = group.get(0);
            try {
                boolean separatePool =
                        addDatabase(first.source(), first.connections().applicationDataSource(), null);
                group.forEach(entry -> entry.connections().onLoginChanged(separatePool));
                LOG.info(
                        "The DataSource changed its database user, and phase two"
                                + " now uses the new one, dataSource={}, databases={}",
                        first.source(),
                        databases.all());
            } catch (UnfitDatabaseException | IllegalStateException e) {
                LOG.warn(
                        "Phase two could not log in with the new credentials of the DataSource, dataSource={}, problem={}",
                        first.source(),
                        e.toString());
            }
        }
    }

    /** Returns the members whose database participates; see {@link Databases#all} for standbys. */
    public List<DatabaseEntry> entries() {
        return entries.participating();
    }

    /** Returns {@link #entries}, and the members for databases that this service may only read. */
    public List<DatabaseEntry> readableEntries() {
        return entries.readable();
    }

    public Databases databases() {
        return databases;
    }

    /** Returns the admission check for new branches in these databases. */
    public BranchAdmission admission() {
        return admission;
    }

    /** Returns the state of the contact with the coordinators, which the lease updates from their responses. */
    public CoordinatorContact contact() {
        return contact;
    }

    /** Follows changes to the DataSources and their databases, and runs the checks that are due. */
    public void checkDatabases() {
        retireClosedStandbys();
        monitor.pollStandbys();
        synchronized (this) {
            startup.markRunning();
            optional.retireClosed(duplicate ->
                    addDatabase(duplicate.source(), duplicate.connections().applicationDataSource(), null));
            startup.initializePending();
            startup.verifyMigrated();
        }
        retireFormerLogins();
        monitor.checkParticipating();
    }

    private synchronized void retireClosedStandbys() {
        List.copyOf(entries.pending()).stream()
                .filter(entry ->
                        entry.database().isStandby() && entry.connections().isApplicationPoolClosed())
                .forEach(entries::remove);
    }

    private synchronized void retireFormerLogins() {
        FormerLogins.retired(entries()).forEach(entries::remove);
    }

    private String description() {
        List<String> descriptions = new ArrayList<>();
        roles.forEach((name, role) -> descriptions.add("'" + name + "' " + role.description()));
        return descriptions.isEmpty() ? "none" : String.join(", ", descriptions);
    }

    @Override
    public synchronized void destroy() {
        entries.readers().forEach(entry -> entry.connections().close());
        entries.all().forEach(entry -> {
            entry.held().close();
            entry.connections().close();
        });
    }
}
