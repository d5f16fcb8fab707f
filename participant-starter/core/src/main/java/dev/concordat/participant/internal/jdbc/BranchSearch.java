package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.branch.BranchAction;
import dev.concordat.participant.internal.branch.BranchEvidence;
import dev.concordat.participant.internal.branch.OrderRouting;
import dev.concordat.participant.internal.branch.OrderRouting.Course;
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
                .computeIfAbsent(Databases.mark(database), none -> new ArrayList<>())
                .add(database));
        return byDatabase.values().stream()
                .map(roles -> roles.size() == 1 ? roles.get(0) : owner(roles, key))
                .toList();
    }

    private static ParticipatingDatabase owner(List<ParticipatingDatabase> roles, BranchKey key) {
        for (ParticipatingDatabase reached : roles) {
            try {
                String owner = reached.resource().ownerOf(key).orElse(null);
                return roles.stream()
                        .filter(database -> database.introduction()
                                .filter(known -> known.role().equals(owner))
                                .isPresent())
                        .findFirst()
                        .orElse(reached);
            } catch (RuntimeException e) {
                outOfReach(reached, e);
            }
        }
        return roles.get(0);
    }

    /**
     * Executes an order in the candidate database that has the branch. {@code elsewhere} means that the branch may be
     * in none of the candidates.
     */
    static OrderResult carryOut(Order order, BranchKey key, List<ParticipatingDatabase> candidates, boolean elsewhere) {
        List<Optional<BranchEvidence>> found = new ArrayList<>();
        if (order != Order.ABORT) {
            candidates.forEach(database -> found.add(look(database, key)));
        }
        if (elsewhere) {
            found.add(Optional.empty());
        }
        Course course = OrderRouting.course(order, found);
        if (course instanceof Course.To to) {
            return candidates.get(to.position()).resource().carryOut(order, key);
        }
        if (course instanceof Course.Answered answered) {
            return new OrderResult(answered.answer().result(), answered.answer().detail());
        }
        if (course instanceof Course.NotNow notNow) {
            return notNow(order, notNow.reason());
        }
        List<BranchAction.@Nullable Answer> answers = new ArrayList<>();
        candidates.forEach(database -> answers.add(tryOne(database, order, key)));
        BranchAction.Answer together = OrderRouting.together(order, answers);
        return together == null
                ? notNow(order, "a database that may contain this branch is unreachable")
                : new OrderResult(together.result(), together.detail());
    }

    private static OrderResult notNow(Order order, String reason) {
        if (order == Order.COMMIT) {
            return new OrderResult(CommitResult.RETRY, reason);
        }
        throw new IllegalStateException(reason);
    }

    private static Optional<BranchEvidence> look(ParticipatingDatabase database, BranchKey key) {
        try {
            Optional<BranchEvidence> seen = Optional.of(database.resource().look(key));
            database.isFound();
            return seen;
        } catch (RuntimeException e) {
            outOfReach(database, e);
            return Optional.empty();
        }
    }

    private static BranchAction.@Nullable Answer tryOne(ParticipatingDatabase database, Order order, BranchKey key) {
        try {
            OrderResult answer = database.resource().carryOut(order, key);
            return new BranchAction.Answer(answer.result(), answer.detail());
        } catch (RuntimeException e) {
            outOfReach(database, e);
            return null;
        }
    }

    static void outOfReach(ParticipatingDatabase database, RuntimeException e) {
        if (database.isLost()) {
            LOG.warn("A database is unreachable, dataSource={}, problem={}", database.source(), e.toString());
        }
        LOG.debug("A database is unreachable, dataSource={}", database.source(), e);
    }
}
