package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.probe.Findings.Decision;
import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.History.View;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.probe.Unit.Kind;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Negative controls for the probe: the oracle must reject wrong histories and accept correct ones. */
class OracleTest {

    private static final Place SHOP = new Place(Service.SHOP, Store.DEFAULT);
    private static final Place WAREHOUSE = new Place(Service.SHOP, Store.SECOND);
    private static final Place STOCK = new Place(Service.STOCK, Store.DEFAULT);
    private static final String TX = "01JTX";
    private static final Map<String, Decision> COMMITTED = Map.of(TX, Decision.COMMITTED);
    private static final Map<String, Decision> ABORTED = Map.of(TX, Decision.ABORTED);

    private final Journal journal = new Journal("r", service -> URI.create("http://127.0.0.1"));
    private final Map<String, List<Place>> rows = new HashMap<>();
    private final Unit global = journal.open(null, Kind.GLOBAL, "global");
    private final Unit local = journal.open(global, Kind.LOCAL, "local");
    private final String mark = journal.write(local, SHOP);

    @BeforeEach
    void givenSuccess() {
        journal.ended(global);
        journal.ended(local);
        journal.scope(global, TX, View.RETURNED);
    }

    @Nested
    class Committed {

        @Test
        void acceptsEachRowExactlyOnce() {
            rows.put(mark, List.of(SHOP));

            assertThat(violations(COMMITTED)).isEmpty();
        }

        @Test
        void detectsLostWrite() {
            assertThat(violations(COMMITTED)).singleElement().asString().startsWith("lost: r-0");
        }

        @Test
        void detectsDuplicateWrite() {
            rows.put(mark, List.of(SHOP, SHOP));

            assertThat(violations(COMMITTED)).singleElement().asString().startsWith("there 2 times: r-0");
        }

        @Test
        void detectsRowInTheWrongDatabase() {
            rows.put(mark, List.of(WAREHOUSE));

            assertThat(violations(COMMITTED)).singleElement().asString().startsWith("in another database");
        }

        @Test
        void detectsRowWithoutRecordedWrite() {
            rows.put(mark, List.of(SHOP));
            rows.put("r-77", List.of(SHOP));

            assertThat(violations(COMMITTED)).containsExactly("a row that nobody wrote: r-77");
        }

        @Test
        void detectsRowOfFailedLocalTransaction() {
            journal.failed(local, new IllegalStateException());
            rows.put(mark, List.of(SHOP));

            assertThat(violations(COMMITTED)).singleElement().asString().startsWith("left behind: r-0");
        }

        @Test
        void detectsRowOfFailedCall() {
            rows.put(mark, List.of(SHOP));
            Unit call = journal.open(global, Kind.CALL, "call");
            Unit remote = journal.open(call, Kind.LOCAL, "local of the callee");
            String left = journal.write(remote, STOCK);
            journal.ended(remote);
            journal.failed(call, new IllegalStateException());
            rows.put(left, List.of(STOCK));

            assertThat(violations(COMMITTED)).singleElement().asString().startsWith("left behind: r-1");
        }

        @Test
        void requiresRowsOfACallInsideAFailedLocalTransaction() {
            rows.put(mark, List.of(SHOP));
            Unit around = journal.open(global, Kind.LOCAL, "around");
            Unit call = journal.open(around, Kind.CALL, "call");
            Unit remote = journal.open(call, Kind.LOCAL, "local of the callee");
            journal.write(remote, STOCK);
            journal.ended(remote);
            journal.ended(call);
            journal.failed(around, new IllegalStateException());

            assertThat(violations(COMMITTED)).singleElement().asString().startsWith("lost: r-1");
        }

        @Test
        void detectsFailureReportedToTheCaller() {
            rows.put(mark, List.of(SHOP));
            journal.scope(global, TX, View.FAILED);

            assertThat(violations(COMMITTED)).containsExactly("failed, but is committed: " + TX);
        }

        @Test
        void acceptsUnknownOutcomeAtTheCaller() {
            rows.put(mark, List.of(SHOP));
            journal.scope(global, TX, View.UNKNOWN);

            assertThat(violations(COMMITTED)).isEmpty();
        }

