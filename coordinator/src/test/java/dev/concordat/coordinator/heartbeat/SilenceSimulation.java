package dev.concordat.coordinator.heartbeat;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.PropertyViolation;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatReport.ReportedTransaction;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production {@link SilenceRule} and state machine on one or three nodes, for 40 simulated seconds. Initiators finish,
 * die or pause briefly, reports are lost and late, and nodes are paused, restarted and cut off. Raft is modelled as one state.
 */
final class SilenceSimulation {

    private static final long START = 1_750_000_000_000L;
    private static final int TICK = 100;
    private static final int DURATION = 40_000;
    private static final int INTERVAL = (int) HeartbeatReport.INTERVAL.toMillis();
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_DELAY = 200;

    /** Leaves a holder a second of the 8 s to receive the abort and roll back. */
    private static final int DETECTION_BOUND = 7_000;

    /** A broken part of the rule or of its callers, and the property that it violates. */
    enum Mutant {
        COUNTS_THE_LEADERS_OWN_PAUSE("R20"),
        FOLLOWER_DROPS_HEARTBEATS("R20"),
        IGNORES_FAILED_NODES("R20"),
        REPORT_IS_CUT_OFF("R20"),
        TRUSTS_EVERY_PRINCIPAL("S25"),
        HOLDER_COUNTS_AS_INITIATOR("L13");

        final String violates;

        Mutant(String violates) {
            this.violates = violates;
        }
    }

    /** What some run must reach. */
    enum Goal {
        ABORTED_BEFORE_THE_FIRST_HEARTBEAT,
        ABORTED_WITHOUT_A_HOLDER,
        ABORTED_BY_A_LATER_LEADER,
        SURVIVED_A_LONG_OUTAGE_OF_ITS_ONLY_NODE
    }

    private enum Fault {
        PAUSE,
        RESTART,
        PARTITION
    }

    /** The fate of an initiator. One without heartbeats is reported by a holder of another principal all the same. */
    private enum Fate {
        FINISHES,
        PAUSES_BRIEFLY,
        DIES,
        SENDS_NO_HEARTBEATS
    }

    private static final class Node {
        private final String name;
        private SilenceRule rule = new SilenceRule();
        private @Nullable Fault fault;
        private int faultStart;
        private int faultEnd;

        Node(String name) {
            this.name = name;
        }
    }

    /** {@code change} is when the initiator finishes, pauses or dies. One without a holder has locks, and so is in the log. */
    private record Transaction(
            TransactionId id, int begin, int change, Fate fate, List<Node> nodes, boolean hasHolder, boolean hasLocks) {

        boolean isRunning(int now) {
            return now >= begin && (fate != Fate.FINISHES || now < change);
        }

        boolean sendsHeartbeat(int now) {
            return switch (fate) {
                case FINISHES, DIES -> now < change;
                case PAUSES_BRIEFLY -> now < change || now >= change + 1_000;
                case SENDS_NO_HEARTBEATS -> false;
            };
        }
    }

    private record Message(int arrival, Node node, String principal, HeartbeatReport report) {}

    private final Random random;
    private final @Nullable Mutant mutant;
    private final List<Node> nodes;
    private final List<String> names;
    private final List<Transaction> transactions;
    private final List<Message> inFlight = new ArrayList<>();
    private final Set<Goal> goals = EnumSet.noneOf(Goal.class);
    private final boolean hasFaults;
    private CoordinatorState state = CoordinatorState.empty();
    private Node leader;
    private long term = 1;
    private int now;

