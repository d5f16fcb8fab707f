package dev.concordat.verification.chaos.run;

import dev.concordat.verification.chaos.host.FaultControl;
import dev.concordat.verification.chaos.host.PacketDelayer;
import dev.concordat.verification.chaos.host.PacketRule;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.chaos.process.Node;
import dev.concordat.verification.chaos.process.TestBed;
import dev.concordat.verification.chaos.schedule.Fault;
import dev.concordat.verification.chaos.schedule.Step;
import dev.concordat.verification.chaos.schedule.Target;
import dev.concordat.verification.stack.host.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Injects a step's fault into the test bed and then removes it. Each call blocks for the duration of its step.
 * Thread-safe.
 */
final class FaultInjector {

    private static final int FREEZE_GUARD_SECONDS = 60;

    private final TestBed testBed;
    private final RoleResolver roleResolver;
    private final ProgressLog progressLog;
    private final NodeReplacer nodeReplacer;
    private final AtomicInteger sequence = new AtomicInteger();

    FaultInjector(TestBed testBed, RoleResolver roleResolver, ProgressLog progressLog) {
        this.testBed = testBed;
        this.roleResolver = roleResolver;
        this.progressLog = progressLog;
        this.nodeReplacer = new NodeReplacer(testBed, progressLog);
    }

    /** Injects the fault and returns when it has ended. */
    void inject(Step step) {
        RoleAssignment assignment = roleResolver.resolve();
        String name = step.fault().kind() + "-" + sequence.incrementAndGet();
        progressLog.log("begin %s %s %s for %d s".formatted(name, assignment, step.fault(), step.seconds()));
        long millis = step.seconds() * 1_000L;
        switch (step.fault()) {
            case Fault.Kill kill -> kill(assignment.nodes(testBed, kill.targets()), millis);
            case Fault.Pause sleep -> pause(assignment.nodes(testBed, sleep.targets()), millis);
            case Fault.Restarts storm ->
                restartRepeatedly(assignment.nodes(testBed, storm.targets()), storm.everyMillis(), millis);
            case Fault.Partition partition -> partition(name, assignment, partition, millis);
            case Fault.OneWay oneWay -> filter(name, dropRules(assignment, oneWay.from(), oneWay.to()), millis);
            case Fault.Ring ring ->
                filter(name, twoWayDropRules(assignment, List.of(ring.one()), List.of(ring.other())), millis);
            case Fault.MuteLeader mute ->
                filter(
                        name,
                        dropRules(assignment, List.of(Target.LEADER), List.of(Target.FOLLOWER, Target.OTHER_FOLLOWER)),
                        millis);
            case Fault.Reset reset ->
                resetRepeatedly(assignment.hosts(testBed, reset.targets()), reset.everyMillis(), millis);
            case Fault.Loss loss ->
                filter(name, lossRules(assignment.hosts(testBed, loss.targets()), loss.percent()), millis);
            case Fault.Delay delay -> delay(name, assignment, delay, millis);
            case Fault.Clock clock -> skewClock(assignment.names(clock.targets()), clock, millis);
            case Fault.Disk disk -> injectDiskFault(assignment, disk, millis);
            case Fault.Replace replace -> nodeReplacer.replace(assignment.name(replace.target()));
        }
        progressLog.log("end " + name);
    }

    private static void kill(List<Node> nodes, long millis) {
        nodes.forEach(Node::holdDown);
        try {
            nodes.forEach(Node::kill);
            Sleep.millis(millis);
        } finally {
            nodes.forEach(Node::release);
        }
    }

    private static void pause(List<Node> nodes, long millis) {
        try {
            nodes.forEach(Node::pause);
            Sleep.millis(millis);
        } finally {
            nodes.forEach(Node::resume);
        }
    }

    private static void restartRepeatedly(List<Node> nodes, int everyMillis, long millis) {
        long deadline = System.nanoTime() + millis * 1_000_000;
        for (int i = 0; System.nanoTime() < deadline; i++) {
            nodes.get(i % nodes.size()).kill();
            Sleep.millis(everyMillis);
        }
    }

    private void partition(String name, RoleAssignment assignment, Fault.Partition partition, long millis) {
        List<PacketRule> rules = partition.cut() == Fault.Cut.DROP
                ? twoWayDropRules(assignment, partition.side(), partition.others())
                : rejectRules(assignment, partition.side(), partition.others());
        if (partition.flapMillis() == 0) {
            filter(name, rules, millis);
            return;
        }
        long deadline = System.nanoTime() + millis * 1_000_000;
        while (System.nanoTime() < deadline) {
            filter(name, rules, partition.flapMillis());
            Sleep.millis(partition.flapMillis());
        }
    }

    private void filter(String name, List<PacketRule> rules, long millis) {
        try {
            testBed.firewall().put(name, rules);
            Sleep.millis(millis);
        } finally {
            testBed.firewall().remove(name);
        }
    }