        @Test
        void anInnerGlobalTransactionFollowsItsOwnDecision() {
            rows.put(mark, List.of(SHOP));
            Unit inner = journal.open(local, Kind.GLOBAL, "inner");
            Unit innerLocal = journal.open(inner, Kind.LOCAL, "local");
            String left = journal.write(innerLocal, SHOP);
            journal.ended(innerLocal);
            journal.ended(inner);
            journal.scope(inner, "01JINNER", View.FAILED);
            rows.put(left, List.of(SHOP));

            assertThat(violations(Map.of(TX, Decision.COMMITTED, "01JINNER", Decision.ABORTED)))
                    .singleElement()
                    .asString()
                    .startsWith("left behind: r-1");
        }
    }

    @Nested
    class Aborted {

        @BeforeEach
        void givenAbortReported() {
            journal.scope(global, TX, View.FAILED);
        }

        @Test
        void acceptsAbsenceOfRows() {
            assertThat(violations(ABORTED)).isEmpty();
        }

        @Test
        void detectsLeftoverRow() {
            rows.put(mark, List.of(SHOP));

            assertThat(violations(ABORTED)).singleElement().asString().startsWith("left behind: r-0");
        }

        @Test
        void detectsSuccessReportedToTheCaller() {
            journal.scope(global, TX, View.RETURNED);

            assertThat(violations(ABORTED)).containsExactly("returned, but is aborted: " + TX);
        }

        @Test
        void acceptsReportedSuccessIfNothingWasLeftToCommit() {
            journal.failed(local, new IllegalStateException());
            journal.scope(global, TX, View.RETURNED);

            assertThat(violations(ABORTED)).isEmpty();
        }

        @Test
        void detectsAbortOfAFaultFreePlan() {
            assertThat(Oracle.verify(journal.history(), new Findings(rows, List.of(), ABORTED), true))
                    .singleElement()
                    .asString()
                    .startsWith("nothing kept it from being committed");
        }

        @Test
        void requiresRowsOfAnIndependentLocalTransaction() {
            Unit independent = journal.open(local, Kind.LOCAL_NEW, "audit");
            journal.write(independent, SHOP);
            journal.ended(independent);

            assertThat(violations(ABORTED)).singleElement().asString().startsWith("lost: r-1");
        }

        @Test
        void requiresRowsWrittenOutsideTheGlobalTransaction() {
            Unit apart = journal.open(global, Kind.APART, "outside");
            Unit call = journal.open(apart, Kind.CALL, "call");
            Unit remote = journal.open(call, Kind.LOCAL, "local of the callee");
            journal.write(remote, STOCK);
            journal.ended(remote);
            journal.failed(call, new IllegalStateException());
            journal.ended(apart);

            assertThat(violations(ABORTED)).singleElement().asString().startsWith("lost: r-1");
        }
    }

    @Nested
    class NeverDecided {

        @Test
        void acceptsReportedFailureWithoutRows() {
            journal.scope(global, TX, View.FAILED);

            assertThat(violations(Map.of())).isEmpty();
        }

        @Test
        void detectsLeftoverRow() {
            journal.scope(global, TX, View.FAILED);
            rows.put(mark, List.of(SHOP));

            assertThat(violations(Map.of())).singleElement().asString().startsWith("left behind: r-0");
        }

        @Test
        void detectsReportedSuccessIfRowsWereWritten() {
            assertThat(violations(Map.of())).singleElement().asString().startsWith("returned, but was never decided");
        }

        @Test
        void acceptsReportedSuccessIfNothingWasWritten() {
            journal.failed(local, new IllegalStateException());

            assertThat(violations(Map.of())).isEmpty();
        }
    }

    @Nested
    class WithAKilledProcess {

        private static final String DEAD = "stock-1/7";

        private final Unit call = journal.open(global, Kind.CALL, "call");
        private final Unit execution = journal.open(call, Kind.CALL, "execution", DEAD);
        private final Unit remote = journal.open(execution, Kind.LOCAL, "local of the callee", DEAD);
        private final String half = journal.write(remote, STOCK);

