package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.branch.EarlyPrepareBranch;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.conversation.HeldAdmission.Place;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.conversation.HeldWork;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection.Work;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.sql.SQLException;
import java.util.function.Supplier;

/** Opens the branches of one application connection: admits the work, waits for its place and slot, and begins it. */
final class BranchOpener {

    private final BranchEnlistment enlistment;
    private final TargetConnection target;

    BranchOpener(BranchEnlistment enlistment, TargetConnection target) {
        this.enlistment = enlistment;
        this.target = target;
    }

    /** Opens a branch on the application's connection. */
    EarlyPrepareBranch beginEarly(BranchScope scope, Work<Location> database) throws SQLException {
        return recordingRefusal(scope, () -> {
            Location.Found location = admit(scope, database);
            boolean cannotWrite = target.isDeclaredReadOnly()
                    || location.mayOnlyRead()
                    || target.modes().readsInReadOnlySession();
            SlotAllocator.Slot slot = cannotWrite ? SlotAllocator.noSlot() : claimSlot(scope, location);
            try {
                return EarlyPrepareBranch.begin(
                        scope,
                        newTransaction(scope, location, target.driver(), cannotWrite, slot),
                        target.current(),
                        enlistment.callbacks());
            } finally {
                slot.releaseIfUnassigned();
            }
        });
    }

    /** Begins work in the held transaction, which takes over the application's connection if it is new. */
    HeldWork beginHeld(BranchScope scope, Work<Location> database) throws SQLException {
        return recordingRefusal(scope, () -> awaitPlaceAndBegin(scope, admit(scope, database)));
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
        location.held().requireNotAborted(scope);
        enlistment.undecidedWork().refuseIfHeldTwice(scope, location);
        return location;
    }

    private HeldWork awaitPlaceAndBegin(BranchScope scope, Location.Found location) throws SQLException {
        HeldTransactions held = location.held();
        Place free = held.tryTakePlace(scope).orElse(null);
        if (free == null && target.isReplaceable()) {
            return beginAfter(() -> held.awaitPlace(scope, false), scope, location);
        }
        try (Place place = free == null ? held.awaitPlace(scope, true) : free) {
            int branches = held.branchCount(scope.transaction());
            if (branches == 0
                    || held.holds(scope.transaction(), target)
                    || !sharesPool(location)
                    || held.admission().tryHoldFurther(scope, branches)
                    || !target.isReplaceable()) {
                return beginInPlace(scope, location);
            }
            // Otherwise transactions with several tenants could take the whole pool, and none could finish.
            Supplier<Place> wait = () -> {
                held.admission().awaitFurther(scope, branches);
                return Place.NONE;
            };
            return beginAfter(wait, scope, location);
        }
    }

    /** Whether tenants compete for one pool. With a pool each, the limit on transactions protects every pool. */
    private boolean sharesPool(Location.Found location) {
        return target.route().hasChosenTenant() || !location.database().hasSeveralPools();
    }

    private HeldWork beginAfter(Supplier<Place> wait, BranchScope scope, Location.Found location) throws SQLException {
        try (Place place = PlaceWaits.withoutConnection(scope, target, wait)) {
            Location.Found replacement = requireFound(scope, target.locate());
            if (!replacement.database().equals(location.database())) {
                throw PlaceWaits.rerouted(scope);
            }
            return beginInPlace(scope, replacement);
        }
    }

    /** Requires a place, so that a transaction that waits for one has no slot. */
    private HeldWork beginInPlace(BranchScope scope, Location.Found location) throws SQLException {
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
                target.profiles().rollBackUnheldMark();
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
        BranchSettings settings = enlistment.settings();
        return new BranchTransaction(
                scope.branches(),
                new BranchStart(
                        settings.owner(),
                        key,
                        driver,
                        location.metadata(),
                        settings.lockTimeout(),
                        scope.timeLeft(),
                        readOnly,
                        settings.waits()),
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

    /** Refuses a branch that phase two could not finish, because it would stay prepared regardless of the decision. */
    private Location.Found requireFound(BranchScope scope, Location location) {
        if (location instanceof Location.Found found) {
            return found;
        }
        Location.NotFound notFound = (Location.NotFound) location;
        if (notFound.stale()) {
            target.closer().discardOnClose();
        }
        String reason = notFound.reason();
        scope.branches().setRollbackOnly(AbortCode.VOTE_REFUSED, reason);
        throw Guards.refuse(scope.transaction(), reason);
    }
}
