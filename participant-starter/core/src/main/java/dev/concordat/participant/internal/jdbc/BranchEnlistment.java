package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.context.IndependentPackages;
import dev.concordat.participant.internal.jdbc.Databases.Home;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.protocol.PrepareMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.util.function.SingletonSupplier;

/**
 * Enlists the local transactions of one DataSource as branches, and holds the state that its connections share.
 * Thread-safe.
 */
public final class BranchEnlistment {

    private final Supplier<BranchSettings> settings;
    private final Supplier<Databases> databases;
    private final Supplier<DeferredCallbacks> callbacks;
    private final Supplier<OutsideWrites> outside;
    private final IndependentPackages independentPackages;
    private final Dialects dialects = new Dialects();

    /** The suppliers are called only when a branch begins, because DataSources are created before all other beans. */
    public BranchEnlistment(
            Supplier<BranchSettings> settings, Supplier<Databases> databases, Supplier<DeferredCallbacks> callbacks) {
        this(settings, databases, callbacks, OutsideWrites::allowed);
    }

    /** Also takes the policy for writes outside any global transaction. */
    public BranchEnlistment(
            Supplier<BranchSettings> settings,
            Supplier<Databases> databases,
            Supplier<DeferredCallbacks> callbacks,
            Supplier<OutsideWrites> outside) {
        this(settings, databases, callbacks, outside, IndependentPackages.DEFAULTS);
    }

    /** Also takes the packages whose transactions are never branches. */
    public BranchEnlistment(
            Supplier<BranchSettings> settings,
            Supplier<Databases> databases,
            Supplier<DeferredCallbacks> callbacks,
            Supplier<OutsideWrites> outside,
            IndependentPackages independentPackages) {
        this.independentPackages = independentPackages;
        this.outside = SingletonSupplier.of(outside);
        this.settings = SingletonSupplier.of(settings);
        this.databases = databases;
        this.callbacks = callbacks;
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

    OutsideWrites outside() {
        return outside.get();
    }

    /** Whether local transactions of this scope may be held open, on a connection that other calls have used before. */
    boolean mayHold(BranchScope scope) {
        return scope.prepare() == PrepareMode.ON_REQUEST || settings.get().prepare() == PrepareMode.ON_REQUEST;
    }

    /**
     * Opens a branch on the application's {@code connection}, unless it joins a held transaction, which has its own.
     */
    LocalBranch newBranch(BranchScope scope, Connection connection, DriverView driver, OwnConnection own)
            throws SQLException {
        try {
            return open(scope, connection, driver, own);
        } catch (BranchRefusedException refused) {
            scope.branches().refused();
            throw refused;
        }
    }

    private LocalBranch open(BranchScope scope, Connection connection, DriverView driver, OwnConnection own)
            throws SQLException {
        if (scope.timeLeft().isZero()) {
            throw new BranchRefusedException(scope.transaction(), "it has timed out", null);
        }
        Home.At home = home(scope, connection);
        String refusal = home.database().admission().refusal(scope);
        if (refusal != null) {
            throw BranchRefusedException.overloaded(scope.transaction(), refusal, null);
        }
        HeldTransactions held = home.database().resource().held();
        boolean readOnly = driver.isReadOnly(connection);
        boolean joins = mayHold(scope) && held.holds(scope.transaction());
        SlotGate.Slot slot = readOnly || joins ? SlotGate.none() : claim(scope, home);
        try {
            // A read-only transaction with no earlier held work to read does not need to hold a connection.
            if (joins || (mayHold(scope) && !readOnly)) {
                return held.begin(
                        scope, home.tag(), own, founded -> transaction(scope, home, driver(founded), false, slot));
            }
            return EarlyBranch.begin(
                    scope, transaction(scope, home, driver, readOnly, slot), connection, callbacks.get());
        } finally {
            slot.giveBack();
        }
    }

    private BranchTransaction transaction(
            BranchScope scope, Home.At home, DriverView driver, boolean readOnly, SlotGate.Slot slot) {
        BranchKey key = scope.key(BranchTransaction.open(scope.branches(), home.tag()));
        BranchSettings now = settings.get();
        return new BranchTransaction(
                scope.branches(),
                new BranchStart(
                        now.owner(),
                        key,
                        driver,
                        home.reached(),
                        now.lockTimeout(),
                        scope.timeLeft(),
                        readOnly,
                        now.waits()),
                new BranchTransaction.Site(home.database().resource().branches(), home.tag(), home.isReplica()),
                slot);
    }

    private static SlotGate.Slot claim(BranchScope scope, Home.At home) {
        return home.database()
                .resource()
                .slots()
                .claim(
                        home.reached().database(),
                        scope.transaction(),
                        scope.branches().before(),
                        scope.timeLeft());
    }

    /**
     * Finds the connection's database. Refuses a branch that phase two could not finish, because it would stay prepared
     * regardless of the decision.
     */
    private Home.At home(BranchScope scope, Connection connection) throws SQLException {
        Home home = databases.get().homeOf(connection);
        if (home instanceof Home.At at) {
            return at;
        }
        String reason = ((Home.Nowhere) home).reason();
        scope.branches().setRollbackOnly("vote-refused", reason);
        throw new BranchRefusedException(scope.transaction(), reason, null);
    }

    /** Whether statements outside a local transaction are prevented from writing. */
    boolean closesAutoCommit() {
        return !settings.get().allowAutoCommitWrites();
    }
}
