package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.branch.BranchAction;
import dev.concordat.participant.internal.branch.BranchEvidence;
import dev.concordat.participant.internal.branch.OrderRouting;
import dev.concordat.participant.internal.branch.OrderRouting.Route;
import dev.concordat.participant.internal.resource.OrderResult;
import dev.concordat.protocol.CommitResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uses {@link OrderRouting} to find the database of a branch whose id does not identify it. */
final class BranchSearch {

    private static final Logger LOG = LoggerFactory.getLogger(BranchSearch.class);

    private BranchSearch() {}

    /**
     * Selects one entry per database. Of several roles in one database, it prefers the prepared transaction's owner.
     */
    static List<ParticipatingDatabase> onePerDatabase(List<ParticipatingDatabase> all, BranchKey key) {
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

    /**
     * Executes an order in the candidate database that has the branch. {@code mayBeElsewhere} means that the branch may be
     * in none of the candidates.
     */
    static OrderResult execute(
            Order order, BranchKey key, List<ParticipatingDatabase> candidates, boolean mayBeElsewhere) {
        List<Optional<BranchEvidence>> found = new ArrayList<>();
        if (order != Order.ABORT) {
            candidates.forEach(database -> found.add(readEvidence(database, key)));
        }
        if (mayBeElsewhere) {
            found.add(Optional.empty());
        }
        Route route = OrderRouting.route(order, found);
        if (route instanceof Route.ToOne single) {
            return candidates.get(single.position()).resource().execute(order, key);
        }
        if (route instanceof Route.Resolved resolved) {
            return new OrderResult(resolved.result().result(), resolved.result().detail());
        }
        if (route instanceof Route.Retry retry) {
            return retry(order, retry.reason());
        }
        List<BranchAction.@Nullable Result> results = new ArrayList<>();
        candidates.forEach(database -> results.add(tryExecute(database, order, key)));
        BranchAction.Result combined = OrderRouting.combine(order, results);
        return combined == null
                ? retry(order, "a database that may contain this branch is unreachable")
                : new OrderResult(combined.result(), combined.detail());
    }

    private static OrderResult retry(Order order, String reason) {
        if (order == Order.COMMIT) {
            return new OrderResult(CommitResult.RETRY, reason);
        }
        throw new IllegalStateException(reason);
    }

    private static Optional<BranchEvidence> readEvidence(ParticipatingDatabase database, BranchKey key) {
        try {
            Optional<BranchEvidence> evidence = Optional.of(database.resource().readEvidence(key));
            database.markReachable();
            return evidence;
        } catch (RuntimeException e) {
            reportUnreachable(database, e);
            return Optional.empty();
        }
    }

    private static BranchAction.@Nullable Result tryExecute(
            ParticipatingDatabase database, Order order, BranchKey key) {
        try {
            OrderResult result = database.resource().execute(order, key);
            return new BranchAction.Result(result.result(), result.detail());
        } catch (RuntimeException e) {
            reportUnreachable(database, e);
            return null;
        }
    }

    static void reportUnreachable(ParticipatingDatabase database, RuntimeException e) {
        if (database.markUnreachable()) {
            LOG.warn("A database is unreachable, dataSource={}, problem={}", database.source(), e.toString());
        }
        LOG.debug("A database is unreachable, dataSource={}", database.source(), e);
    }
}
