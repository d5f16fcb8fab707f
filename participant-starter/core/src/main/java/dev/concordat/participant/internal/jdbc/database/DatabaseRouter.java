package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.transaction.branch.OrderRouting;
import dev.concordat.participant.internal.transaction.resource.DefaultResource;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.CommitResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes each order to the database whose tag ends the branch id. If the id has no tag (the service had one database, or a
 * caller chose the id), {@link OrderRouting} finds the database that has the branch. Thread-safe.
 */
final class DatabaseRouter implements DefaultResource {

    private static final String SHARED_LANE = "several";

    private final List<ParticipatingDatabase> databases;
    private final DatabaseTopology databaseTopology;
    private final BooleanSupplier hasPendingDataSources;
    private final BooleanSupplier expectsAdditions;

    /** {@code databases} is the registry's live list. A DataSource is pending until its bean is created. */
    DatabaseRouter(
            List<ParticipatingDatabase> databases,
            DatabaseTopology databaseTopology,
            BooleanSupplier hasPendingDataSources,
            BooleanSupplier expectsAdditions) {
        this.databases = databases;
        this.databaseTopology = databaseTopology;
        this.hasPendingDataSources = hasPendingDataSources;
        this.expectsAdditions = expectsAdditions;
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

    @Override
    public VoteOutcome vote(BranchKey key) {
        return new BranchSearch(withFences(key), key).vote(mayBeInPendingDataSource(key));
    }

    @Override
    public RollbackOutcome rollback(BranchKey key) {
        return new BranchSearch(withFences(key), key).rollback();
    }

    @Override
    public CommitOutcome commit(BranchKey key) {
        List<ParticipatingDatabase> candidates = withFences(key);
        List<Object> before = candidates.size() == 1 ? List.of() : Databases.identityKeys(candidates);
        CommitOutcome outcome = new BranchSearch(candidates, key).commit(mayBeInPendingDataSource(key));
        if (outcome.result() != CommitResult.HAZARD) {
            return outcome;
        }
        // After a restart, two entries for one database look like clones until both have reconnected.
        boolean regrouped = candidates.size() > 1 && !before.equals(Databases.identityKeys(candidates));
        return regrouped || databaseTopology.isAnyUnknown() || mayBeOnStandby(key)
                ? CommitOutcome.retry("a database that may contain this branch is unreachable or a standby")
                : outcome;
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
        List<ParticipatingDatabase> candidates = BranchSearch.onePerDatabase(candidates(key), key);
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
                BranchSearch.reportUnreachable(database, e);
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
