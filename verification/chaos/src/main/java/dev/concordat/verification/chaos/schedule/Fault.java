package dev.concordat.verification.chaos.schedule;

import java.util.List;

/** A fault that is applied to hosts for the duration of its {@link Step}. */
public sealed interface Fault {

    FaultKind kind();

    /** {@code kill -9}, with a restart when the step ends. */
    record Kill(List<Target> targets) implements Fault {
        public Kill {
            targets = List.copyOf(targets);
        }

        @Override
        public FaultKind kind() {
            return FaultKind.KILL;
        }
    }

    /** SIGSTOP, and SIGCONT when the step ends. */
    record Pause(List<Target> targets) implements Fault {
        public Pause {
            targets = List.copyOf(targets);
        }

        @Override
        public FaultKind kind() {
            return FaultKind.PAUSE;
        }
    }

    /** {@code kill -9} of one target after another, each restarted immediately. */
    record Restarts(List<Target> targets, int everyMillis) implements Fault {
        public Restarts {
            targets = List.copyOf(targets);
        }

        @Override
        public FaultKind kind() {
            return FaultKind.RESTARTS;
        }
    }

    /** How a partition blocks packets. */
    enum Cut {
        DROP,
        REJECT
    }

    /**
     * Blocks all packets between the sides. If {@code flapMillis} is positive, the partition switches on and off at
     * that interval.
     */
    record Partition(List<Target> side, List<Target> others, Cut cut, int flapMillis) implements Fault {
        public Partition {
            side = List.copyOf(side);
            others = List.copyOf(others);
        }

        @Override
        public FaultKind kind() {
            if (flapMillis > 0) {
                return FaultKind.FLAPPING;
            }
            return cut == Cut.REJECT ? FaultKind.REJECT : FaultKind.PARTITION;
        }
    }

    /** Blocks packets in one direction only. */
    record OneWay(List<Target> from, List<Target> to) implements Fault {
        public OneWay {
            from = List.copyOf(from);
            to = List.copyOf(to);
        }

        @Override
        public FaultKind kind() {
            return FaultKind.ONE_WAY;
        }
    }

    /** Separates two coordinators from each other, while both still reach the third. */
    record Ring(Target one, Target other) implements Fault {
        @Override
        public FaultKind kind() {
            return FaultKind.RING;
        }
    }

    /**
     * Drops the leader's packets to its followers. The leader still receives theirs, and reaches clients and
     * participants.
     */
    record MuteLeader() implements Fault {
        @Override
        public FaultKind kind() {
            return FaultKind.MUTE_LEADER;
        }
    }

    /** Resets the targets' connections repeatedly. */
    record Reset(List<Target> targets, int everyMillis) implements Fault {
        public Reset {
            targets = List.copyOf(targets);
        }

        @Override
        public FaultKind kind() {
            return FaultKind.RESET;
        }
    }

    /** Drops packets to the targets at random. */
    record Loss(List<Target> targets, int percent) implements Fault {
        public Loss {
            targets = List.copyOf(targets);
        }

        @Override
        public FaultKind kind() {
            return FaultKind.LOSS;
        }
    }

    /** Delays each packet to the targets by a random time, which also reorders them, and drops some. */
    record Delay(List<Target> targets, int millis, int jitterMillis, int lossPercent) implements Fault {
        public Delay {
            targets = List.copyOf(targets);
        }

        @Override
        public FaultKind kind() {
            return FaultKind.DELAY;
        }
    }

    /** Shifts the targets' wall clock and changes its rate. */
    record Clock(List<Target> targets, int offsetSeconds, int rateThousandths) implements Fault {
        public Clock {
            targets = List.copyOf(targets);
        }

        @Override
        public FaultKind kind() {
            return FaultKind.CLOCK;
        }
    }

    /** Destroys a node and its disk, and replaces it with a node that has a new name and an empty disk. */
    record Replace(Target target) implements Fault {
        @Override
        public FaultKind kind() {
            return FaultKind.REPLACE;
        }
    }

    /** The kinds of disk fault. */
    enum DiskFault {
        FULL(FaultKind.DISK_FULL),
        SLOW(FaultKind.DISK_SLOW),
        FAIL(FaultKind.DISK_FAIL),
        FROZEN(FaultKind.DISK_FROZEN),
        POWER_CUT(FaultKind.POWER_CUT);

        private final FaultKind kind;

        DiskFault(FaultKind kind) {
            this.kind = kind;
        }
    }

    /** A fault of the targets' disks. For a slow disk, {@code millis} is the added time per flush. */
    record Disk(List<Target> targets, DiskFault trouble, int millis) implements Fault {
        public Disk {
            targets = List.copyOf(targets);
        }

        @Override
        public FaultKind kind() {
            return trouble.kind;
        }
    }
}
