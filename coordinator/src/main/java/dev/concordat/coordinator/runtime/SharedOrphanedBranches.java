package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.TypedRelay;
import dev.concordat.coordinator.runtime.OrphanedBranches.UnlistedBranch;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Collects the {@link OrphanedBranches} of all nodes at the leader, without a log entry, so that any node can list them. Each
 * node sends its branches again to a new leader. A branch is lost only if every node that knows it restarts. Thread-safe.
 */
public final class SharedOrphanedBranches {

    private static final int BATCH_SIZE = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final OrphanedBranches local;
    private final ReplicatedLog log;
    private final TypedRelay<Request, UnlistedList> leader;
    private long term;
    private long sent;

    /** The known branches that the commit of one transaction omitted. */
    public record UnlistedList(List<UnlistedBranch> items) {}

    /** Adds branches at the leader, or queries those of a transaction. */
    record Request(List<UnlistedBranch> added, @Nullable String transaction) {}

    public SharedOrphanedBranches(
            OrphanedBranches local, ReplicatedLog log, LeaderRelay relay, BooleanSupplier isLeader) {
        this.local = local;
        this.log = log;
        this.leader = new TypedRelay<>(
                relay,
                new TypedRelay.Format<>(new JsonMapper(), Request.class, UnlistedList.class, TIMEOUT),
                isLeader,
                request -> serve(local, request));
    }

    private static UnlistedList serve(OrphanedBranches local, Request request) {
        request.added().forEach(local::add);
        return new UnlistedList(request.transaction() == null ? List.of() : local.of(request.transaction()));
    }

    /** Sends the next branches that the current leader has not confirmed. */
    public synchronized void sendToLeader() {
        long current = log.status().term();
        OrphanedBranches.Batch batch = local.after(current == term ? sent : 0, BATCH_SIZE);
        if (!batch.branches().isEmpty()
                && leader.send(new Request(batch.branches(), null)).isPresent()) {
            term = current;
            sent = batch.position();
        }
    }

    /** Returns what this node knows, and the leader if it can be reached. */
    public UnlistedList of(TransactionId transaction) {
        Stream<UnlistedBranch> atLeader = leader.send(new Request(List.of(), transaction.value())).stream()
                .flatMap(list -> list.items().stream());
        return new UnlistedList(Stream.concat(local.of(transaction.value()).stream(), atLeader)
                .distinct()
                .sorted(Comparator.comparing(UnlistedBranch::branch))
                .toList());
    }
}