    SilenceSimulation(long seed, @Nullable Mutant mutant) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.mutant = mutant;
        this.names = random.nextInt(3) == 0 ? List.of("n1") : List.of("n1", "n2", "n3");
        this.nodes = names.stream().map(Node::new).toList();
        this.leader = nodes.getFirst();
        this.hasFaults = random.nextInt(3) > 0;
        this.transactions = IntStream.range(0, 6).mapToObj(this::generate).toList();
    }

    private Transaction generate(int number) {
        int begin = TICK * (10 + random.nextInt(100));
        Fate fate = Fate.values()[random.nextInt(Fate.values().length)];
        boolean hasLocks = fate == Fate.SENDS_NO_HEARTBEATS || (fate != Fate.FINISHES && random.nextBoolean());
        return new Transaction(
                TransactionId.of(START + number, new byte[TransactionId.RANDOM_BYTES]),
                begin,
                begin + TICK * (1 + random.nextInt(random.nextBoolean() ? 10 : 150)),
                fate,
                random.nextBoolean() ? nodes : List.of(pick()),
                !hasLocks || fate == Fate.SENDS_NO_HEARTBEATS || random.nextBoolean(),
                hasLocks);
    }

    private Node pick() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    Set<Goal> run() {
        names.forEach(name -> apply(
                new Command.AnnounceNode(new ClusterNode(name, "http://" + name, FeatureLevels.supported(), "1"))));
        apply(new Command.RaiseLevel(FeatureLevels.supported(), names));
        for (now = 0; now <= DURATION; now += TICK) {
            injectFaults();
            transactions.forEach(this::step);
            deliver();
            nodes.forEach(this::check);
        }
        return goals;
    }

    /** One node fails at a time, and the cluster then has a few quiet seconds. */
    private void injectFaults() {
        for (Node node : nodes) {
            if (node.fault != null && now >= node.faultEnd) {
                node.rule = node.fault == Fault.RESTART ? new SilenceRule() : node.rule;
                node.fault = null;
            }
        }
        if (hasFaults && nodes.stream().allMatch(node -> now > node.faultEnd + 3_000) && random.nextInt(30) == 0) {
            Node node = pick();
            node.fault = Fault.values()[random.nextInt(nodes.size() == 1 ? 2 : 3)];
            node.faultStart = now;
            node.faultEnd = now + TICK * (1 + random.nextInt(120));
        }
        if (leader.fault != null && now >= leader.faultStart + 700 && nodes.size() > 1) {
            leader = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());
            term++;
        }
    }

    private void step(Transaction transaction) {
        if (now == transaction.begin() && transaction.hasLocks()) {
            apply(new Command.Begin(transaction.id(), null, Duration.ofMinutes(5), "orders", false, null));
        }
        if (!transaction.isRunning(now) || state.table().find(transaction.id()) instanceof Decided) {
            return;
        }
        if (transaction.fate() == Fate.DIES && !hasFaults && now > transaction.change() + DETECTION_BOUND) {
            throw new PropertyViolation("L13: a dead initiator's transaction is undecided at " + now + " ms");
        }
        if (transaction.fate() == Fate.PAUSES_BRIEFLY
                && transaction.nodes().stream().allMatch(node -> node.fault != null && now > node.faultStart + 8_000)) {
            goals.add(Goal.SURVIVED_A_LONG_OUTAGE_OF_ITS_ONLY_NODE);
        }
        if (now % INTERVAL == 0 && now - transaction.begin() >= HeartbeatReport.MIN_AGE.toMillis()) {
            report(transaction);
        }
    }

    private void report(Transaction transaction) {
        int known = mutant == Mutant.IGNORES_FAILED_NODES
                ? nodes.size()
                : transaction.nodes().size();
        List<ReportedTransaction> entry =
                List.of(ReportedTransaction.of(transaction.id().value(), new HeartbeatTerms(TIMEOUT, known), null));
        HeartbeatReport heartbeat = new HeartbeatReport(entry, List.of());
        HeartbeatReport held = new HeartbeatReport(List.of(), entry);
        if (transaction.sendsHeartbeat(now)
                && (mutant != Mutant.REPORT_IS_CUT_OFF || transactions.indexOf(transaction) < 5)) {
            // A third of the heartbeats may be lost.
            if (!hasFaults || now / INTERVAL % 3 != 0) {
                transaction.nodes().forEach(node -> send(node, "orders", heartbeat));
            }
        }
        if (transaction.hasHolder()) {
            send(
                    pick(),
                    mutant == Mutant.TRUSTS_EVERY_PRINCIPAL ? "orders" : "stock",
                    mutant == Mutant.HOLDER_COUNTS_AS_INITIATOR ? heartbeat : held);
        }
        if (transaction.hasLocks() && transaction.fate() != Fate.SENDS_NO_HEARTBEATS) {
            // The node that has received the lock request reports it.
            send(transaction.nodes().getFirst(), "orders", held);
        }
    }

    private void send(Node node, String principal, HeartbeatReport report) {
        inFlight.add(new Message(now + random.nextInt(MAX_DELAY), node, principal, report));
    }

    /** A paused node serves its requests when it continues. */
    private void deliver() {
        if (now % INTERVAL == 0 && leader.fault == null) {
            nodes.stream().filter(node -> node.fault == null).forEach(node -> leader.rule.onRelay(node.name, nanos()));
        }
        inFlight.removeIf(message -> {
            Node node = message.node();
            if (now < message.arrival() || node.fault == Fault.PAUSE) {
                return false;
            }
            boolean dropped = mutant == Mutant.FOLLOWER_DROPS_HEARTBEATS
                    && !node.equals(leader)
                    && !message.report().running().isEmpty();
            // The timers of a node that continues may run before its requests.
            boolean overdue = now - message.arrival() > 2 * TICK && random.nextBoolean();
            if (node.fault == null && leader.fault == null && !dropped && !overdue) {
                leader.rule.onRelay(node.name, nanos());
                leader.rule.onReport(message.report(), message.principal(), nanos());
            }
            return true;
        });
    }

    private long nanos() {
        return Duration.ofMillis(now).toNanos();
    }

    private void check(Node node) {
        if (node.fault == Fault.PAUSE && mutant == Mutant.COUNTS_THE_LEADERS_OWN_PAUSE) {
            // The checks of a paused node go on, like those of a rule that reads the clock without noticing the gap.
            node.rule.onRelay(node.name, nanos());
        } else if (node.fault == Fault.PAUSE || node.fault == Fault.RESTART) {
            return;
        }
        if (node.equals(leader)) {
            node.rule.check(term, names, state, nanos()).forEach(this::abort);
        } else {
            node.rule.onNotLeader();
        }
    }

    private void abort(Command.OfTransaction abort) {
        apply(abort);
        Transaction transaction = transactions.stream()
                .filter(each -> each.id().equals(abort.id()))
                .findFirst()
                .orElseThrow();
        if (!(state.table().find(abort.id()) instanceof Decided)) {
            throw new PropertyViolation("L13: the state machine rejected " + abort);
        }
        if (transaction.fate() == Fate.SENDS_NO_HEARTBEATS) {
            throw new PropertyViolation("S25: a holder aborted the transaction of another principal");
        }
        if (transaction.fate() != Fate.DIES || now < transaction.change()) {
            throw new PropertyViolation("R20: aborted a healthy transaction at " + now + " ms: " + transaction.fate());
        }
        if (transaction.change() - transaction.begin() < HeartbeatReport.MIN_AGE.toMillis()) {
            goals.add(Goal.ABORTED_BEFORE_THE_FIRST_HEARTBEAT);
        }
        if (!transaction.hasHolder()) {
            goals.add(Goal.ABORTED_WITHOUT_A_HOLDER);
        }
        if (term > 1) {
            goals.add(Goal.ABORTED_BY_A_LATER_LEADER);
        }
    }

    private void apply(Command command) {
        state = Protocol.apply(state, command, new LogTime(START + now)).state();
    }
}
