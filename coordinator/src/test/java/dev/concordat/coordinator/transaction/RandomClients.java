package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.Origin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Random initiators and operators. They send any command at any time, repeatedly, but list only votes that were really
 * cast.
 */
final class RandomClients {

    private static final List<BranchId> NAMES = List.of(new BranchId("1"), new BranchId("2"), new BranchId("2.1"));
    private static final List<Duration> LIFETIMES =
            List.of(Duration.ofSeconds(20), Duration.ofSeconds(90), Duration.ofMinutes(5));

    private final SplittableRandom random;
    private final ModelParticipants participants;
    private final Map<TransactionId, Map<BranchId, BranchSpec>> existing = new TreeMap<>();
    private final List<TransactionId> ids = new ArrayList<>();

    RandomClients(SplittableRandom random, ModelParticipants participants) {
        this.random = random;
        this.participants = participants;
    }

    Command next(long wall) {
        int dice = random.nextInt(100);
        if (ids.isEmpty() || (ids.size() < 8 && dice < 8)) {
            ids.add(TransactionFixtures.id(creationTime(wall), ids.size()));
        }
        TransactionId id = ids.get(random.nextInt(ids.size()));
        return random.nextInt(10) == 0 ? unusual(id) : withRandomOwner(id, usual(id));
    }

    /**
     * Assigns the command's sender: usually the transaction's own principal, sometimes the coordinator, rarely another
     * principal.
     */
    private Command withRandomOwner(TransactionId id, Command command) {
        int dice = random.nextInt(20);
        String own = ids.indexOf(id) % 2 == 0 ? "alice" : "bob";
        return switch (dice) {
            case 0, 1, 2, 3 -> command;
            case 4 -> TransactionFixtures.by("mallory", command);
            case 5 -> TransactionFixtures.by(Header.ANONYMOUS, command);
            default -> TransactionFixtures.by(own, command);
        };
    }

    /** Client clocks differ slightly, and some are far off. */
    private long creationTime(long wall) {
        return switch (random.nextInt(12)) {
            case 0 -> wall + 6 * 60_000;
            case 1 -> wall - 10 * 60_000;
            case 2 -> wall + 4 * 60_000;
            default -> wall + random.nextLong(-5_000, 5_000);
        };
    }

    private Command usual(TransactionId id) {
        int dice = random.nextInt(100);
        if (dice < 15) {
            return new Command.Begin(id, null, Duration.ofSeconds(random.nextInt(1, 40)), null);
        }
        if (dice < 50) {
            return new Command.Enlist(id, named(id, random.nextInt(3) > 0), null);
        }
        if (dice < 85) {
            return new Command.DecideCommit(
                    id, list(id).stream().filter(RandomClients::mayCommit).toList());
        }
        return new Command.DecideAbort(id, AbortReason.REQUESTED, null, list(id))
                .withOrigin(new Origin("shop", "order"));
    }

    private static boolean mayCommit(BranchSpec branch) {
        return branch.vote() != Vote.REFUSED;
    }

    private Command unusual(TransactionId id) {
        // Always the same participant, so that reports about it interact with its own commands.
        ParticipantName participant = new ParticipantName("p0");
        return switch (random.nextInt(11)) {
            case 0 -> new Command.AbortIfExpired(id);
            case 1 -> new Command.Retry(id, null);
            case 2 -> new Command.Resolve(id, name(), found());
            case 3 -> new Command.Register(participant, "i", "http://localhost", Duration.ofSeconds(15));
            case 4 -> new Command.Deregister(participant, "i");
            case 5 -> policy();
            case 6 -> new Command.Acknowledge(id, new BranchId("stranger"));
            case 7 -> ofNodes();
            case 8 -> new Command.ReportReach(participant, random.nextBoolean() ? "connection refused" : null);
            case 9 -> new Command.RecordAction("alice", "snapshot", null, "to be sure");
            default -> new Command.AdvanceTime();
        };
    }

    private Command ofNodes() {
        String node = "n" + random.nextInt(1, 3);
        return switch (random.nextInt(4)) {
            case 0 -> new Command.ForgetNode(node);
            case 1 -> new Command.RaiseLevel(random.nextInt(1, 4), List.of("n1", "n2"));
            default -> new Command.AnnounceNode(new ClusterNode(node, "http://" + node, random.nextInt(1, 4), "1"));
        };
    }

    private Resolution found() {
        return new Resolution(
                random.nextBoolean() ? Resolution.VerifiedOutcome.COMMITTED : Resolution.VerifiedOutcome.ABORTED,
                "gone",
                "alice");
    }

    private Command policy() {
        Duration lifetime = LIFETIMES.get(random.nextInt(LIFETIMES.size()));
        return new Command.AdoptPolicy(new Policy(lifetime, lifetime.multipliedBy(random.nextInt(1, 4))));
    }

    private BranchId name() {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    /** Returns a branch as this client knows it: it may vote now, or the client may never have learnt its vote. */
    private BranchSpec named(TransactionId id, boolean voting) {
        BranchId name = name();
        Map<BranchId, BranchSpec> mine = existing.computeIfAbsent(id, ignored -> new TreeMap<>());
        BranchSpec spec = mine.getOrDefault(name, new BranchSpec(name, participantOf(name), null, null));
        if (voting) {
            spec = spec.withVote(participants.vote(id, name, random));
            mine.put(name, spec);
        }
        return random.nextInt(40) == 0 ? new BranchSpec(name, new ParticipantName("other"), null, null) : spec;
    }

    private static ParticipantName participantOf(BranchId name) {
        return new ParticipantName(name.value().startsWith("2") ? "p1" : "p0");
    }

    /** Returns a branch list: usually all known branches, sometimes with duplicates or omissions. */
    private List<BranchSpec> list(TransactionId id) {
        List<BranchSpec> list = new ArrayList<>();
        if (random.nextBoolean()) {
            list.add(named(id, random.nextInt(4) > 0));
        }
        for (BranchSpec spec : existing.getOrDefault(id, Map.of()).values()) {
            if (random.nextInt(12) > 0) {
                list.add(spec);
            }
        }
        return list;
    }
}