    private void resetRepeatedly(List<Host> hosts, int everyMillis, long millis) {
        long deadline = System.nanoTime() + millis * 1_000_000;
        while (System.nanoTime() < deadline) {
            for (Host host : hosts) {
                testBed.hosts().stream()
                        .filter(peer -> !peer.equals(host))
                        .forEach(peer -> testBed.network().resetConnections(host, peer));
            }
            Sleep.millis(everyMillis);
        }
    }

    private void delay(String name, RoleAssignment assignment, Fault.Delay delay, long millis) {
        List<PacketDelayer> programs = new ArrayList<>();
        List<PacketRule> rules = new ArrayList<>();
        try {
            for (Host host : assignment.hosts(testBed, delay.targets())) {
                int queue = sequence.incrementAndGet();
                PacketDelayer program = new PacketDelayer(
                        testBed.tools(), host, queue, delay.millis(), delay.jitterMillis(), delay.lossPercent(), queue);
                testBed.reaper().register(program.process());
                programs.add(program);
                rules.add(new PacketRule.Queue(host, queue));
            }
            filter(name, rules, millis);
        } finally {
            programs.forEach(PacketDelayer::close);
        }
    }

    private void skewClock(List<String> names, Fault.Clock clock, long millis) {
        try {
            names.forEach(name -> testBed.control(name).setClock(clock.offsetSeconds(), clock.rateThousandths()));
            Sleep.millis(millis);
        } finally {
            names.forEach(name -> testBed.control(name).setClock(0, 1_000));
        }
    }

    private void injectDiskFault(RoleAssignment assignment, Fault.Disk disk, long millis) {
        List<String> names = assignment.names(disk.targets());
        try {
            switch (disk.trouble()) {
                case FULL -> names.forEach(name -> testBed.disk(name).fill());
                case SLOW -> names.forEach(name -> testBed.control(name).slowFlush(disk.millis()));
                case FAIL -> names.forEach(name -> testBed.control(name).failFlush(FaultControl.EIO));
                case FROZEN -> names.forEach(name -> testBed.disk(name).freeze(FREEZE_GUARD_SECONDS));
                case POWER_CUT -> {
                    powerCut(assignment.nodes(testBed, disk.targets()), millis);
                    return;
                }
            }
            Sleep.millis(millis);
        } finally {
            switch (disk.trouble()) {
                case FULL -> names.forEach(name -> testBed.disk(name).removeFiller());
                case SLOW -> names.forEach(name -> testBed.control(name).slowFlush(0));
                case FAIL -> names.forEach(name -> testBed.control(name).failFlush(0));
                case FROZEN -> names.forEach(name -> testBed.disk(name).thaw());
                case POWER_CUT -> {}
            }
        }
    }

    private void powerCut(List<Node> nodes, long millis) {
        nodes.forEach(Node::holdDown);
        try {
            nodes.forEach(node -> testBed.disk(node.name()).thaw());
            nodes.forEach(node -> testBed.disk(node.name()).cutPower());
            nodes.forEach(Node::kill);
            Sleep.millis(millis);
            nodes.forEach(node -> testBed.disk(node.name()).remount());
        } finally {
            nodes.forEach(Node::release);
        }
    }

    private List<PacketRule> lossRules(List<Host> hosts, int percent) {
        List<PacketRule> rules = new ArrayList<>();
        for (Host to : hosts) {
            for (Host from : testBed.hosts()) {
                if (!from.equals(to)) {
                    rules.add(new PacketRule.Drop(from, to, percent));
                }
            }
        }
        return rules;
    }

    private List<PacketRule> twoWayDropRules(RoleAssignment assignment, List<Target> side, List<Target> others) {
        List<PacketRule> rules = new ArrayList<>(dropRules(assignment, side, others));
        rules.addAll(dropRules(assignment, others, side));
        return rules;
    }

    private List<PacketRule> dropRules(RoleAssignment assignment, List<Target> from, List<Target> to) {
        return assignment.pairs(testBed, from, to).stream()
                .map(pair -> (PacketRule) new PacketRule.Drop(pair.from(), pair.to(), 100))
                .toList();
    }

    /** Rejects packets in both directions, except that packets to this machine are dropped instead. */
    private List<PacketRule> rejectRules(RoleAssignment assignment, List<Target> side, List<Target> others) {
        List<PacketRule> rules = new ArrayList<>();
        List<RoleAssignment.Pair> pairs = new ArrayList<>(assignment.pairs(testBed, side, others));
        pairs.addAll(assignment.pairs(testBed, others, side));
        for (RoleAssignment.Pair pair : pairs) {
            rules.add(
                    pair.to().isHostMachine()
                            ? new PacketRule.Drop(pair.from(), pair.to(), 100)
                            : new PacketRule.Reject(pair.from(), pair.to()));
        }
        return rules;
    }
}
