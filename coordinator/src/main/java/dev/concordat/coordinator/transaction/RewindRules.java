package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves log time back after a wrong clock has pushed it ahead (R4).
 *
 * <p>Any id before the old horizon may have been reported as forgotten, but only if it existed. So the creation times of
 * existing ids stay closed: those of correct clocks up to the margin, and those of the wrong clock. Decisions and the
 * token counter do not change.
 */
final class RewindRules {

    private final LogTime to;
    private final Duration distance;

    private RewindRules(LogTime from, LogTime to) {
        this.to = to;
        this.distance = Duration.ofMillis(from.millis() - to.millis());
    }

    /** Has no effect unless the leader's clock confirms the operator's, which also disarms a late duplicate. */
    static Transition rewind(CoordinatorState state, Command.RewindTime command, LogTime timestamp) {
        if (!timestamp.isBefore(state.now()) || !command.isConfirmedBy(timestamp)) {
            return state.withoutResult();
        }
        RewindRules rules = new RewindRules(state.now(), timestamp);
        CoordinatorState rewound = new CoordinatorState(
                state.policy(),
                timestamp,
                LogTime.min(state.horizon(), timestamp),
                rules.rewind(state.table()),
                rules.rewind(state.directory()),
                state.nodes(),
                rules.rewind(state.locks()),
                state.documents(),
                rules.closedPeriods(state, command),
                state.actions());
        return OperatorRules.record(
                rewound,
                new Command.RecordAction(
                        command.operator(), "rewind-time", state.now().instant().toString(), command.reason()));
    }

    private List<ClosedPeriod> closedPeriods(CoordinatorState state, Command.RewindTime command) {
        LogTime horizon = state.horizon();
        List<ClosedPeriod> periods = new ArrayList<>(state.closed());
        periods.add(new ClosedPeriod(
                to, LogTime.min(horizon, LogTime.max(to, command.now()).plus(command.margin()))));
        periods.add(new ClosedPeriod(LogTime.max(to, state.now().minus(command.wrongFor())), horizon));
        periods.removeIf(
                period -> !LogTime.max(period.from(), LogTime.min(horizon, to)).isBefore(period.until()));
        return List.copyOf(periods);
    }

    /** Moves a time back if it was derived from a start in the future. Its remaining duration does not change. */
    private LogTime shifted(LogTime time, LogTime start) {
        return to.isBefore(start) ? time.minus(distance) : time;
    }

    private @Nullable LogTime shiftedIfSet(@Nullable LogTime time, LogTime start) {
        return time == null ? null : shifted(time, start);
    }

    private TransactionTable rewind(TransactionTable table) {
        TransactionTable rewound = table;
        for (DueEntry entry : table.deadlines()) {
            if (table.find(entry.id()) instanceof Active active) {
                rewound = rewound.put(rewind(active));
            }
        }
        return rewound;
    }

    private Active rewind(Active active) {
        List<TransactionEvent> events = new ArrayList<>();
        for (TransactionEvent event : active.timeline().events()) {
            events.add(new TransactionEvent(shifted(event.at(), event.at()), event.kind(), event.detail()));
        }
        LogTime begun =
                events.isEmpty() ? to : active.timeline().events().getFirst().at();
        Turn turn = active.storedTurn();
        return new Active(
                active.header().withDeadline(shifted(active.deadline(), begun)),
                active.branches(),
                new Timeline(events),
                turn == null ? null : rewind(turn),
                active.calls());
    }

    private Turn rewind(Turn turn) {
        LogTime start = turn.since();
        return turn.withTimes(shifted(start, start), shiftedIfSet(turn.expiresAt(), start));
    }

    private InstanceDirectory rewind(InstanceDirectory directory) {
        InstanceDirectory rewound = directory;
        for (ParticipantName participant : directory.instances().keySet()) {
            for (Instance instance : directory.of(participant)) {
                rewound = rewound.with(instance.withExpiry(instance.expiresAt().minus(distance)));
            }
        }
        return rewound;
    }

    private LockTable rewind(LockTable table) {
        return LockTable.of(
                table.locks().stream().map(this::rewind).toList(),
                table.waiters().stream().map(this::rewind).toList(),
                table.counters(),
                table.recent());
    }

    private Lock rewind(Lock lock) {
        LogTime start = lock.acquiredAt();
        return new Lock(
                lock.name(), lock.holder(), lock.token(), shifted(start, start), shiftedIfSet(lock.expiresAt(), start));
    }

    private LockWaiter rewind(LockWaiter waiter) {
        LogTime start = waiter.since();
        return new LockWaiter(
                waiter.request(),
                waiter.arrival(),
                waiter.holder(),
                waiter.names(),
                waiter.ttl(),
                shifted(start, start),
                shifted(waiter.until(), start));
    }
}
