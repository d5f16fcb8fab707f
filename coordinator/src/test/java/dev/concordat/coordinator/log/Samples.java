package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Document;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Policy;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Commands and states for tests, generated from a seeded random source. */
public final class Samples {

    /** The number of command kinds that {@link #command} generates. A test compares it with the sealed interface. */
    static final int KINDS = 27;

    private static final long NOW = System.currentTimeMillis();

    private Samples() {}

    /** Returns an identifier with the current time, which is the same for the same number within this JVM. */
    public static TransactionId id(int number) {
        return id(NOW, number);
    }

    static TransactionId id(long millis, int number) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        for (int i = 0; i < Integer.BYTES; i++) {
            random[random.length - 1 - i] = (byte) (number >>> (8 * i));
        }
        return TransactionId.of(millis, random);
    }

    static Command command(RandomGenerator random, long millis) {
        return command(random.nextInt(KINDS), random, millis);
    }

    static Command command(int kind, RandomGenerator random, long millis) {
        TransactionId id = id(millis, random.nextInt(20));
        return switch (kind) {
            case 0 ->
                new Command.Begin(
                        id,
                        text(random),
                        Duration.ofMillis(random.nextLong(1, 100_000)),
                        owner(random),
                        false,
                        owner(random));
            case 1 -> new Command.Enlist(id, branch(random), owner(random));
            case 2 ->
                new Command.DecideCommit(
                        id,
                        branches(random, false),
                        owner(random),
                        owner(random),
                        trace(random),
                        random.nextBoolean() ? null : random.nextInt(2));
            case 3 ->
                new Command.DecideAbort(
                        id,
                        pick(random, AbortReason.values()),
                        text(random),
                        branches(random, true),
                        owner(random),
                        owner(random),
                        trace(random));
            case 4 -> new Command.AbortIfExpired(id);
            case 5 -> new Command.InquireExpired(id, branchId(random));
            case 6 -> new Command.Acknowledge(id, branchId(random));
            case 7 -> new Command.ReportHazard(id, branchId(random), text(random));
            case 8 -> new Command.ReportFailure(id, branchId(random), "e" + text(random), time(random, millis));
            case 9 -> new Command.Retry(id, owner(random));
            case 10 -> new Command.Resolve(id, branchId(random), resolution(random));
            case 11 -> new Command.Register(participant(random), "i" + random.nextInt(3), "http://h:1", ttl(random));
            case 12 -> new Command.Deregister(participant(random), "i" + random.nextInt(3));
            case 13 -> new Command.AdoptPolicy(policy(random));
            case 14 -> new Command.AdvanceTime();
            case 15 -> new Command.AnnounceNode(node(random));
            case 16 -> new Command.ForgetNode(node(random).node());
            case 17 -> new Command.RaiseLevel(random.nextInt(FeatureLevels.supported() + 1), List.of("n1", "n2"));
            case 18 -> new Command.ReportReach(participant(random), text(random));
            case 19 -> new Command.RecordAction("alice", "snapshot", text(random), text(random));
            case 20 -> new Command.Locking(random.nextLong(), lockOperation(random, id));
            case 21 ->
                new Command.WriteDocument(
                        "key" + random.nextInt(3),
                        random.nextInt(3),
                        random.nextBoolean()
                                ? null
                                : new Document(random.nextInt(1, 3), time(random, millis), "content"));
            case 22 -> new Command.Suspend(id, random.nextInt(3), text(random), branches(random, false), owner(random));
            case 23 -> new Command.Resume(id, random.nextInt(3), "claim", ttl(random), owner(random));
            case 24 -> new Command.RewindTime(time(random, millis), ttl(random), ttl(random), "ann", text(random));
            case 25 ->
                new Command.ReportCall(
                        id,
                        branchId(random),
                        participant(random),
                        branches(random, false),
                        new TreeMap<>(Map.of(branchId(random), random.nextLong())),
                        text(random));
            case 26 ->
                new Command.CancelTurn(
                        id,
                        random.nextInt(3),
                        "claim",
                        pick(random, AbortReason.values()),
                        text(random),
                        branches(random, true),
                        owner(random));
            default -> throw new IllegalArgumentException("kinds are 0 to " + (KINDS - 1));
        };
    }

    /** Returns the state that results from many random commands, which can be generated again for replay. */
    static CoordinatorState state(RandomGenerator random, long millis, int commands) {
        CoordinatorState state = CoordinatorState.empty();
        for (int i = 0; i < commands; i++) {
            state = Protocol.apply(state, command(random, millis), time(random, millis + i))
                    .state();
        }
        return state;
    }

    private static LockOperation lockOperation(RandomGenerator random, TransactionId id) {
        LockName name = new LockName("lock " + random.nextInt(3));
        LockHolder.Timed holder = new LockHolder.Timed("h" + random.nextInt(2), random.nextBoolean() ? "" : "shop");
        return switch (random.nextInt(5)) {
            case 0 ->
                new LockOperation.AcquireForTransaction(
                        new Command.Begin(id, text(random), ttl(random), owner(random)),
                        List.of(name, new LockName("ü")),
                        ttl(random));
            case 1 -> new LockOperation.AcquireTimed(name, holder, ttl(random), ttl(random));
            case 2 -> new LockOperation.Renew(name, holder, random.nextLong(5), ttl(random));
            case 3 -> new LockOperation.Release(name, random.nextLong(5), holder.owner(), owner(random));
            default -> new LockOperation.StopWaiting();
        };
    }

    private static BranchSpec branch(RandomGenerator random) {
        @Nullable String callback = random.nextBoolean() ? null : "http://callback/" + random.nextInt(3);
        @Nullable Vote vote = random.nextBoolean() ? null : pick(random, Vote.values());
        @Nullable String instance = callback != null || random.nextBoolean() ? null : "i" + random.nextInt(3);
        return new BranchSpec(branchId(random), participant(random), callback, vote, instance, false);
    }

    private static List<BranchSpec> branches(RandomGenerator random, boolean refused) {
        List<BranchSpec> branches = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            BranchSpec branch = branch(random);
            branches.add(!refused && branch.vote() == Vote.REFUSED ? branch.withVote(Vote.PREPARED) : branch);
        }
        return branches;
    }

    private static ClusterNode node(RandomGenerator random) {
        String name = "n" + random.nextInt(1, 4);
        return new ClusterNode(name, "http://" + name + ":8700", FeatureLevels.supported(), "1." + random.nextInt(3));
    }

    private static BranchId branchId(RandomGenerator random) {
        return new BranchId(String.valueOf(random.nextInt(4)));
    }

    private static ParticipantName participant(RandomGenerator random) {
        return new ParticipantName("p" + random.nextInt(3));
    }

    private static Resolution resolution(RandomGenerator random) {
        return new Resolution(pick(random, Resolution.VerifiedOutcome.values()), "because " + text(random), "op");
    }

    private static Policy policy(RandomGenerator random) {
        Duration lifetime = ttl(random);
        return new Policy(lifetime, lifetime.plusNanos(random.nextLong(1_000_000_000)));
    }

    private static Duration ttl(RandomGenerator random) {
        return Duration.ofSeconds(random.nextLong(60, 10_000), random.nextLong(1_000_000_000));
    }

    private static LogTime time(RandomGenerator random, long millis) {
        return new LogTime(millis + random.nextLong(1_000));
    }

    private static @Nullable TraceParent trace(RandomGenerator random) {
        return random.nextBoolean() ? null : new TraceParent(random.nextInt(3), 1, random.nextLong(1, 9), (byte) 1);
    }

    private static @Nullable String owner(RandomGenerator random) {
        return random.nextBoolean() ? null : "owner-" + random.nextInt(2);
    }

    private static @Nullable String text(RandomGenerator random) {
        return switch (random.nextInt(3)) {
            case 0 -> null;
            case 1 -> "";
            default -> "ünïcode " + random.nextLong();
        };
    }

    private static <E> E pick(RandomGenerator random, E[] values) {
        return values[random.nextInt(values.length)];
    }
}
