package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.PropertyViolation;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.DatabaseSnapshot;
import dev.concordat.protocol.GateView;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates readers and writers of two databases and two clusters, with elections, database restarts, and lost, late and duplicated
 * messages. It checks S28 at every read.
 */
final class CutRun {

    static final List<String> CLUSTERS = List.of("west", "east");

    /** Starts the name of a participant that shares the database of {@code a} or {@code b} without the leaders knowing. */
    static final String UNREGISTERED = "unregistered-";

    private static final int DURATION_MILLIS = 2_000;

    final SplittableRandom random;
    private final @Nullable CutMutant mutant;
    private final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
    private final List<ExportingDatabase> databases =
            CutFixtures.BOTH.stream().map(ExportingDatabase::new).toList();
    private final List<CutLeader> leaders = new ArrayList<>();
    private long now;
    private int sequence;
    private int reads;

    CutRun(long seed, @Nullable CutMutant mutant) {
        this.random = new SplittableRandom(seed);
        this.mutant = mutant;
    }

    /** Returns the number of reads that succeeded. */
    int run() {
        List<Command> leases = CutFixtures.BOTH.stream()
                .map(name -> CutFixtures.register(name, name, name))
                .toList();
        CLUSTERS.forEach(cluster -> leaders.add(new CutLeader(this, cluster, 1, leases, new LinkedHashSet<>())));
        repeat(
                30,
                () -> leaders.get(random.nextInt(2))
                        .propose(CutFixtures.commit(
                                sequence++, CutFixtures.branch("1", "a"), CutFixtures.branch("2", "b"))));
        repeat(
                6,
                () -> leaders.get(random.nextInt(2))
                        .propose(CutFixtures.commit(
                                sequence++,
                                CutFixtures.branch("1", oneIn(2) ? "a" : UNREGISTERED + "a"),
                                CutFixtures.branch("2", UNREGISTERED + "b"))));
        repeat(10, this::beginRead);
        repeat(2, () -> databases.get(random.nextInt(2)).restart());
        repeat(3, () -> {
            int cluster = random.nextInt(2);
            leaders.set(cluster, leaders.get(cluster).depose());
        });
        while (now < DURATION_MILLIS) {
            Map.Entry<Long, List<Runnable>> due = events.pollFirstEntry();
            now = due.getKey();
            due.getValue().forEach(Runnable::run);
        }
        return reads;
    }

    private void beginRead() {
        Set<TransactionId> earlier = new HashSet<>();
        leaders.forEach(leader -> earlier.addAll(leader.decided));
        if (has(CutMutant.GATES_ONE_CLUSTER)) {
            take(cut -> read(cut, earlier));
            return;
        }
        String id = newId();
        leaders.getLast().call(new CutCall.CloseGate(id, CutFixtures.BOTH), closed -> {
            GateView gate = closed.gate();
            if (gate != null) {
                take(cut -> openGate(id, gate, () -> read(cut, earlier)), gate);
            }
        });
    }

    private void take(Consumer<CutView> then, GateView... gates) {
        leaders.getFirst()
                .call(
                        CutFixtures.take(CutFixtures.BOTH, gates),
                        response -> Optional.ofNullable(response.cut()).ifPresent(then));
    }

    private void openGate(String id, GateView gate, Runnable ifValid) {
        leaders.getLast().call(new CutCall.OpenGate(id, gate.token()), response -> {
            if (response.failure() == null) {
                ifValid.run();
            }
        });
    }

    /** Reads each database twice, at random times. */
    private void read(CutView cut, Set<TransactionId> earlier) {
        List<Set<TransactionId>> seen = new ArrayList<>();
        for (DatabaseSnapshot snapshot : cut.snapshots()) {
            ExportingDatabase database = database(snapshot.participant());
            Runnable call = () -> database.read(snapshot, !has(CutMutant.IGNORES_THE_HASH))
                    .ifPresent(content -> check(content, seen, earlier));
            later(call);
            after(
                    random.nextInt(400),
                    has(CutMutant.REREADS_CURRENT_DATA)
                            ? () -> check(Set.copyOf(database.visible), seen, earlier)
                            : call);
        }
    }

    private void check(Set<TransactionId> content, List<Set<TransactionId>> seen, Set<TransactionId> earlier) {
        seen.add(content);
        require(content.equals(seen.getFirst()), "two calls saw different transactions");
        require(content.containsAll(earlier), "an earlier commit is missing");
        leaders.forEach(leader -> require(
                leader.decided.stream().dropWhile(content::contains).noneMatch(content::contains),
                "the commits are no prefix of the log"));
        reads += seen.size() == 2 * databases.size() ? 1 : 0;
    }

    private static void require(boolean condition, String violation) {
        if (!condition) {
            throw new PropertyViolation("S28: " + violation);
        }
    }

    private void repeat(int times, Runnable action) {
        random.ints(times, 0, DURATION_MILLIS).forEach(at -> after(at, action));
    }

    void transmit(Runnable receive) {
        if (!oneIn(100)) {
            later(receive);
        }
        if (oneIn(100)) {
            later(receive);
        }
    }

    void later(Runnable action) {
        after(random.nextInt(oneIn(6) ? 40 : 4), action);
    }

    void after(long millis, Runnable action) {
        events.computeIfAbsent(now + millis, at -> new ArrayList<>()).add(action);
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    boolean has(CutMutant other) {
        return mutant == other;
    }

    ExportingDatabase database(String name) {
        return databases.get(CutFixtures.BOTH.indexOf(name.replace(UNREGISTERED, "")));
    }

    /** What an exporter finds by listing the prepared branches of other participants and querying their outcomes. */
    boolean hasUndeliveredCommit(ExportingDatabase database) {
        return database.ofOtherParticipants.stream()
                .filter(transaction -> !database.visible.contains(transaction))
                .anyMatch(transaction -> leaders.stream().anyMatch(leader -> leader.decided.contains(transaction)));
    }

    String newId() {
        return new UUID(0, sequence++).toString();
    }

    long now() {
        return now;
    }
}
