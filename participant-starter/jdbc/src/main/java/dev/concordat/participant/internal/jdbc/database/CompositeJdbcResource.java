package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OrderRouting;
import dev.concordat.participant.internal.transaction.branch.OrderRouting.Route;
import dev.concordat.participant.internal.transaction.resource.DefaultResource;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.CommitResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The service's databases as one resource. An order goes to the database whose tag ends the branch id. If the id has no tag (the
 * service had one database, or a caller chose the id), {@link OrderRouting} finds the database that has the branch. Thread-safe.
 */
final class CompositeJdbcResource implements DefaultResource {

    private static final String SHARED_LANE = "several";

    private final List<ParticipatingDatabase> databases;
    private final DatabaseTopology databaseTopology;
    private final BooleanSupplier hasPendingDataSources;
    private final BooleanSupplier expectsAdditions;

    /** {@code databases} is the registry's live list. A DataSource is pending until its bean is created. */
    CompositeJdbcResource(
            List<ParticipatingDatabase> databases,
            DatabaseTopology databaseTopology,
            BooleanSupplier hasPendingDataSources,
            BooleanSupplier expectsAdditions) {
        this.databases = databases;
        this.databaseTopology = databaseTopology;
        this.hasPendingDataSources = hasPendingDataSources;
        this.expectsAdditions = expectsAdditions;
    }

    @Override
    public VoteOutcome vote(BranchKey key) {
        List<ParticipatingDatabase> candidates = DatabaseTopology.onePerDatabase(withFences(key), key);
        Route route = route(Order.PREPARE, key, candidates);
        if (route instanceof Route.ToOne single) {
            return candidates.get(single.position()).resource().vote(key);
        }
        if (route instanceof Route.Retry retry) {
            throw new IllegalStateException(retry.reason());
        }
        return CombinedOutcomes.vote(sendToAll(candidates, resource -> resource.vote(key)));
    }

    @Override
    public CommitOutcome commit(BranchKey key) {
        List<ParticipatingDatabase> entries = withFences(key);
        List<Object> before = entries.size() == 1 ? List.of() : Databases.identityKeys(entries);
        CommitOutcome outcome = commit(key, DatabaseTopology.onePerDatabase(entries, key));
        if (outcome.result() != CommitResult.HAZARD) {
            return outcome;
        }
        // After a restart, two entries for one database look like clones until both have reconnected.
        boolean regrouped = entries.size() > 1 && !before.equals(Databases.identityKeys(entries));
        return regrouped || databaseTopology.isAnyUnknown() || mayBeOnStandby(key)
                ? CommitOutcome.retry("a database that may contain this branch is unreachable or a standby")
                : outcome;
    }

    private CommitOutcome commit(BranchKey key, List<ParticipatingDatabase> candidates) {
        Route route = route(Order.COMMIT, key, candidates);
        if (route instanceof Route.ToOne single) {
            return candidates.get(single.position()).resource().commit(key);
        }
        if (route instanceof Route.Resolved resolved) {
            return new CommitOutcome(
                    resolved.result().result(), resolved.result().detail());
        }
        if (route instanceof Route.Retry retry) {
            return CommitOutcome.retry(retry.reason());
        }
        throw new IllegalStateException("a commit never goes to all databases");
    }

    @Override
    public RollbackOutcome rollback(BranchKey key) {
        List<ParticipatingDatabase> candidates = DatabaseTopology.onePerDatabase(withFences(key), key);
        return route(Order.ABORT, key, candidates) instanceof Route.ToOne single
                ? candidates.get(single.position()).resource().rollback(key)
                : CombinedOutcomes.rollback(sendToAll(candidates, resource -> resource.rollback(key)));
    }

    /** Reads the evidence in the databases only if several may have the branch, and this instance does not know it. */
    private Route route(Order order, BranchKey key, List<ParticipatingDatabase> candidates) {
        boolean mayBeElsewhere = order != Order.ABORT && mayBeInPendingDataSource(key);
        if (candidates.size() == 1 && !mayBeElsewhere) {
            return new Route.ToOne(0);
        }
        List<Optional<BranchEvidence>> evidence = new ArrayList<>();
        if (order != Order.ABORT) {
            for (int position = 0; position < candidates.size(); position++) {
                if (candidates.get(position).resource().isKnownLocally(key)) {
                    return new Route.ToOne(position);
                }
            }
            candidates.forEach(database -> evidence.add(readEvidence(database, key)));
        }
        if (mayBeElsewhere) {
            evidence.add(Optional.empty());
        }
        return OrderRouting.route(order, evidence);
    }

