package dev.concordat.verification.chaos.schedule;

import dev.concordat.verification.chaos.schedule.Fault.Cut;
import dev.concordat.verification.chaos.schedule.Fault.DiskFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Named, deterministic schedules, each of which repeats one sort of fault. */
public final class Scenarios {

    private static final List<Target> LEADER = List.of(Target.LEADER);
    private static final List<Target> FOLLOWER = List.of(Target.FOLLOWER);
    private static final List<Target> FOLLOWERS = List.of(Target.FOLLOWER, Target.OTHER_FOLLOWER);
    private static final int STEPS_PER_ROUND = 5;
    private static final int INITIAL_DELAY_SECONDS = 2;

    /**
     * The definition of a scenario: the faults to cycle through, the duration of each, and the quiet time after each.
     */
    private record Pattern(int seconds, int quietSeconds, List<Fault> faults) {}

    private static final Map<String, Pattern> PATTERNS = patterns();

    private Scenarios() {}

    /** Returns the names of all scenarios. */
    public static List<String> names() {
        return List.copyOf(PATTERNS.keySet());
    }

    /**
     * Returns a schedule that runs the comma-separated scenarios in sequence.
     *
     * @param times the number of faults per scenario
     * @throws IllegalArgumentException if a name is unknown; the message lists the valid ones
     */
    public static Schedule named(String names, int times) {
        List<Round> rounds = new ArrayList<>();
        for (String name : names.split("\\s*,\\s*", -1)) {
            Pattern pattern = PATTERNS.get(name);
            if (pattern == null) {
                throw new IllegalArgumentException(
                        "chaos.scenario: there is no '" + name + "'; choose from " + PATTERNS.keySet());
            }
            rounds.addAll(rounds(pattern, times));
        }
        return new Schedule(names + " " + times + " times", 0, rounds);
    }

    private static List<Round> rounds(Pattern pattern, int times) {
        List<Round> rounds = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        int at = INITIAL_DELAY_SECONDS;
        for (int i = 0; i < times; i++) {
            Fault fault = pattern.faults().get(i % pattern.faults().size());
            Step step = new Step(at, pattern.seconds(), fault);
            steps.add(step);
            at = step.endSeconds() + pattern.quietSeconds();
            if (steps.size() == STEPS_PER_ROUND || i == times - 1) {
                rounds.add(new Round(steps));
                steps.clear();
                at = INITIAL_DELAY_SECONDS;
            }
        }
        return rounds;
    }

    private static Map<String, Pattern> patterns() {
        Map<String, Pattern> all = new TreeMap<>();
        all.put("kill-leader", new Pattern(3, 9, List.of(new Fault.Kill(LEADER))));
        all.put("kill-mariadb", new Pattern(1, 9, List.of(new Fault.Kill(List.of(Target.MARIADB)))));
        all.put("isolate-leader", new Pattern(8, 5, List.of(isolateLeader(0))));
        all.put("flapping", new Pattern(15, 5, List.of(isolateLeader(1_000))));
        all.put(
                "one-way",
                new Pattern(
                        8,
                        5,
                        List.of(
                                new Fault.OneWay(LEADER, FOLLOWERS),
                                new Fault.OneWay(FOLLOWERS, LEADER),
                                new Fault.MuteLeader(),
                                new Fault.OneWay(LEADER, List.of(Target.BANK_A, Target.TRANSFER)),
                                new Fault.OneWay(List.of(Target.BANK_B), FOLLOWERS))));
        all.put(
                "ring",
                new Pattern(
                        12,
                        4,
                        List.of(
                                new Fault.Ring(Target.LEADER, Target.FOLLOWER),
                                new Fault.Ring(Target.FOLLOWER, Target.OTHER_FOLLOWER))));
        all.put("pause-leader", new Pattern(5, 5, List.of(new Fault.Pause(LEADER))));
        all.put("pause-long", new Pattern(70, 10, List.of(new Fault.Pause(LEADER), new Fault.Pause(FOLLOWER))));
        all.put("clock", new Pattern(10, 4, clocks()));
        all.put("disk-full", new Pattern(12, 8, disk(DiskFault.FULL, 0)));
        all.put("disk-slow", new Pattern(12, 4, disk(DiskFault.SLOW, 500)));
        all.put("disk-fail", new Pattern(3, 15, disk(DiskFault.FAIL, 0)));
        all.put("disk-frozen", new Pattern(15, 15, disk(DiskFault.FROZEN, 0)));
        all.put(
                "power-cut-all",
                new Pattern(2, 24, List.of(new Fault.Disk(Target.COORDINATORS, DiskFault.POWER_CUT, 0))));
        all.put(
                "power-cut-databases",
                new Pattern(2, 15, List.of(new Fault.Disk(List.of(Target.DB_A, Target.DB_B), DiskFault.POWER_CUT, 0))));
        all.put(
                "replace-node",
                new Pattern(
                        0,
                        20,
                        List.of(
                                new Fault.Replace(Target.FOLLOWER),
                                new Fault.Replace(Target.LEADER),
                                new Fault.Replace(Target.OTHER_FOLLOWER))));
        all.put("restart-storm", new Pattern(60, 5, List.of(new Fault.Restarts(allTargets(), 5_000))));
        all.put("delay-loss", new Pattern(12, 3, List.of(new Fault.Delay(Target.COORDINATORS, 50, 150, 10))));
        all.put("resets", new Pattern(10, 3, List.of(new Fault.Reset(LEADER, 500), new Fault.Reset(FOLLOWER, 500))));
        return all;
    }

    private static Fault isolateLeader(int flapMillis) {
        return new Fault.Partition(LEADER, FOLLOWERS, Cut.DROP, flapMillis);
    }

    private static List<Fault> clocks() {
        return List.of(
                new Fault.Clock(LEADER, 7_200, 1_000),
                new Fault.Clock(LEADER, -3_600, 1_000),
                new Fault.Clock(FOLLOWER, 7_200, 1_000),
                new Fault.Clock(Target.COORDINATORS, 0, 1_500),
                new Fault.Clock(List.of(Target.BANK_A), -3_600, 1_000),
                new Fault.Clock(List.of(Target.BANK_B), 7_200, 1_000),
                new Fault.Clock(FOLLOWER, -3_600, 1_000),
                new Fault.Clock(List.of(Target.TRANSFER), 400, 1_000));
    }

    /** Returns the disk fault on the leader, then on one follower, then on all nodes. */
    private static List<Fault> disk(DiskFault fault, int millis) {
        return List.of(
                new Fault.Disk(LEADER, fault, millis),
                new Fault.Disk(FOLLOWER, fault, millis),
                new Fault.Disk(Target.COORDINATORS, fault, millis));
    }

    private static List<Target> allTargets() {
        List<Target> all = new ArrayList<>(Target.COORDINATORS);
        all.addAll(Target.PARTICIPANTS);
        return all;
    }
}
