package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** State machines that each break one rule of locks. */
public enum LockMutant implements StateMachineVariant {
    RELEASES_LOCKS_AT_THE_DECISION("R11") {
        @Override
        CoordinatorState afterwards(CoordinatorState state) {
            return releasing(state, existing -> existing instanceof Undelivered);
        }
    },
    RELEASES_AN_OVERDUE_HOLDER_WITHOUT_ABORTING("R11") {
        @Override
        CoordinatorState afterwards(CoordinatorState state) {
            return releasing(state, existing -> existing instanceof Active active && active.isExpired(state.now()));
        }
    },
    KEEPS_THE_LOCKS_OF_A_FORGOTTEN_ABORT("R11") {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            boolean forgets = step.effects().stream()
                    .anyMatch(effect -> effect instanceof Effect.Forgotten forgotten
                            && state.locks().isHolder(forgotten.transaction()));
            return forgets
                    ? new Transition(step.state().withLocks(state.locks()), new Reply.NoResult(), step.effects())
                    : step;
        }
    },
    RESTARTS_TOKENS_WHEN_IDLE("R12") {
        @Override
        CoordinatorState afterwards(CoordinatorState state) {
            return state.locks().isIdle() ? state.withLocks(state.locks().with(LockCounters.INITIAL)) : state;
        }
    },
    REPEATS_TOKENS_AFTER_A_RESTORE("R12") {
        @Override
        public CoordinatorState restored(CoordinatorState backup, LogTime lostUntil) {
            return backup.restoredFromBackup(LogTime.ZERO)
                    .withLocks(backup.restoredFromBackup(lostUntil).locks());
        }
    },
    GRANTS_RIGHT_AFTER_A_RESTORE("R12") {
        @Override
        public CoordinatorState restored(CoordinatorState backup, LogTime lostUntil) {
            CoordinatorState restored = backup.restoredFromBackup(lostUntil);
            return restored.withLocks(restored.locks().with(backup.locks().counters()));
        }
    },
    RELEASES_WITH_ANY_TOKEN("S26") {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            if (command instanceof Command.Locking locking
                    && locking.operation() instanceof LockOperation.Release release
                    && state.locks().find(release.name()) != null) {
                Lock lock = Objects.requireNonNull(state.locks().find(release.name()));
                LockOperation forced = new LockOperation.Release(lock.name(), lock.token(), release.principal(), null);
                return super.apply(state, new Command.Locking(locking.request(), forced), timestamp);
            }
            return super.apply(state, command, timestamp);
        }
    },
    LETS_A_NEW_REQUEST_PASS_THE_QUEUE("R13") {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            if (!(command instanceof Command.Locking locking)
                    || !step.state().locks().isWaiting(locking.request())) {
                return step;
            }
            LockTable locks = step.state().locks();
            LockWaiter waiter = Objects.requireNonNull(locks.queue().byRequest().get(locking.request()));
            CoordinatorState granted = new GrantRound(step.state()
                            .withLocks(LockTable.of(locks.locks(), List.of(), locks.counters(), locks.recent())))
                    .tryGrant(waiter);
            return granted == null
                    ? step
                    : new Transition(
                            granted.withLocks(LockTable.of(
                                    granted.locks().locks(),
                                    locks.without(waiter).waiters(),
                                    granted.locks().counters(),
                                    locks.recent())),
                            step.reply(),
                            step.effects());
        }
    },
    GRANTS_A_DUPLICATE_AGAIN("S12") {
        @Override
        CoordinatorState afterwards(CoordinatorState state) {
            return state.withLocks(state.locks().with(RecentRequests.NONE));
        }
    };

    private final String violates;

    LockMutant(String violates) {
        this.violates = violates;
    }

    /** Returns the rule that detects this mutant. */
    String violates() {
        return violates;
    }

    @Override
    public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
        Transition step = Protocol.apply(state, command, timestamp);
        return new Transition(afterwards(step.state()), step.reply(), step.effects());
    }

    CoordinatorState afterwards(CoordinatorState state) {
        return state;
    }

    private static CoordinatorState releasing(CoordinatorState state, Predicate<GlobalTransaction> holders) {
        List<LockName> names = state.locks().locks().stream()
                .filter(lock -> lock.holder() instanceof LockHolder.Transaction holder
                        && holders.test(Objects.requireNonNull(state.find(holder.id()))))
                .map(Lock::name)
                .toList();
        return LockGrants.releaseAndGrant(state, names, List.of());
    }
}
