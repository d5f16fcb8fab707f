package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.branch.ResourceTag;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Executes the two steps that link a saga to the {@linkplain SagaLocks holder} of its locks. Each has the other saga's id in its own,
 * and stores nothing. The saga's step decides the holder. The holder's step keeps the locks until the saga has finished (R11). Thread-safe.
 */
public final class HolderLinks implements ParticipantResource {

    /** A holder's name, which ends with the id of its saga's cluster. */
    static final String NAME_PREFIX = "locks of a saga in cluster ";

    private static final String NAME = "xlck";
    private static final String SUFFIX = "." + ResourceTag.of(NAME);
    private static final Set<String> OPEN = Set.of("enlisted", "prepared", "hazard");

    private final Clusters clusters;

    public HolderLinks(Clusters clusters) {
        this.clusters = clusters;
    }

    static String idOf(TransactionId other) {
        return other.value() + SUFFIX;
    }

    static Optional<TransactionId> linkedBy(String branch) {
        return Optional.of(branch)
                .filter(id -> id.endsWith(SUFFIX))
                .map(id -> TransactionId.parse(id.substring(0, id.length() - SUFFIX.length())));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public VoteOutcome vote(BranchKey link) {
        return VoteOutcome.prepared();
    }

    @Override
    public CommitOutcome commit(BranchKey link) {
        return obstacleTo(link).map(CommitOutcome::retry).orElseGet(CommitOutcome::done);
    }

    @Override
    public RollbackOutcome rollback(BranchKey link) {
        return obstacleTo(link).map(RollbackOutcome::retry).orElseGet(RollbackOutcome::done);
    }

    /** Executes the order, whichever it is, and returns why it must be repeated. */
    private Optional<String> obstacleTo(BranchKey link) {
        TransactionId other = linkedBy(link.branch().value()).orElseThrow();
        return link.cluster() == null ? awaitSaga(link.transaction(), other) : decideHolder(other);
    }

    /** Commits, so that the holder does not count as a failure. A holder that has aborted or is gone needs nothing. */
    private Optional<String> decideHolder(TransactionId holder) {
        SagaClient.Reply reply = new SagaClient(clusters.defaultCluster()).commit(holder);
        return reply.isOk() || reply.isConflict() || reply.isNotFound()
                ? Optional.empty()
                : Optional.of("the default cluster did not end " + holder + ", which holds the saga's locks: "
                        + reply.detail());
    }

    private Optional<String> awaitSaga(TransactionId holder, TransactionId saga) {
        String name = new SagaClient(clusters.defaultCluster())
                .find(holder)
                .body()
                .path("name")
                .asString("");
        Optional<Cluster> cluster = clusters.find(name.replace(NAME_PREFIX, ""));
        if (cluster.isEmpty()) {
            return Optional.of("this instance could not find the cluster of saga " + saga + ": " + name);
        }
        SagaClient.Reply view = new SagaClient(cluster.get()).find(saga);
        boolean finished = view.isOk()
                && view.body().hasNonNull("decision")
                && view.body()
                        .path("branches")
                        .valueStream()
                        .filter(branch -> OPEN.contains(branch.path("state").asString("")))
                        .allMatch(branch -> branch.path("branch").asString("").endsWith(SUFFIX));
        return finished || view.isNotFound()
                ? Optional.empty()
                : Optional.of("it holds the locks of saga " + saga + ", which has not finished");
    }

    /** The coordinators know every link, so none is in doubt. */
    @Override
    public List<PreparedBranch> inDoubt() {
        return List.of();
    }
}
