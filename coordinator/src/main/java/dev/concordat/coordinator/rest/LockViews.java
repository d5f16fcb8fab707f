package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.transaction.Lock;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockWaiter;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.LockView;
import dev.concordat.protocol.LockWaiterView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the views of locks in one state for one caller. It leaves out the holders and waiters of other principals,
 * because a transaction's id is enough to enlist in it.
 */
record LockViews(CoordinatorState state, Caller caller) {

    /** Returns the view of a lock that the caller has just acquired. */
    LockView granted(Lock lock) {
        return of(lock, null);
    }

    /** Returns the view of a lock that is held or waited for. */
    LockView withWaiters(LockName name) {
        List<LockWaiterView> waiters =
                state.locks().waitersFor(name).stream().map(this::of).toList();
        Lock lock = state.locks().find(name);
        return lock == null
                ? new LockView(name.value(), null, null, null, null, null, null, waiters)
                : of(lock, waiters);
    }

    /** A transaction without an owner is shown only to viewers, because any client that has its id can decide it. */
    boolean mayRead(LockHolder holder) {
        String owner = ownerOf(holder);
        return (owner == null && holder instanceof LockHolder.Transaction)
                ? caller.hasAnyRole(Role.VIEWER)
                : caller.mayRead(owner);
    }

    String describeHolder(Lock lock) {
        if (!mayRead(lock.holder())) {
            return "another principal";
        }
        return switch (lock.holder()) {
            case LockHolder.Transaction transaction -> "transaction " + transaction.id() + " until that has finished";
            case LockHolder.Timed timed ->
                "'" + timed.name() + "' until "
                        + Objects.requireNonNull(lock.expiresAt()).instant();
        };
    }

    private LockView of(Lock lock, @Nullable List<LockWaiterView> waiters) {
        return new LockView(
                lock.name().value(),
                nameOf(lock.holder()),
                transactionOf(lock.holder()),
                ownerOf(lock.holder()),
                lock.token(),
                lock.acquiredAt().instant(),
                lock.expiresAt() == null ? null : lock.expiresAt().instant(),
                waiters);
    }

    private LockWaiterView of(LockWaiter waiter) {
        boolean visible = mayRead(waiter.holder());
        return new LockWaiterView(
                visible ? nameOf(waiter.holder()) : null,
                visible ? transactionOf(waiter.holder()) : null,
                waiter.since().instant(),
                waiter.until().instant());
    }

    private static @Nullable String nameOf(LockHolder holder) {
        return holder instanceof LockHolder.Timed timed ? timed.name() : null;
    }

    private static @Nullable String transactionOf(LockHolder holder) {
        return holder instanceof LockHolder.Transaction transaction
                ? transaction.id().value()
                : null;
    }

    private @Nullable String ownerOf(LockHolder holder) {
        return switch (holder) {
            case LockHolder.Timed timed -> timed.owner().equals(Header.ANONYMOUS) ? null : timed.owner();
            case LockHolder.Transaction transaction -> {
                GlobalTransaction stored = state.table().find(transaction.id());
                yield stored == null ? null : stored.header().owner();
            }
        };
    }
}
