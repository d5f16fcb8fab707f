package dev.concordat.verification.chaos.oracle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Simulates concurrent calls for one transaction, either correctly or with an injected fault. Each call takes effect
 * between its invocation and its completion, and some responses are lost.
 */
final class SimulatedRegister {

    /** The defect that a faulty coordinator shows occasionally. */
    enum Fault {
        NONE,
        /** Returns the previous state for a read. */
        STALE_READ,
        /** Lets a later abort overwrite a commit. */
        SECOND_DECISION,
        /** Loses a begun transaction. */
        LOST_BEGIN,
        /** Reopens a decided transaction for a late branch. */
        REOPENED,
        /** Enlists a branch after the decision. */
        LATE_BRANCH,
        /** Reports a rejection but executes the call. */
        REFUSED_BUT_DONE
    }

    private final RandomGenerator random;
    private final Fault fault;
    private final List<Observation> seen = new ArrayList<>();
    private ObservedResult state = ObservedResult.ABSENT;
    private ObservedResult before = ObservedResult.ABSENT;

    private record Planned(Operation operation, long invoked, long effect, long returned) {}

    private SimulatedRegister(RandomGenerator random, Fault fault) {
        this.random = random;
        this.fault = fault;
    }

    /** Returns the clients' observations from a run with the given number of calls. */
    static List<Observation> run(int calls, RandomGenerator random, Fault fault) {
        SimulatedRegister register = new SimulatedRegister(random, fault);
        List<Planned> planned = new ArrayList<>();
        boolean begun = random.nextBoolean();
        if (begun) {
            planned.add(new Planned(Operation.BEGIN, 0, 1, 2));
        }
        while (planned.size() < calls) {
            long invoked = random.nextLong(3, 10L * calls);
            long effect = invoked + random.nextLong(12);
            planned.add(new Planned(register.operation(), invoked, effect, effect + random.nextLong(12)));
        }
        planned.sort(Comparator.comparingLong(Planned::effect));
        planned.forEach(register::execute);
        return register.seen;
    }

    private Operation operation() {
        return switch (random.nextInt(8)) {
            case 0, 1 -> Operation.COMMIT;
            case 2 -> Operation.ABORT;
            case 3, 4 -> Operation.ENLIST;
            default -> Operation.GET;
        };
    }

    private void execute(Planned call) {
        if (state == ObservedResult.ACTIVE && random.nextInt(12) == 0) {
            become(ObservedResult.ABORTED);
        }
        if (call.operation() != Operation.BEGIN && random.nextInt(8) == 0) {
            refusedOrLost(call);
            return;
        }
        note(call, call.returned(), respond(call.operation()));
    }

    private void refusedOrLost(Planned call) {
        if (random.nextBoolean()) {
            if (fault == Fault.REFUSED_BUT_DONE) {
                respond(call.operation());
            }
            note(call, call.returned(), ObservedResult.REFUSED);
            return;
        }
        if (random.nextBoolean()) {
            respond(call.operation());
        }
        // The client may give up before or after the call takes effect.
        note(call, call.invoked() + random.nextLong(30), ObservedResult.UNKNOWN);
    }

    private ObservedResult respond(Operation operation) {
        boolean faulty = fault != Fault.NONE && random.nextInt(3) == 0;
        return switch (operation) {
            case BEGIN -> become(ObservedResult.ACTIVE);
            case ENLIST -> enlisted(faulty);
            case COMMIT -> committed(faulty);
            case ABORT -> aborted(faulty);
            case GET -> read(faulty);
        };
    }

    private ObservedResult enlisted(boolean faulty) {
        if (faulty && fault == Fault.REOPENED && state.isDecision()) {
            return become(ObservedResult.ACTIVE);
        }
        if (faulty && fault == Fault.LATE_BRANCH && state.isDecision()) {
            return ObservedResult.ACTIVE;
        }
        return state.isDecision() ? ObservedResult.DECIDED : state;
    }

    private ObservedResult committed(boolean faulty) {
        if (faulty && fault == Fault.LOST_BEGIN && state == ObservedResult.ACTIVE) {
            return become(ObservedResult.ABSENT);
        }
        return state.isDecision() ? state : become(ObservedResult.COMMITTED);
    }

    private ObservedResult aborted(boolean faulty) {
        if (faulty && fault == Fault.SECOND_DECISION) {
            return become(ObservedResult.ABORTED);
        }
        return state.isDecision() ? state : become(ObservedResult.ABORTED);
    }

    private ObservedResult read(boolean faulty) {
        return faulty && fault == Fault.STALE_READ ? before : state;
    }

    private ObservedResult become(ObservedResult next) {
        before = state;
        state = next;
        return next;
    }

    private void note(Planned call, long returned, ObservedResult response) {
        seen.add(new Observation("01J", call.operation(), "n1", call.invoked(), returned, response, ""));
    }
}
