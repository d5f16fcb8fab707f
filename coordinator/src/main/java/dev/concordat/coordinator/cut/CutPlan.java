package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.transaction.Effect;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides the steps of one cut, from the closing of the gate to the validation. Pure except for its own fields; not thread-safe.
 *
 * <p>The drain shows that all commits up to {@code firstIndex} were visible before the first snapshot. The validation shows that no
 * later commit was in any leader's log before the last snapshot. Safety rests on these two checks, not on the gate or a clock.
 */
final class CutPlan {

    /** The longest time that a commit is held back. It is below the starter's {@code hedge-after}. */
    static final long MAX_PAUSE_MILLIS = 250;

    /** The limit for a whole attempt, which matters while no commit is held back. */
    static final long TIMEOUT_MILLIS = 2_000;

    sealed interface Step permits Action, CutFailure {}

    enum Action implements Step {
        WAIT,
        /** Make delayed commit orders due. */
        DRAIN,
        /** Have the snapshots taken, then call {@link CutPlan#onExported}. */
        EXPORT,
        /** Open the gate, start a linearizable read, then call {@link CutPlan#onConfirmed}. */
        CONFIRM,
        SUCCEED
    }

    private enum Stage {
        CLOSING,
        APPLYING,
        DRAINING,
        EXPORTING,
        EXPORTED,
        CONFIRMING,
        CONFIRMED
    }

    private final CutScope scope;
    private final long term;
    private final long deadline;
    private final List<Long> commitIndexes = new ArrayList<>();
    private final List<CutScope.OpenBranch> undrained = new ArrayList<>();
    private Stage stage = Stage.CLOSING;
    private long firstIndex;
    private long lastIndex;

    CutPlan(CutScope scope, Observation node) {
        this.scope = scope;
        this.term = node.leadingTerm();
        this.deadline = node.now() + TIMEOUT_MILLIS;
    }

    void onApplied(long index, List<Effect> effects) {
        if (effects.stream().anyMatch(scope::isAffectedBy)) {
            commitIndexes.add(index);
        }
    }

    boolean isExporting() {
        return stage == Stage.EXPORTING;
    }

    void onExported() {
        advance(Stage.EXPORTING, Stage.EXPORTED);
    }

    void onConfirmed() {
        advance(Stage.CONFIRMING, Stage.CONFIRMED);
    }

    private void advance(Stage from, Stage to) {
        if (stage != from) {
            throw new IllegalStateException("a cut cannot go from " + stage + " to " + to);
        }
        stage = to;
    }

    /** Returns the next step, given how long the gate has been holding back a commit. */
    Step next(Observation node, long pauseMillis) {
        if (node.leadingTerm() != term) {
            return CutFailure.LEADER_CHANGED;
        }
        if (stage != Stage.EXPORTED && (pauseMillis >= MAX_PAUSE_MILLIS || node.now() >= deadline)) {
            return CutFailure.retryable("The cut timed out while waiting for " + awaited() + ": try again.");
        }
        return switch (stage) {
            case CLOSING -> {
                if (!node.quiet()) {
                    yield Action.WAIT;
                }
                firstIndex = node.lastIndex();
                stage = Stage.APPLYING;
                yield Action.DRAIN;
            }
            case APPLYING -> {
                if (node.appliedIndex() < firstIndex) {
                    yield Action.WAIT;
                }
                undrained.addAll(scope.openBranches(node.state()));
                stage = Stage.DRAINING;
                yield drain(node);
            }
            case DRAINING -> drain(node);
            case EXPORTING, CONFIRMING -> Action.WAIT;
            case EXPORTED -> {
                lastIndex = node.lastIndex();
                stage = Stage.CONFIRMING;
                yield Action.CONFIRM;
            }
            case CONFIRMED -> node.appliedIndex() < lastIndex ? Action.WAIT : validate();
        };
    }

    private Step drain(Observation node) {
        undrained.removeIf(branch -> branch.isExecuted(node));
        if (!undrained.isEmpty()) {
            return Action.WAIT;
        }
        stage = Stage.EXPORTING;
        return Action.EXPORT;
    }

    private Step validate() {
        return commitIndexes.stream().anyMatch(index -> firstIndex < index && index <= lastIndex)
                ? CutFailure.retryable("A transaction committed while the snapshots were taken: try again.")
                : Action.SUCCEED;
    }

    private String awaited() {
        return switch (stage) {
            case CLOSING, APPLYING, CONFIRMING, CONFIRMED -> "a majority of the coordinators";
            case DRAINING -> "participant '" + undrained.getFirst().branch().participant() + "' to execute its commits";
            case EXPORTING, EXPORTED -> "the snapshots of " + scope.participants();
        };
    }
}
