package dev.concordat.verification.chaos.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class LinearizationTest {

    private final long seed = Long.getLong("seed", System.nanoTime());

    @Test
    void acceptsCommitObservedByAllLaterCalls() {
        assertRight(
                seen(Operation.BEGIN, 0, 1, ObservedResult.ACTIVE),
                seen(Operation.ENLIST, 2, 3, ObservedResult.ACTIVE),
                seen(Operation.COMMIT, 4, 9, ObservedResult.COMMITTED),
                seen(Operation.GET, 5, 6, ObservedResult.ACTIVE),
                seen(Operation.GET, 7, 8, ObservedResult.COMMITTED),
                seen(Operation.ENLIST, 10, 11, ObservedResult.DECIDED),
                seen(Operation.ABORT, 12, 13, ObservedResult.COMMITTED));
    }

    @Test
    void theDeadlineOfABegunTransactionMayAbortIt() {
        assertRight(
                seen(Operation.BEGIN, 0, 1, ObservedResult.ACTIVE), seen(Operation.GET, 2, 3, ObservedResult.ABORTED));
    }

    @Test
    void rejectsSpontaneousAbortOfATransactionThatNeverBegan() {
        assertWrong(
                seen(Operation.GET, 0, 1, ObservedResult.ABSENT), seen(Operation.GET, 2, 3, ObservedResult.ABORTED));
    }

    @Test
    void rejectsSuccessfulCommitAndSuccessfulAbort() {
        assertWrong(
                seen(Operation.COMMIT, 0, 10, ObservedResult.COMMITTED),
                seen(Operation.ABORT, 5, 20, ObservedResult.ABORTED));
    }

    @Test
    void rejectsStatusRegression() {
        assertWrong(
                seen(Operation.COMMIT, 0, 20, ObservedResult.COMMITTED),
                seen(Operation.GET, 1, 2, ObservedResult.COMMITTED),
                seen(Operation.GET, 3, 4, ObservedResult.ABSENT));
        assertWrong(
                seen(Operation.BEGIN, 0, 1, ObservedResult.ACTIVE),
                seen(Operation.COMMIT, 2, 20, ObservedResult.COMMITTED),
                seen(Operation.GET, 3, 4, ObservedResult.COMMITTED),
                seen(Operation.GET, 5, 6, ObservedResult.ACTIVE));
    }

    @Test
    void acceptsUndecidedReadThatOverlapsADecidedRead() {
        assertRight(
                seen(Operation.COMMIT, 0, 20, ObservedResult.COMMITTED),
                seen(Operation.GET, 3, 6, ObservedResult.ABSENT),
                seen(Operation.GET, 2, 5, ObservedResult.COMMITTED));
    }

    @Test
    void rejectsBeginAfterTheDecision() {
        assertWrong(
                seen(Operation.ABORT, 0, 1, ObservedResult.ABORTED),
                seen(Operation.BEGIN, 2, 3, ObservedResult.ACTIVE));
    }

    @Test
    void rejectsEnlistmentAfterTheDecision() {
        assertWrong(
                seen(Operation.BEGIN, 0, 1, ObservedResult.ACTIVE),
                seen(Operation.COMMIT, 2, 3, ObservedResult.COMMITTED),
                seen(Operation.ENLIST, 4, 5, ObservedResult.ACTIVE));
    }

    @Test
    void rejectsLossOfABegunTransaction() {
        assertWrong(
                seen(Operation.BEGIN, 0, 1, ObservedResult.ACTIVE),
                seen(Operation.COMMIT, 2, 3, ObservedResult.ABSENT));
    }

    @Test
    void callWithLostResponseMayTakeEffectLaterOrNever() {
        Observation lost = seen(Operation.COMMIT, 0, 1, ObservedResult.UNKNOWN);
        assertRight(lost);
        assertRight(
                lost,
                seen(Operation.GET, 2, 3, ObservedResult.ABSENT),
                seen(Operation.GET, 4, 5, ObservedResult.COMMITTED));
        assertRight(
                lost,
                seen(Operation.GET, 2, 3, ObservedResult.ABSENT),
                seen(Operation.ABORT, 4, 5, ObservedResult.ABORTED));
    }

    @Test
    void observedEffectOfACallWithLostResponseCannotBeUndone() {
        assertWrong(
                seen(Operation.COMMIT, 0, 1, ObservedResult.UNKNOWN),
                seen(Operation.GET, 2, 3, ObservedResult.COMMITTED),
                seen(Operation.GET, 4, 5, ObservedResult.ABSENT));
    }

    @Test
    void rejectsCommitThatWasNeverRequested() {
        assertWrong(
                seen(Operation.BEGIN, 0, 1, ObservedResult.ACTIVE),
                seen(Operation.GET, 2, 3, ObservedResult.COMMITTED));
        assertWrong(
                seen(Operation.COMMIT, 0, 1, ObservedResult.REFUSED),
                seen(Operation.GET, 2, 3, ObservedResult.COMMITTED));
        assertWrong(
                seen(Operation.GET, 0, 1, ObservedResult.COMMITTED),
                seen(Operation.COMMIT, 2, 3, ObservedResult.COMMITTED));
    }

    @Test
    void searchHandlesAHundredLostResponses() {
        List<Observation> calls = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            calls.add(seen(Operation.COMMIT, i, i + 1, ObservedResult.UNKNOWN));
            calls.add(seen(Operation.GET, i, i + 1, ObservedResult.ABSENT));
        }
        calls.add(seen(Operation.GET, 200, 201, ObservedResult.COMMITTED));
        assertThat(Linearization.findViolation(calls)).isEmpty();
        calls.add(seen(Operation.GET, 202, 203, ObservedResult.ABORTED));
        assertThat(Linearization.findViolation(calls)).isPresent();
    }

    @Test
    void acceptsEveryHistoryOfACorrectRegister() {
        for (int i = 0; i < 3_000; i++) {
            SplittableRandom random = new SplittableRandom(seed + i);
            List<Observation> calls =
                    SimulatedRegister.run(random.nextInt(2, 40), random, SimulatedRegister.Fault.NONE);

            assertThat(Linearization.findViolation(calls))
                    .as("-Dseed=%d %s", seed + i, calls)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void detectsEveryFaultyRegister(SimulatedRegister.Fault fault) {
        int found = 0;
        for (int i = 0; i < 2_000; i++) {
            SplittableRandom random = new SplittableRandom(seed + i);
            found += Linearization.findViolation(SimulatedRegister.run(12, random, fault))
                            .isPresent()
                    ? 1
                    : 0;
        }
        assertThat(found).as("-Dseed=%d", seed).isGreaterThan(20);
    }

    /**
     * Replaces one response with another. Most such histories are invalid, and the search must reject exactly those.
     */
    @Test
    void searchAgreesWithBruteForce() {
        Map<ObservedResult, Integer> violations = new EnumMap<>(ObservedResult.class);
        for (int i = 0; i < 3_000; i++) {
            SplittableRandom random = new SplittableRandom(seed + i);
            List<Observation> calls = SimulatedRegister.run(random.nextInt(2, 6), random, SimulatedRegister.Fault.NONE);
            ObservedResult flipped = flip(calls, random);

            boolean explained = BruteForceChecker.isLinearizable(calls);
            assertThat(Linearization.findViolation(calls).isEmpty())
                    .as("-Dseed=%d %s", seed + i, calls)
                    .isEqualTo(explained);
            if (!explained) {
                violations.merge(flipped, 1, Integer::sum);
            }
        }
        assertThat(violations.keySet()).containsExactlyInAnyOrderElementsOf(FLIPPED);
    }

    private static final EnumSet<ObservedResult> FLIPPED = EnumSet.of(
            ObservedResult.COMMITTED,
            ObservedResult.ABORTED,
            ObservedResult.ACTIVE,
            ObservedResult.ABSENT,
            ObservedResult.DECIDED);

    private static ObservedResult flip(List<Observation> calls, SplittableRandom random) {
        int at = random.nextInt(calls.size());
        Observation call = calls.get(at);
        List<ObservedResult> others = FLIPPED.stream()
                .filter(observedResult -> observedResult != call.result())
                .toList();
        ObservedResult other = others.get(random.nextInt(others.size()));
        calls.set(at, seen(call.operation(), call.invokedNanos(), call.returnedNanos(), other));
        return other;
    }

    private static void assertRight(Observation... calls) {
        assertThat(Linearization.findViolation(List.of(calls))).isEmpty();
        assertThat(BruteForceChecker.isLinearizable(List.of(calls))).isTrue();
    }

    private static void assertWrong(Observation... calls) {
        assertThat(Linearization.findViolation(List.of(calls)))
                .hasValueSatisfying(text -> assertThat(text).contains("no order of the calls"));
        assertThat(BruteForceChecker.isLinearizable(List.of(calls))).isFalse();
    }

    private static Observation seen(Operation operation, long invoked, long returned, ObservedResult observedResult) {
        return new Observation("01J", operation, "n1", invoked, returned, observedResult, "");
    }
}