    private static <T> List<Optional<T>> sendToAll(
            List<ParticipatingDatabase> candidates, Function<JdbcResource, T> order) {
        List<Optional<T>> outcomes = new ArrayList<>();
        for (ParticipatingDatabase database : candidates) {
            try {
                outcomes.add(Optional.of(order.apply(database.resource())));
            } catch (RuntimeException e) {
                database.markUnreachable(e);
                outcomes.add(Optional.empty());
            }
        }
        return outcomes;
    }

    private static Optional<BranchEvidence> readEvidence(ParticipatingDatabase database, BranchKey key) {
        try {
            Optional<BranchEvidence> evidence =
                    Optional.of(database.resource().branches().readEvidence(key));
            database.markReachable();
            return evidence;
        } catch (RuntimeException e) {
            database.markUnreachable(e);
            return Optional.empty();
        }
    }

    /** Gives each database its own lane, so that an order whose database is known does not wait for other databases. */
    @Override
    public String lane(BranchKey key) {
        List<ParticipatingDatabase> candidates = candidates(key);
        return candidates.size() == 1 ? candidates.get(0).source() : SHARED_LANE;
    }

    private List<ParticipatingDatabase> candidates(BranchKey key) {
        List<ParticipatingDatabase> tagged = tagged(key);
        return tagged.isEmpty() ? databaseTopology.participating() : tagged;
    }

    /** Returns the candidates for an order, whose evidence is in their fence tables. */
    private List<ParticipatingDatabase> withFences(BranchKey key) {
        List<ParticipatingDatabase> candidates = candidates(key);
        candidates.forEach(ParticipatingDatabase::ensureFence);
        return candidates;
    }

    private List<ParticipatingDatabase> tagged(BranchKey key) {
        String tag = tagOf(key);
        return tag == null ? List.of() : databaseTopology.withTag(tag);
    }

    private static @Nullable String tagOf(BranchKey key) {
        String name = key.branch().value();
        String last = name.substring(name.lastIndexOf('.') + 1);
        return DatabaseIdentity.mayBeTag(last) ? last : null;
    }

    /** An unknown tag may be that of a clone whose standby looks like a replica of the other clone. */
    private boolean mayBeOnStandby(BranchKey key) {
        return tagged(key).isEmpty()
                && databases.stream()
                        .anyMatch(database ->
                                database.isStandby() && (tagOf(key) != null || !databaseTopology.isReplica(database)));
    }

    /**
     * Whether the branch may be in a database whose DataSource is not created yet. An abort proceeds without that
     * database: a branch prepared there gets an inquiry as soon as it is found, and no coordinator has a commit for it.
     */
    private boolean mayBeInPendingDataSource(BranchKey key) {
        boolean mayBeAdded = expectsAdditions.getAsBoolean() && (tagOf(key) != null || databases.isEmpty());
        return (mayBeAdded || hasPendingDataSources.getAsBoolean())
                && tagged(key).isEmpty();
    }

    @Override
    public void rollBackIfHeld(BranchKey key) {
        databases.forEach(database -> database.resource().rollBackIfHeld(key));
    }

    @Override
    public RollbackOutcome withdraw(BranchKey key) {
        List<ParticipatingDatabase> candidates = DatabaseTopology.onePerDatabase(candidates(key), key);
        for (ParticipatingDatabase database : candidates) {
            if (candidates.size() == 1 || database.resource().isKnownLocally(key)) {
                return database.resource().withdraw(key);
            }
        }
        throw new IllegalStateException("the database that prepared the branch is no longer known");
    }

    /** Lists the branches of all reachable databases. Those of an unreachable one are listed once it is back. */
    @Override
    public List<PreparedBranch> inDoubt() {
        List<PreparedBranch> found = new ArrayList<>();
        RuntimeException problem = null;
        int reachable = 0;
        for (ParticipatingDatabase database : databaseTopology.participating()) {
            try {
                found.addAll(database.inDoubt());
                database.markReachable();
                reachable++;
            } catch (RuntimeException e) {
                problem = e;
                database.markUnreachable(e);
            }
        }
        if (problem != null && reachable == 0) {
            throw problem;
        }
        return found.stream()
                .sorted(Comparator.comparing(PreparedBranch::age).reversed())
                .toList();
    }
}
