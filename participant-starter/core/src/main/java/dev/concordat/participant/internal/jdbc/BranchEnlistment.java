package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.context.IndependentPackages;
import dev.concordat.participant.internal.jdbc.Databases.Home;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.PrepareMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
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
    private final SqlTexts texts = new SqlTexts();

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

    OutsideWrites outside() {
        return outside.get();
    }

    /** Whether local transactions of this scope may be held open, on a connection that other calls have used before. */
    boolean mayHold(BranchScope scope) {
        return scope.prepare() == PrepareMode.ON_REQUEST || settings.get().prepare() == PrepareMode.ON_REQUEST;
    }

    /** Whether the SQL changes session state, which would leak into a held connection or stay behind on this one. */
    boolean setsSession(BranchScope scope, String sql) {
        return mayHold(scope) && texts.traits(sql).setsSession();
    }

    /**
     * Opens a branch on the application's {@code connection}, unless it joins a held transaction, which has its own.
     */
    LocalBranch newBranch(BranchScope scope, Connection connection, DriverView driver, OwnConnection own)
            throws SQLException {
        try {
            return open(scope, connection, driver, own);
        } catch (BranchRefusedException refused) {
            scope.book().refused();
            throw refused;
        }
    }

    private LocalBranch open(BranchScope scope, Connection connection, DriverView driver, OwnConnection own)
            throws SQLException {
        if (scope.timeLeft().isZero()) {
            throw new BranchRefusedException(scope.transaction(), "it has timed out", null);
        }
        Home.At home = home(scope, connection);
        String refusal = home.database().admission().refusal(scope.transaction());
        if (refusal != null) {
            throw BranchRefusedException.overloaded(scope.transaction(), refusal, null);
        }
        HeldTransactions held = home.database().resource().held();
        boolean readOnly = connection.isReadOnly();
        boolean joins = mayHold(scope) && held.holds(scope.transaction());
        SlotGate.Slot slot = readOnly || joins ? SlotGate.none() : claim(scope, home);
        try {
            // A read-only transaction with no earlier held work to read does not need to hold a connection.
            if (joins || (mayHold(scope) && !readOnly)) {
                return held.begin(scope, home.tag(), own, founded -> {
                    BranchId name = BranchTransaction.open(scope.book(), home.tag());
                    return new BranchTransaction(
                            scope, name, settings.get(), home, texts, DriverView.of(founded), slot);
                });
            }
            return EarlyBranch.open(scope, settings.get(), home, connection, callbacks.get(), texts, driver, slot);
        } finally {
            slot.giveBack();
        }
    }

    private static SlotGate.Slot claim(BranchScope scope, Home.At home) {
        return home.database()
                .resource()
                .slots()
                .claim(
                        home.reached().database(),
                        scope.transaction(),
                        scope.book().before(),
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
        scope.book().setRollbackOnly("vote-refused", reason);
        throw new BranchRefusedException(scope.transaction(), reason, null);
    }

    /** Whether statements outside a local transaction are prevented from writing. */
    boolean closesAutoCommit() {
        return !settings.get().allowAutoCommitWrites();
    }

    /** Rejects statements that would take effect immediately although the server allows them in read-only mode. */
    void checkAutoCommit(BranchScope scope, @Nullable String sql) {
        if (sql == null || !closesAutoCommit()) {
            return;
        }
        SqlTraits traits = texts.traits(sql);
        if (SqlTraits.mayEndReadOnly(sql) || LargeObjects.areWrittenBy(sql)) {
            throw Refusals.writesOutside(scope.transaction(), null);
        }
        if (traits.endsTransaction() != null) {
            throw Refusals.transactionCommand(scope.transaction(), traits.endsTransaction());
        }
        if (traits.mentionsNotify()
                || databases.get().all().stream()
                        .anyMatch(database -> database.resource().notifiers().areMentionedIn(sql))) {
            throw Refusals.notifiesOutside(scope.transaction());
        }
    }
}
