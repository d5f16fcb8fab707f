package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.FakeLog;
import dev.concordat.coordinator.log.InitialStates;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A coordinator with an in-memory log, a fixed clock and scripted votes. */
final class RuntimeFixture {

    static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    static final Duration SHORT = Duration.ofMillis(150);

    private Instant now = NOW;
    private int created;
    final InstantSource clock = () -> now;
    final AppliedFeed feed = new AppliedFeed();
    final FakeLog log = new FakeLog(clock, feed);
    final GroupCommit proposer = new GroupCommit(log, Runnable::run, () -> false);
    final LogAccess access = new LogAccess(log, proposer, SHORT);
    final CompletionWatch completions = new CompletionWatch(log::applied, () -> false);
    final ScriptedVoting voting = new ScriptedVoting();
    final Coordinator coordinator = new Coordinator(
            access,
            proposer,
            voting,
            completions,
            clock,
            new TransactionAdmission(100, new NodeVitals(), new AdmissionLimiter()));

    RuntimeFixture() {
        this(InitialStates.atFloor());
    }

    RuntimeFixture(CoordinatorState initial) {
        log.install(initial);
        feed.subscribe(completions);
    }

    void advance(Duration time) {
        now = now.plus(time);
    }

    /** Returns an identifier with the current time. */
    TransactionId id() {
        return idCreatedAt(now);
    }

    TransactionId idCreatedAt(Instant time) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        random[0] = (byte) created++;
        return TransactionId.of(time.toEpochMilli(), random);
    }

    static BranchSpec branch(String id, @Nullable Vote vote) {
        return new BranchSpec(new BranchId(id), new ParticipantName("bank-" + id), null, vote);
    }

    Reply commit(TransactionId id, BranchSpec... branches) {
        return coordinator
                .beginCommit(
                        new CommitSpec(id, List.of(branches), Duration.ofSeconds(5), Duration.ZERO),
                        Requester.UNIDENTIFIED)
                .await();
    }

    static Decided decided(Reply reply) {
        if (reply instanceof Reply.Accepted accepted && accepted.transaction() instanceof Decided decided) {
            return decided;
        }
        throw new AssertionError("a decision was expected, not " + reply);
    }

    static Rejection rejection(Reply reply) {
        if (reply instanceof Reply.Rejected rejected) {
            return rejected.rejection();
        }
        throw new AssertionError("a rejection was expected, not " + reply);
    }

    /** Returns a scripted result for each round and records the requests. */
    static final class ScriptedVoting implements VotingRound {

        record VoteRequest(TransactionId id, List<BranchId> branches, Duration within) {}

        final List<VoteRequest> requests = new ArrayList<>();
        Runnable during = () -> {};

        @Nullable
        RoundResult next;

        @Override
        public RoundResult requestVotes(
                TransactionId id, List<Branch> branches, Duration timeout, @Nullable TraceParent trace) {
            requests.add(new VoteRequest(id, branches.stream().map(Branch::id).toList(), timeout));
            Runnable once = during;
            during = () -> {};
            once.run();
            if (next != null) {
                return next;
            }
            SortedMap<BranchId, Vote> votes = new TreeMap<>();
            branches.forEach(branch -> votes.put(branch.id(), Vote.PREPARED));
            return new RoundResult.Unanimous(votes);
        }
    }
}
