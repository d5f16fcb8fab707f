package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.OutcomesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks, before a snapshot is taken, that no committed transaction still has a prepared branch in the databases (R14).
 *
 * <p>The leader waits only for the participants that it knows to use these databases. It does not know one that has deregistered,
 * never reported its databases, or uses another cluster. The database lists their branches regardless.
 */
final class UndeliveredCommits {

    private static final int MAX_INQUIRIES = 1_000;

    /** A running service finishes a decided branch within milliseconds. Writers are paused meanwhile. */
    private static final int ATTEMPTS = 4;

    private static final Duration PAUSE = Duration.ofMillis(10);

    /** This service, whose commits the leader has already waited for. */
    private final String participant;

    /** Returns the cluster with an id, if this service uses it. */
    private final Function<String, Optional<Outcomes>> clusters;

    UndeliveredCommits(String participant, Function<String, Optional<Outcomes>> clusters) {
        this.participant = participant;
        this.clusters = clusters;
    }

    /** Sends inquiries to one cluster. */
    interface Outcomes {

        /** Returns empty if the cluster rejects the inquiries or does not respond. */
        Optional<OutcomesResponse> query(List<Inquiry> inquiries);
    }

    /**
     * Returns once every branch that {@code prepared} lists was undecided or aborted after the listing.
     *
     * @throws IllegalStateException if a snapshot could lack a commit
     */
    void requireNone(Supplier<List<Gid>> prepared) {
        Optional<String> problem = findProblem(prepared.get());
        for (int attempt = 1; problem.isPresent(); attempt++) {
            if (attempt == ATTEMPTS) {
                throw new IllegalStateException(problem.get());
            }
            LockSupport.parkNanos(PAUSE.toNanos());
            problem = findProblem(prepared.get());
        }
    }

    private Optional<String> findProblem(List<Gid> prepared) {
        Map<String, List<Gid>> byCluster = prepared.stream()
                .collect(Collectors.groupingBy(gid -> gid.owner().cluster(), TreeMap::new, Collectors.toList()));
        return byCluster.entrySet().stream()
                .flatMap(cluster -> findProblem(cluster.getKey(), cluster.getValue()).stream())
                .findFirst();
    }

    private Optional<String> findProblem(String cluster, List<Gid> prepared) {
        Optional<Outcomes> outcomes = clusters.apply(cluster);
        if (outcomes.isEmpty()) {
            return Optional.of(describe(prepared.get(0)) + " that cluster '" + cluster
                    + "' decides. Configure that cluster in this service and in the reader too");
        }
        List<Gid> others = prepared.stream()
                .filter(gid -> !gid.owner().participant().value().equals(participant))
                .toList();
        if (others.size() > MAX_INQUIRIES) {
            return Optional.of("other participants have over " + MAX_INQUIRIES
                    + " prepared branches in its databases. Try again when they are finished");
        }
        // Under a principal, an inquiry without a name returns abort for another participant's commit.
        // An inquiry with that participant's name is either exact or rejected.
        List<Gid> decided = without(Outcome.PENDING, others, outcomes.get(), false);
        return without(Outcome.ABORT, decided, outcomes.get(), true).stream()
                .findFirst()
                .map(gid -> describe(gid) + ", which has committed or may have. Start that participant so that it"
                        + " finishes the branch, and try again");
    }

    /** Returns the branches that are not proven to have this outcome. */
    private static List<Gid> without(Outcome safe, List<Gid> branches, Outcomes cluster, boolean named) {
        if (branches.isEmpty()) {
            return branches;
        }
        List<BranchOutcome> outcomes = cluster.query(
                        branches.stream().map(gid -> inquiry(gid, named)).toList())
                .map(OutcomesResponse::outcomes)
                .orElse(List.of());
        List<Gid> remaining = new ArrayList<>();
        for (int i = 0; i < branches.size(); i++) {
            if (i >= outcomes.size() || !outcomes.get(i).outcome().equals(safe.wireName())) {
                remaining.add(branches.get(i));
            }
        }
        return remaining;
    }

    private static Inquiry inquiry(Gid gid, boolean named) {
        return new Inquiry(
                gid.key().transaction().value(),
                gid.key().branch().value(),
                null,
                named ? gid.owner().participant().value() : null);
    }

    private static String describe(Gid gid) {
        return "participant '" + gid.owner().participant() + "' shares a database with it, and has a prepared branch"
                + " there of transaction " + gid.key().transaction();
    }
}
