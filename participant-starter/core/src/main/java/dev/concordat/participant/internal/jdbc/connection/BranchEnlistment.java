package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.branch.EarlyPrepareBranch;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.conversation.HeldAdmission.Place;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.conversation.HeldWork;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection.Work;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.protocol.PrepareMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.springframework.util.function.SingletonSupplier;

/**
 * Enlists the local transactions of one DataSource as branches, and holds the state that its connections share.
 * Thread-safe.
 */
public final class BranchEnlistment {

    private final Supplier<BranchSettings> settings;
    private final Supplier<Databases> databases;
    private final Supplier<DeferredCallbacks> callbacks;
    private final Supplier<OutsideWrites> outsideWrites;
    private final IndependentPackages independentPackages;
    private final Dialects dialects = new Dialects();
    private final ReadConflicts readConflicts = new ReadConflicts(dialects);
    private final LockWarnings lockWarnings = new LockWarnings();
    private boolean beginsHeld = true;
    private Set<String> declaredSettings = Set.of();
    private boolean resetsBetweenCalls;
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
    }

    /** Returns an enlistment whose local transactions join a held transaction, but never begin one. */
    BranchEnlistment joiningOnly() {
        BranchEnlistment copy =
                new BranchEnlistment(settings, databases, callbacks, outsideWrites, independentPackages);
        copy.beginsHeld = false;
        copy.declaredSettings = declaredSettings;
        copy.resetsBetweenCalls = resetsBetweenCalls;
        return copy;
    }

    /** Declares the variables that identify a tenant and whether the others end with their call, and returns this. Must precede the first connection. */
    public BranchEnlistment declareSettings(Set<String> names, boolean resetsBetweenCalls) {
        this.resetsBetweenCalls = resetsBetweenCalls;
        declaredSettings = Set.copyOf(names);
        return this;
    }

    boolean resetsBetweenCalls() {
        return resetsBetweenCalls;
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

    LockWarnings lockWarnings() {
        return lockWarnings;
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
        return databases.get().all().stream()
                .map(database -> database.resource().branches().store())
                .toList();
    }

    SnapshotSql snapshotSql(Connection connection) throws SQLException {
        return dialects.of(connection).snapshots();
    }

    SnapshotLookup snapshotLookup() {
        return new SnapshotLookup(settings.get().owner().participant(), databases.get());
    }

    OutsideWrites outsideWrites() {
        return outsideWrites.get();
    }

    /** Whether local transactions of this scope may be held open, on a connection that other calls have used before. */
    boolean mayHold(BranchScope scope) {
        return scope.prepareMode() == PrepareMode.ON_REQUEST || settings.get().prepare() == PrepareMode.ON_REQUEST;
    }

    /**
     * Whether a conversation may take over a connection whose schema the current thread chooses now. Outside a scope, that is
     * assumed only once it has happened, because preparing for it can cost a round trip.
     */
    boolean expectsConversation() {
        return BranchScope.current().map(this::mayHold).orElse(schemaPrecedesScope);
    }

    /** Records that a conversation has met a connection whose schema or variables were chosen before it began, as under open-in-view. */
    void recordSchemaBeforeScope() {
        schemaPrecedesScope = true;
    }

    /** Whether this instance holds a local transaction of the scope open. */
    boolean holds(BranchScope scope) {
        return mayHold(scope)
                && databases.get().all().stream()
                        .anyMatch(database -> database.resource().held().holds(scope.transaction()));
    }

    /** Whether this service is known to have held or prepared work of the scope's transaction. */
    boolean hasUndecidedWork(BranchScope scope) {
        return holds(scope)
                || hasCalledBackElsewhere(scope)
                || databases.get().all().stream().anyMatch(database -> hasPreparedWrite(scope, database));
    }

    /** Logs a statement outside a local transaction that cannot see a write that its transaction has prepared. */
    void warnIfPrepared(BranchScope scope, Connection connection) throws SQLException {
        if (databases.get().all().stream().anyMatch(database -> hasPreparedWrite(scope, database))
                && databases.get().locate(connection) instanceof Location.Found found) {
            warnIfPrepared(scope, found.database());
        }
    }

    /** The setting does not help a saga, or a method that has chosen early prepare despite it. */
    private void warnIfPrepared(BranchScope scope, ParticipatingDatabase database) {
        if (hasPreparedWrite(scope, database)
                && !scope.rules().singleTransaction()
                && SagaContext.of(scope).isEmpty()
                && !LocalWorkResolver.isBookkeeping()) {
            outsideWrites().onReturnToPreparedWrite();
        }
    }

    private static boolean hasPreparedWrite(BranchScope scope, ParticipatingDatabase database) {
        return database.resource().branches().hasPreparedWrite(scope.transaction());
    }

    ConnectionMetadata metadata(Connection connection) throws SQLException {
        return databases.get().dialects().metadata(connection);
    }

    /** Opens a branch on the application's connection. */
    EarlyPrepareBranch beginEarly(BranchScope scope, Work<Location> database, TargetConnection target)
            throws SQLException {
        return recordingRefusal(scope, () -> {
            Location.Found location = admit(scope, database);
            boolean cannotWrite =
                    target.isDeclaredReadOnly() || location.mayOnlyRead() || target.readsInReadOnlySession();
            SlotAllocator.Slot slot = cannotWrite ? SlotAllocator.noSlot() : claimSlot(scope, location);
            try {
                return EarlyPrepareBranch.begin(
                        scope,
                        newTransaction(scope, location, target.driver(), cannotWrite, slot),
                        target.current(),
                        callbacks.get());
            } finally {
                slot.releaseIfUnassigned();
            }
        });
    }

    /** Begins work in the held transaction, which takes over the application's connection if it is new. */
    HeldWork beginHeld(BranchScope scope, Work<Location> database, TargetConnection target) throws SQLException {
        return recordingRefusal(scope, () -> awaitPlaceAndBegin(scope, admit(scope, database), target));
    }

    private static <T> T recordingRefusal(BranchScope scope, Work<T> enlist) throws SQLException {
        try {
            return enlist.run();
        } catch (BranchRefusedException refused) {
            scope.branches().local().recordRefusedEnlistment();
            throw refused;
        }
    }

    /** Returns the database if it accepts new work of the scope. */
    private Location.Found admit(BranchScope scope, Work<Location> database) throws SQLException {
        if (scope.timeLeft().isZero()) {
            throw Guards.refuse(scope.transaction(), "it has timed out");
        }
        Location.Found location = requireFound(scope, database.run());
        String refusal = location.database().admission().refusal(scope);
        if (refusal != null) {
            throw BranchRefusedException.overloaded(scope.transaction(), refusal, null);
        }
        warnIfPrepared(scope, location.database());
        refuseIfHeldTwice(scope, location);
        return location;
    }

    private HeldWork awaitPlaceAndBegin(BranchScope scope, Location.Found location, TargetConnection target)
            throws SQLException {
        HeldTransactions held = location.held();
        Place free = held.tryTakePlace(scope).orElse(null);
        if (free == null && target.isReplaceable()) {
            return beginAfter(() -> held.awaitPlace(scope, false), scope, location, target);
        }
        try (Place place = free == null ? held.awaitPlace(scope, true) : free) {
            int branches = held.branchCount(scope.transaction());
            if (branches == 0
                    || held.holds(scope.transaction(), target)
                    || !sharesPool(location, target)
                    || held.admission().tryHoldFurther(scope, branches)
                    || !target.isReplaceable()) {
                return beginInPlace(scope, location, target);
            }
            // Otherwise transactions with several tenants could take the whole pool, and none could finish.
            Supplier<Place> wait = () -> {
                held.admission().awaitFurther(scope, branches);
                return Place.NONE;
            };
            return beginAfter(wait, scope, location, target);
        }
    }

    /** Whether tenants compete for one pool. With a pool each, the limit on transactions protects every pool. */
    private static boolean sharesPool(Location.Found location, TargetConnection target) {
        return target.route().hasChosenTenant() || !location.database().hasSeveralPools();
    }

    private HeldWork beginAfter(
            Supplier<Place> wait, BranchScope scope, Location.Found location, TargetConnection target)
            throws SQLException {
        try (Place place = PlaceWaits.withoutConnection(scope, target, wait)) {
            Location.Found replacement = requireFound(scope, locate(target));
            if (!replacement.database().equals(location.database())) {
                throw PlaceWaits.rerouted(scope);
            }
            return beginInPlace(scope, replacement, target);
        }
    }

    /** Whether a call of this scope has reached another instance of this service, which now holds work. Sends nothing. */
    boolean hasCalledBackElsewhere(BranchScope scope) {
        String self = scope.branches().participant().value();
        return scope.branches().calls().wasAnyOpened()
                && scope.branches().heldBranches().stream()
                        .filter(branch -> branch.participant().equals(self))
                        .anyMatch(branch -> databases.get().all().stream()
                                .noneMatch(database ->
                                        database.resource().held().instance().equals(branch.instance())));
    }

    /** Refuses a statement that would miss the writes of a call back, because another instance holds them. */
    BranchRefusedException heldElsewhere(BranchScope scope) {
        return heldTwice(
                scope,
                "a call back has begun the transaction on another instance of "
                        + settings.get().owner().participant()
                        + ", so this one cannot see its writes. Write or lock a row before the call, so that calls"
                        + " back reach this instance");
    }

    private static BranchRefusedException heldTwice(BranchScope scope, String detail) {
        scope.branches().setGlobalRollbackOnly(new AbortCause(AbortCode.HELD_TWICE, detail));
        return Guards.refuse(scope.transaction(), detail);
    }

    /** Concurrent first calls can make two instances hold the transaction. A later call would see the writes of only one. */
    private void refuseIfHeldTwice(BranchScope scope, Location.Found location) {
        if (scope.rules().joinsEveryStatement()
                && scope.enlistments().isEmpty()
                && holds(scope)
                && !isListedAsOnlyHolder(scope, location.database())
                && location.isHeldElsewhere(scope.transaction())) {
            String detail = "concurrent calls began the transaction on two instances of "
                    + settings.get().owner().participant()
                    + ", so later work cannot see all its writes. Let one call to that service return before the"
                    + " concurrent ones start";
            throw heldTwice(scope, detail);
        }
    }

    private boolean isListedAsOnlyHolder(BranchScope scope, ParticipatingDatabase database) {
        HolderList list = scope.holders().list(false);
        return list != null
                && list.excludesOthers(
                        settings.get().owner().participant(),
                        database.resource().held().instance());
    }

    /** Requires a place, so that a transaction that waits for one has no slot. */
    private HeldWork beginInPlace(BranchScope scope, Location.Found location, TargetConnection target)
            throws SQLException {
        HeldTransactions held = location.held();
        SlotAllocator.Slot slot =
                held.holds(scope.transaction(), target) ? SlotAllocator.noSlot() : claimSlot(scope, location);
        try {
            HeldWork work = held.begin(
                    scope, location.tag(), target, () -> newTransaction(scope, location, target.driver(), false, slot));
            target.route().recordJoin(scope.transaction(), location, target.rules());
            return work;
        } catch (SQLException | RuntimeException e) {
            try {
                target.rollBackUnheldMark();
            } catch (SQLException lost) {
                e.addSuppressed(lost);
            }
            throw e;
        } finally {
            slot.releaseIfUnassigned();
        }
    }

    private BranchTransaction newTransaction(
            BranchScope scope, Location.Found location, DriverView driver, boolean readOnly, SlotAllocator.Slot slot) {
        BranchKey key = scope.key(BranchTransaction.assignId(scope.branches(), location.tag()));
        BranchSettings currentSettings = settings.get();
        return new BranchTransaction(
                scope.branches(),
                new BranchStart(
                        currentSettings.owner(),
                        key,
                        driver,
                        location.metadata(),
                        currentSettings.lockTimeout(),
                        scope.timeLeft(),
                        readOnly,
                        currentSettings.waits(),
                        currentSettings.paddedXaNames(),
                        currentSettings.abortsOnIgnoredRollback()),
                new BranchTransaction.Location(
                        location.database().resource().branches(), location.tag(), location.isReplica()),
                slot);
    }

    private static SlotAllocator.Slot claimSlot(BranchScope scope, Location.Found location) {
        return location.database()
                .resource()
                .slots()
                .claim(
                        location.metadata().database(),
                        scope.transaction(),
                        scope.branches().priorBranchCount(),
                        scope.timeLeft());
    }

    /** Finds the database of the physical connection. */
    Location locate(TargetConnection target) throws SQLException {
        target.requireSameRoute();
        return databases.get().locate(target.current());
    }

    /** Refuses a branch that phase two could not finish, because it would stay prepared regardless of the decision. */
    private static Location.Found requireFound(BranchScope scope, Location location) {
        if (location instanceof Location.Found found) {
            return found;
        }
        String reason = ((Location.NotFound) location).reason();
        scope.branches().setRollbackOnly(AbortCode.VOTE_REFUSED, reason);
        throw Guards.refuse(scope.transaction(), reason);
    }

    /** Whether statements outside a local transaction are prevented from writing. */
    boolean blocksAutoCommitWrites() {
        return !settings.get().allowAutoCommitWrites();
    }
}
