package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.lostupdate.LostUpdateGuard;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** The settings, databases and caches that all enlisting connections of a service share. Thread-safe. */
public final class BranchEnlistment {

    private final Supplier<BranchSettings> settings;
    private final Supplier<Databases> databases;
    private final Supplier<DeferredCallbacks> callbacks;
    private final Supplier<OutsideWrites> outsideWrites;
    private final IndependentPackages independentPackages;
    private final UndecidedWork undecidedWork;
    private final Dialects dialects = new Dialects();
    private final ReadConflicts readConflicts = new ReadConflicts(dialects);
    private LostUpdateGuard lostUpdates;
    private @Nullable DataSourceDecorator decorator;
    private boolean beginsHeld = true;
    private Set<String> declaredSettings = Set.of();
    private boolean hasNoUndeclaredSettings;
    private volatile boolean schemaPrecedesScope;

    /** The suppliers are called only when a branch begins, because DataSources are created before all other beans. */
    public BranchEnlistment(
            Supplier<BranchSettings> settings,
            Supplier<Databases> databases,
            Supplier<DeferredCallbacks> callbacks,
            Supplier<OutsideWrites> outsideWrites,
            IndependentPackages independentPackages) {
        this.independentPackages = independentPackages;
        this.outsideWrites = SingletonSupplier.of(outsideWrites);
        this.settings = SingletonSupplier.of(settings);
        this.databases = databases;
        this.callbacks = callbacks;
        this.undecidedWork = new UndecidedWork(this.settings, databases);
        this.lostUpdates = new LostUpdateGuard(undecidedWork::existsForAny);
    }

    /** Returns an enlistment whose local transactions join a held transaction, but never begin one. */
    BranchEnlistment joiningOnly() {
        BranchEnlistment copy =
                new BranchEnlistment(settings, databases, callbacks, outsideWrites, independentPackages);
        copy.beginsHeld = false;
        copy.lostUpdates = lostUpdates;
        copy.decorator = decorator;
        copy.declaredSettings = declaredSettings;
        copy.hasNoUndeclaredSettings = hasNoUndeclaredSettings;
        return copy;
    }

    /** Sets the decorator of all DataSources, and returns this. Must precede the first one. */
    public BranchEnlistment decorateWith(DataSourceDecorator outermost) {
        decorator = outermost;
        return this;
    }

    public Optional<DataSourceDecorator> decorator() {
        return Optional.ofNullable(decorator);
    }

    /** Declares the variables that identify a tenant, and returns this. Must precede the first connection. */
    public BranchEnlistment declareSettings(Set<String> names) {
        declaredSettings = Set.copyOf(names);
        return this;
    }

    /** Records whether the application has {@code undeclared-session-settings=none}, and returns this. Must precede the first DataSource. */
    public BranchEnlistment ruleOutUndeclaredSettings(boolean ruledOut) {
        hasNoUndeclaredSettings = ruledOut;
        return this;
    }

    /** Whether the application has stated that no aspect on a DataSource chooses a tenant. */
    boolean aspectsSetNothing() {
        return hasNoUndeclaredSettings && declaredSettings.isEmpty();
    }

    Set<String> declaredSettings() {
        return declaredSettings;
    }

    /** Queries the declared variables that the connection's product has, if any. */
    Map<String, String> readDeclaredSettings(Connection connection) throws SQLException {
        if (declaredSettings.isEmpty()) {
            return Map.of();
        }
        SessionVariables variables = driver(connection).variables();
        Set<String> names =
                declaredSettings.stream().filter(variables::isCustom).collect(Collectors.toSet());
        return names.isEmpty() ? Map.of() : variables.read(connection, names);
    }

    boolean beginsHeld() {
        return beginsHeld;
    }

    /** Returns empty if the DataSource bean routes to several databases, or has the same one as another bean. */
    Optional<HeldTransactions> heldTransactionsOf(String source) {
        // The last entry has the current login.
        return databases.get().all().stream()
                .filter(database -> database.source().equals(source))
                .reduce((former, later) -> later)
                .map(database -> database.resource().held());
    }

    BranchSettings settings() {
        return settings.get();
    }

    DeferredCallbacks callbacks() {
        return callbacks.get();
    }

    UndecidedWork undecidedWork() {
        return undecidedWork;
    }

    Dialects dialects() {
        return dialects;
    }

    LostUpdateGuard lostUpdates() {
        return lostUpdates;
    }

    ReadConflicts readConflicts() {
        return readConflicts;
    }

    IndependentPackages independentPackages() {
        return independentPackages;
    }

    DriverView driver(Connection connection) throws SQLException {
        return dialects.of(connection).driver(connection);
    }

    /** Returns the participating databases' branches, for rules that depend on their catalogs. */
    List<BranchStore> stores() {
        // No stream, because each statement of a branch calls this.
        List<ParticipatingDatabase> all = databases.get().all();
        List<BranchStore> stores = new ArrayList<>(all.size());
        for (ParticipatingDatabase database : all) {
            stores.add(database.resource().branches().store());
        }
        return stores;
    }

    OutsideWrites outsideWrites() {
        return outsideWrites.get();
    }

    /**
     * Whether a conversation may take over a connection whose schema the current thread chooses now. Outside a scope, that is
     * assumed only once it has happened, because preparing for it can cost a round trip.
     */
    boolean expectsConversation() {
        return BranchScope.current().map(BranchScope::isConversation).orElse(schemaPrecedesScope);
    }

    /** Records that a conversation has met a connection whose schema or variables were chosen before it began, as under open-in-view. */
    void recordSchemaBeforeScope() {
        schemaPrecedesScope = true;
    }

    ConnectionMetadata metadata(Connection connection) throws SQLException {
        return databases.get().dialects().metadata(connection);
    }

    /** Caches the session's database and role, which must be those of its pool, before the application changes them. */
    void cacheMetadata(Connection connection) throws SQLException {
        metadata(connection);
    }

    Location locate(Connection connection) throws SQLException {
        return databases.get().locate(connection);
    }

    Optional<Location.Found> findKnown(Connection connection) throws SQLException {
        return databases.get().findKnown(connection);
    }
}
