package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OrderRouting;
import dev.concordat.participant.internal.transaction.branch.OrderRouting.Route;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes one order in the database that has the branch. If there are several candidates, {@link OrderRouting} finds it. */
final class BranchSearch {

    private static final Logger LOG = LoggerFactory.getLogger(BranchSearch.class);

    private final List<ParticipatingDatabase> candidates;
    private final BranchKey key;

    BranchSearch(List<ParticipatingDatabase> entries, BranchKey key) {
        this.candidates = onePerDatabase(entries, key);
        this.key = key;
    }

    /**
     * Selects one entry per database. Of several roles in one database, it prefers the one that holds the branch, and
     * then the prepared transaction's owner.
     */
    static List<ParticipatingDatabase> onePerDatabase(List<ParticipatingDatabase> all, BranchKey key) {
        if (all.size() == 1) {
            return all;
        }
        Map<Object, List<ParticipatingDatabase>> byDatabase = new LinkedHashMap<>();
        all.forEach(database -> byDatabase
                .computeIfAbsent(Databases.identityKey(database), unused -> new ArrayList<>())
                .add(database));
        return byDatabase.values().stream()
                .map(roles -> roles.size() == 1 ? roles.get(0) : owner(roles, key))
                .toList();
    }

    private static ParticipatingDatabase owner(List<ParticipatingDatabase> roles, BranchKey key) {
        for (ParticipatingDatabase candidate : roles) {
            if (candidate.resource().isHeld(key)) {
                return candidate;
            }
        }
        for (ParticipatingDatabase candidate : roles) {
            try {
                String owner = candidate.resource().ownerOf(key).orElse(null);
                return roles.stream()
                        .filter(database -> database.metadata()
                                .filter(metadata -> metadata.role().equals(owner))
                                .isPresent())
                        .findFirst()
                        .orElse(candidate);
            } catch (RuntimeException e) {
                reportUnreachable(candidate, e);
            }
        }
        return roles.get(0);
    }

    VoteOutcome vote(boolean mayBeElsewhere) {
        Route route = route(Order.PREPARE, mayBeElsewhere);
        if (route instanceof Route.ToOne single) {
            return resource(single).vote(key);
        }
        if (route instanceof Route.Retry retry) {
            throw new IllegalStateException(retry.reason());
        }
        return CombinedOutcomes.vote(sendToAll(resource -> resource.vote(key)));
    }

    CommitOutcome commit(boolean mayBeElsewhere) {
        Route route = route(Order.COMMIT, mayBeElsewhere);
        if (route instanceof Route.ToOne single) {
            return resource(single).commit(key);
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

    RollbackOutcome rollback() {
        return route(Order.ABORT, false) instanceof Route.ToOne single
                ? resource(single).rollback(key)
                : CombinedOutcomes.rollback(sendToAll(resource -> resource.rollback(key)));
    }

    /** {@code mayBeElsewhere} means that the branch may be in none of the candidates. */
    private Route route(Order order, boolean mayBeElsewhere) {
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
            candidates.forEach(database -> evidence.add(readEvidence(database)));
        }
        if (mayBeElsewhere) {
            evidence.add(Optional.empty());
        }
        return OrderRouting.route(order, evidence);
    }

    private JdbcResource resource(Route.ToOne route) {
        return candidates.get(route.position()).resource();
    }

    private <T> List<Optional<T>> sendToAll(Function<JdbcResource, T> order) {
        List<Optional<T>> outcomes = new ArrayList<>();
        for (ParticipatingDatabase database : candidates) {
            try {
                outcomes.add(Optional.of(order.apply(database.resource())));
            } catch (RuntimeException e) {
                reportUnreachable(database, e);
                outcomes.add(Optional.empty());
            }
        }
        return outcomes;
    }

    private Optional<BranchEvidence> readEvidence(ParticipatingDatabase database) {
        try {
            Optional<BranchEvidence> evidence =
                    Optional.of(database.resource().branches().readEvidence(key));
            database.markReachable();
            return evidence;
        } catch (RuntimeException e) {
            reportUnreachable(database, e);
            return Optional.empty();
        }
    }

    static void reportUnreachable(ParticipatingDatabase database, RuntimeException e) {
        if (database.markUnreachable()) {
            LOG.warn("A database is unreachable, dataSource={}, problem={}", database.source(), e.toString());
        }
        LOG.debug("A database is unreachable, dataSource={}", database.source(), e);
    }
}