        @BeforeEach
        void givenFailedCall() {
            journal.failed(call, new IllegalStateException("broken connection"));
            rows.put(mark, List.of(SHOP));
        }

        @Test
        void acceptsAbsenceOfTheKilledProcessRows() {
            assertThat(violationsWithout(DEAD)).isEmpty();
        }

        @Test
        void detectsRowOfUnfinishedWork() {
            rows.put(half, List.of(STOCK));

            assertThat(violationsWithout(DEAD)).singleElement().asString().startsWith("left behind: r-1");
        }

        @Test
        void detectsUnfinishedUnitsOfALiveProcess() {
            assertThat(violationsWithout("shop-1/8"))
                    .containsExactlyInAnyOrder("has not ended: execution", "has not ended: local of the callee");
        }

        @Test
        void requiresRowsOfFinishedWorkAfterACommit() {
            Unit responded = journal.open(global, Kind.CALL, "call before");
            Unit done = journal.open(responded, Kind.LOCAL, "local before", DEAD);
            journal.write(done, STOCK);
            journal.ended(done);
            journal.ended(responded);

            assertThat(violationsWithout(DEAD)).singleElement().asString().startsWith("lost: r-2");
        }

        @Test
        void requiresAllOrNothingFromAnInitiatorKilledDuringCommit() {
            Unit begun = journal.open(null, Kind.GLOBAL, "global of the dead", DEAD);
            journal.scope(begun, "01JDEAD", View.UNKNOWN);
            Unit its = journal.open(begun, Kind.LOCAL, "its local", DEAD);
            String first = journal.write(its, SHOP);
            Unit other = journal.open(begun, Kind.LOCAL, "its other local", DEAD);
            journal.write(other, WAREHOUSE);
            journal.ended(its);
            journal.ended(other);
            rows.put(first, List.of(SHOP));

            assertThat(violationsWithout(DEAD, Map.of(TX, Decision.COMMITTED, "01JDEAD", Decision.COMMITTED)))
                    .singleElement()
                    .asString()
                    .startsWith("lost: r-3");
            assertThat(violationsWithout(DEAD, COMMITTED))
                    .singleElement()
                    .asString()
                    .startsWith("left behind: r-2");
        }

        @Test
        void acceptsEitherOutcomeOfAnInterruptedIndependentTransaction() {
            Unit independent = journal.open(execution, Kind.LOCAL_NEW, "audit", DEAD);
            String one = journal.write(independent, STOCK);
            String other = journal.write(independent, STOCK);

            assertThat(violationsWithout(DEAD)).isEmpty();

            rows.put(one, List.of(STOCK));
            rows.put(other, List.of(STOCK));
            assertThat(violationsWithout(DEAD)).isEmpty();
        }

        @Test
        void detectsPartialCommitOfAnInterruptedIndependentTransaction() {
            Unit independent = journal.open(execution, Kind.LOCAL_NEW, "audit", DEAD);
            rows.put(journal.write(independent, STOCK), List.of(STOCK));
            journal.write(independent, STOCK);

            assertThat(violationsWithout(DEAD)).singleElement().asString().startsWith("lost: r-3");
        }

        private List<String> violationsWithout(String dead) {
            return violationsWithout(dead, COMMITTED);
        }

        private List<String> violationsWithout(String dead, Map<String, Decision> decisions) {
            return Oracle.verify(journal.history(Set.of(dead)), new Findings(rows, List.of(), decisions), false);
        }
    }

    @Test
    void detectsTransactionLeftPrepared() {
        rows.put(mark, List.of(SHOP));

        assertThat(Oracle.verify(journal.history(), new Findings(rows, List.of("gid"), COMMITTED), true))
                .containsExactly("still prepared: gid");
    }

    @Test
    void detectsUnfinishedUnit() {
        rows.put(mark, List.of(SHOP));
        journal.open(global, Kind.CALL, "call for ever");

        assertThat(violations(COMMITTED)).containsExactly("has not ended: call for ever");
    }

    private List<String> violations(Map<String, Decision> decisions) {
        return Oracle.verify(journal.history(), new Findings(rows, List.of(), decisions), false);
    }
}
