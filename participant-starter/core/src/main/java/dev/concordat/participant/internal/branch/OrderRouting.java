package dev.concordat.participant.internal.branch;

import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.branch.BranchEvidence.Fenced;
import dev.concordat.participant.internal.branch.BranchEvidence.Foreign;
import dev.concordat.participant.internal.branch.BranchEvidence.Nothing;
import dev.concordat.participant.internal.branch.BranchEvidence.Prepared;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Routes an order whose branch may be in any of several databases. Every database is queried first. An unreachable one
 * proves neither that it has the branch nor that it does not (R6). Pure.
 */
public final class OrderRouting {

    private static final String TWICE = "this branch exists in two databases: the call was executed twice, and it is"
            + " unknown which execution the initiator saw; an operator must check both";

    private OrderRouting() {}

    /** The routing decision. */
    public sealed interface Course {

        /** The database at this position has the branch; send the order only there. */
        record To(int position) implements Course {}

        /** No database has the branch, but late work could arrive in any of them; send the order to all. */
        record ToEach() implements Course {}

        /** Return this result without sending the order to any database. */
        record Answered(BranchAction.Answer answer) implements Course {}

        /** No conclusion is possible now; the order must be retried. */
        record NotNow(String reason) implements Course {}
    }

    /**
     * Routes a commit or prepare order by the evidence. An abort needs no evidence and goes to all databases.
     *
     * @param found each database's evidence about the branch; empty for an unreachable database
     */
    public static Course course(Order order, List<Optional<BranchEvidence>> found) {
        if (order == Order.ABORT) {
            return new Course.ToEach();
        }
        List<Integer> holders = new ArrayList<>();
        for (int position = 0; position < found.size(); position++) {
            if (found.get(position).filter(OrderRouting::isHere).isPresent()) {
                holders.add(position);
            }
        }
        if (holders.size() > 1) {
            return order == Order.COMMIT
                    ? new Course.Answered(BranchAction.Answer.commit(CommitResult.HAZARD, TWICE))
                    : new Course.NotNow(TWICE);
        }
        if (holders.size() == 1) {
            return new Course.To(holders.get(0));
        }
        if (found.stream().anyMatch(Optional::isEmpty)) {
            return new Course.NotNow("a database that may contain this branch is unreachable");
        }
        return order == Order.COMMIT ? new Course.Answered(missing(found)) : new Course.ToEach();
    }

    /**
     * Whether the branch is prepared or committed there. A tombstone in one database proves nothing about the others.
     */
    private static boolean isHere(BranchEvidence evidence) {
        return evidence instanceof Prepared
                || evidence instanceof Foreign
                || (evidence instanceof Fenced fenced && fenced.kind() == FenceKind.WORK);
    }

    private static BranchAction.Answer missing(List<Optional<BranchEvidence>> found) {
        BranchEvidence known = found.stream()
                .flatMap(Optional::stream)
                .filter(Fenced.class::isInstance)
                .findFirst()
                .orElse(new Nothing());
        return (BranchAction.Answer) BranchMachine.next(Order.COMMIT, known);
    }

    /**
     * Combines the results of all databases into one.
     *
     * @param answers the result of each database; null for an unreachable database
     * @return null if a prepare order has no conclusive vote
     */
    public static BranchAction.@Nullable Answer together(Order order, List<BranchAction.@Nullable Answer> answers) {
        BranchAction.Answer decisive = null;
        for (BranchAction.Answer answer : answers) {
            if (answer != null && !isEmptyHanded(answer)) {
                decisive = answer;
            }
        }
        if (decisive != null) {
            return decisive;
        }
        boolean all = answers.stream().noneMatch(answer -> answer == null);
        return switch (order) {
            case PREPARE -> all ? BranchAction.Answer.vote(Vote.REFUSED, "not prepared in any database") : null;
            case ABORT ->
                all
                        ? BranchAction.Answer.abort(AbortResult.DONE, null)
                        : BranchAction.Answer.abort(
                                AbortResult.RETRY, "a database that may contain this branch is unreachable");
            case COMMIT -> throw new IllegalArgumentException("a commit never goes to all databases");
        };
    }

    /** Whether this is the result of a database that no longer holds any work of the branch. */
    private static boolean isEmptyHanded(BranchAction.Answer answer) {
        return answer.result() == AbortResult.DONE || answer.result() == Vote.REFUSED;
    }
}
