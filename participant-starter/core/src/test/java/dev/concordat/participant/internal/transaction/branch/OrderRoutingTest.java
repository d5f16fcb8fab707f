package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.BranchEvidence.Absent;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence.Fenced;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence.Prepared;
import dev.concordat.participant.internal.transaction.branch.OrderRouting.Route;
import dev.concordat.protocol.CommitResult;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OrderRoutingTest {

    private static final Optional<BranchEvidence> PREPARED = Optional.of(new Prepared());
    private static final Optional<BranchEvidence> COMMITTED = Optional.of(new Fenced(FenceKind.WORK));
    private static final Optional<BranchEvidence> ABORTED = Optional.of(new Fenced(FenceKind.TOMBSTONE));
    private static final Optional<BranchEvidence> NOTHING = Optional.of(new Absent());
    private static final Optional<BranchEvidence> UNREACHABLE = Optional.empty();

    @Test
    void anOrderGoesToTheDatabaseThatHasTheBranch() {
        for (Order order : List.of(Order.COMMIT, Order.PREPARE)) {
            assertThat(OrderRouting.route(order, List.of(NOTHING, PREPARED))).isEqualTo(new Route.ToOne(1));
            assertThat(OrderRouting.route(order, List.of(COMMITTED, NOTHING))).isEqualTo(new Route.ToOne(0));
            assertThat(OrderRouting.route(order, List.of(ABORTED, PREPARED))).isEqualTo(new Route.ToOne(1));
        }
    }

    @Test
    void foundBranchIsConclusiveDespiteUnreachableDatabases() {
        assertThat(OrderRouting.route(Order.COMMIT, List.of(UNREACHABLE, PREPARED)))
                .isEqualTo(new Route.ToOne(1));
        assertThat(OrderRouting.route(Order.COMMIT, List.of(COMMITTED, UNREACHABLE)))
                .isEqualTo(new Route.ToOne(0));
    }

    @Test
    void missingBranchIsConclusiveOnlyIfAllDatabasesResponded() {
        for (Order order : List.of(Order.COMMIT, Order.PREPARE)) {
            assertThat(OrderRouting.route(order, List.of(NOTHING, UNREACHABLE))).isInstanceOf(Route.Retry.class);
            assertThat(OrderRouting.route(order, List.of(ABORTED, UNREACHABLE))).isInstanceOf(Route.Retry.class);
        }
    }

    @Test
    void commitOfABranchInNoDatabaseIsAHazard() {
        assertThat(OrderRouting.route(Order.COMMIT, List.of(NOTHING, NOTHING)))
                .isInstanceOfSatisfying(
                        Route.Resolved.class,
                        responded -> assertThat(responded.result().result()).isEqualTo(CommitResult.HAZARD));
        assertThat(OrderRouting.route(Order.COMMIT, List.of(NOTHING, ABORTED)))
                .isInstanceOfSatisfying(
                        Route.Resolved.class,
                        responded -> assertThat(responded.result().detail()).contains("aborted at the participant"));
    }

    @Test
    void aBranchInTwoDatabasesIsNeverCommittedByGuessing() {
        for (Optional<BranchEvidence> first : List.of(PREPARED, COMMITTED)) {
            for (Optional<BranchEvidence> second : List.of(PREPARED, COMMITTED)) {
                assertThat(OrderRouting.route(Order.COMMIT, List.of(first, second)))
                        .isInstanceOfSatisfying(
                                Route.Resolved.class,
                                responded ->
                                        assertThat(responded.result().result()).isEqualTo(CommitResult.HAZARD));
                assertThat(OrderRouting.route(Order.PREPARE, List.of(first, second)))
                        .isInstanceOf(Route.Retry.class);
            }
        }
    }

    @Test
    void refusalsAndAbortsFenceLateWorkInEveryDatabase() {
        assertThat(OrderRouting.route(Order.PREPARE, List.of(NOTHING, NOTHING))).isEqualTo(new Route.ToAll());
        assertThat(OrderRouting.route(Order.ABORT, List.of(PREPARED, UNREACHABLE)))
                .isEqualTo(new Route.ToAll());
    }
}
