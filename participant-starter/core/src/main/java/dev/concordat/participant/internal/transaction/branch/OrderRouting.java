package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.participant.internal.transaction.branch.BranchEvidence.Absent;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence.Fenced;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence.Foreign;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence.Prepared;
import dev.concordat.protocol.CommitResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Routes an order whose branch may be in any of several databases. Every database is queried first. An unreachable one
 * proves neither that it has the branch nor that it does not (R6). Pure.
 */
public final class OrderRouting {

    private static final String DUPLICATE_BRANCH =
            "this branch exists in two databases: the call was executed twice, and it is"
                    + " unknown which execution the initiator saw; an operator must check both";

    private OrderRouting() {}

    /** The routing decision. */
    public sealed interface Route {

        /** The database at this position has the branch; send the order only there. */
        record ToOne(int position) implements Route {}

        /** No database has the branch, but late work could arrive in any of them; send the order to all. */
        record ToAll() implements Route {}

        /** Return this result without sending the commit to any database. */
        record Resolved(BranchAction.Result<CommitResult> result) implements Route {}

        /** No conclusion is possible now; the order must be retried. */
        record Retry(String reason) implements Route {}
    }

    /**
     * Routes a commit or prepare order by the evidence. An abort needs no evidence and goes to all databases.
     *
     * @param evidence each database's evidence about the branch; empty for an unreachable database
     */
    public static Route route(Order order, List<Optional<BranchEvidence>> evidence) {
        if (order == Order.ABORT) {
            return new Route.ToAll();
        }
        List<Integer> holders = new ArrayList<>();
        for (int position = 0; position < evidence.size(); position++) {
            if (evidence.get(position).filter(OrderRouting::showsBranch).isPresent()) {
                holders.add(position);
            }
        }
        if (holders.size() > 1) {
            return order == Order.COMMIT
                    ? new Route.Resolved(new BranchAction.Result<>(CommitResult.HAZARD, DUPLICATE_BRANCH))
                    : new Route.Retry(DUPLICATE_BRANCH);
        }
        if (holders.size() == 1) {
            return new Route.ToOne(holders.get(0));
        }
        if (evidence.stream().anyMatch(Optional::isEmpty)) {
            return new Route.Retry("a database that may contain this branch is unreachable");
        }
        return order == Order.COMMIT ? new Route.Resolved(resultForMissingBranch(evidence)) : new Route.ToAll();
    }

    /**
     * Whether the branch is prepared or committed there. A tombstone in one database proves nothing about the others.
     */
    private static boolean showsBranch(BranchEvidence evidence) {
        return evidence instanceof Prepared
                || evidence instanceof Foreign
                || (evidence instanceof Fenced fenced && fenced.kind() == FenceKind.WORK);
    }

    private static BranchAction.Result<CommitResult> resultForMissingBranch(List<Optional<BranchEvidence>> evidence) {
        BranchEvidence strongest = evidence.stream()
                .flatMap(Optional::stream)
                .filter(Fenced.class::isInstance)
                .findFirst()
                .orElse(new Absent());
        return (BranchAction.Result<CommitResult>) BranchStateMachine.next(OrderType.COMMIT, strongest);
    }
}
