package dev.concordat.verification.chaos.schedule;

import dev.concordat.verification.chaos.schedule.Fault.Cut;
import dev.concordat.verification.chaos.schedule.Fault.DiskFault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Generates a random fault schedule. The same seed, length and kinds yield the same schedule on any machine. A fault
 * usually affects a minority of the coordinators, and sometimes all of them.
 */
public final class ScheduleGenerator {

    private static final int ROUND_SECONDS = 45;

    /** The approximate time for healing and verification after a round. */
    private static final int VERIFY_SECONDS = 20;

    private static final int[] PAUSES = {1, 1, 5, 5, 5, 15, 15, 15, 15, 70};

    private final Random random;
    private final List<FaultKind> weightedKinds = new ArrayList<>();

    private ScheduleGenerator(long seed, Set<FaultKind> kinds) {
        this.random = new Random(seed);
        for (FaultKind kind : new TreeSet<>(kinds)) {
            weightedKinds.addAll(Collections.nCopies(kind.weight(), kind));
        }
    }

    /** Generates a schedule of approximately the given length. */
    public static Schedule generate(long seed, int minutes, Set<FaultKind> kinds) {
        ScheduleGenerator scheduleGenerator = new ScheduleGenerator(seed, kinds);
        List<Round> rounds = new ArrayList<>();
        int seconds = 0;
        while (seconds < minutes * 60) {
            Round round = scheduleGenerator.round();
            rounds.add(round);
            seconds += round.seconds() + VERIFY_SECONDS;
        }
        return new Schedule("campaign of " + new TreeSet<>(kinds), seed, rounds);
    }

    private Round round() {
        List<Step> steps = new ArrayList<>();
        int startSeconds = 1 + random.nextInt(3);
        while (startSeconds < ROUND_SECONDS) {
            Step step = step(startSeconds);
            steps.add(step);
            if (random.nextInt(4) == 0) {
                steps.add(step(startSeconds + 1 + random.nextInt(4)));
            }
            startSeconds = step.endSeconds() + 1 + random.nextInt(8);
        }
        return new Round(steps);
    }

    private Step step(int startSeconds) {
        FaultKind kind = weightedKinds.get(random.nextInt(weightedKinds.size()));
        int seconds = kind == FaultKind.PAUSE ? PAUSES[random.nextInt(PAUSES.length)] : 3 + random.nextInt(15);
        return new Step(startSeconds, seconds, fault(kind));
    }

    private Fault fault(FaultKind kind) {
        return switch (kind) {
            case KILL -> new Fault.Kill(victims());
            case PAUSE -> new Fault.Pause(victims());
            case RESTARTS ->
                new Fault.Restarts(
                        random.nextBoolean() ? Target.COORDINATORS : Target.PARTICIPANTS,
                        2_000 + random.nextInt(4_000));
            case PARTITION -> partition(Cut.DROP, 0);
            case FLAPPING -> partition(Cut.DROP, 500 + random.nextInt(1_500));
            case REJECT -> partition(Cut.REJECT, 0);
            case ONE_WAY -> oneWay();
            case RING -> ring();
            case MUTE_LEADER -> new Fault.MuteLeader();
            case RESET -> new Fault.Reset(networkVictims(), 200 + random.nextInt(1_800));
            case LOSS -> new Fault.Loss(networkVictims(), 5 + random.nextInt(30));
            case DELAY ->
                new Fault.Delay(networkVictims(), 20 + random.nextInt(200), random.nextInt(150), random.nextInt(10));
            case CLOCK -> clock();
            case DISK_FULL -> new Fault.Disk(coordinators(), DiskFault.FULL, 0);
            case DISK_SLOW -> new Fault.Disk(coordinators(), DiskFault.SLOW, 50 + random.nextInt(750));
            case DISK_FAIL -> new Fault.Disk(coordinators(), DiskFault.FAIL, 0);
            case DISK_FROZEN -> new Fault.Disk(coordinators(), DiskFault.FROZEN, 0);
            case POWER_CUT ->
                new Fault.Disk(
                        random.nextInt(4) == 0 ? List.of(pick(List.of(Target.DB_A, Target.DB_B))) : coordinators(),
                        DiskFault.POWER_CUT,
                        0);
            case REPLACE -> new Fault.Replace(Target.FOLLOWER);
        };
    }

    private List<Target> victims() {
        return random.nextInt(10) < 6 ? coordinators() : List.of(pick(Target.PARTICIPANTS));
    }

    /** The network of MariaDB's host must stay untouched, so its users get the fault instead. */
    private List<Target> networkVictims() {
        List<Target> victims = victims();
        return victims.contains(Target.MARIADB) ? List.of(Target.BANK_B, Target.BANK_B2) : victims;
    }

    /** Usually picks the leader, sometimes a follower, and occasionally all three. */
    private List<Target> coordinators() {
        int choice = random.nextInt(10);
        if (choice < 6) {
            return List.of(Target.LEADER);
        }
        return choice < 9 ? List.of(Target.FOLLOWER) : Target.COORDINATORS;
    }

    /**
     * Usually separates the leader from the other nodes. Otherwise it separates a database from its services, or any
     * other target from the coordinators.
     */
    private Fault partition(Cut cut, int flapMillis) {
        Target isolated = random.nextInt(10) < 6 ? Target.LEADER : pick(List.of(Target.values()));
        List<Target> others = new ArrayList<>(isolated.isDatabase() ? Target.SERVICES : Target.COORDINATORS);
        if (random.nextInt(3) == 0) {
            others.add(pick(Target.PARTICIPANTS));
            others.add(Target.CLIENT);
        }
        others.removeIf(isolated::equals);
        return new Fault.Partition(List.of(isolated), others.stream().distinct().toList(), cut, flapMillis);
    }

    private Fault oneWay() {
        List<Target> candidates = new ArrayList<>(List.of(Target.values()));
        Target from = random.nextInt(10) < 5 ? Target.LEADER : pick(candidates);
        candidates.remove(from);
        Collections.shuffle(candidates, random);
        return new Fault.OneWay(List.of(from), candidates.subList(0, 1 + random.nextInt(4)));
    }

    private Fault ring() {
        return random.nextBoolean()
                ? new Fault.Ring(Target.LEADER, Target.FOLLOWER)
                : new Fault.Ring(Target.FOLLOWER, Target.OTHER_FOLLOWER);
    }

    private Fault clock() {
        int[] offsets = {7_200, -3_600, 0, 400, -400};
        int offset = offsets[random.nextInt(offsets.length)];
        List<Target> targets = random.nextInt(4) == 0 ? List.of(pick(Target.SERVICES)) : coordinators();
        return new Fault.Clock(targets, offset, offset == 0 ? 1_500 : 1_000);
    }

    private Target pick(List<Target> targets) {
        return targets.get(random.nextInt(targets.size()));
    }
}
