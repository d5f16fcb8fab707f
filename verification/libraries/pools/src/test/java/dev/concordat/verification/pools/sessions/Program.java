package dev.concordat.verification.pools.sessions;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one global transaction to one service.
 *
 * @param aborts whether the transaction ends with an abort
 * @param unreset the variables that the program leaves in a pooled session
 */
record Program(Setup setup, List<Step> steps, boolean aborts, Set<Variable> unreset) {

    /** Leaves out the steps that are invalid or meet a {@link Difference}, and ends the last call. */
    static Program of(Setup setup, List<Step> steps, boolean aborts) {
        ProgramBuilder builder = new ProgramBuilder(setup);
        steps.forEach(builder::offer);
        return builder.build(aborts);
    }

    /** Removes ever shorter runs of steps, for as long as the rest fails. */
    Program shrink(Predicate<Program> fails) {
        Program shortest = this;
        for (int length = steps.size() / 2; length > 0; ) {
            Program before = shortest;
            for (int start = shortest.steps.size() - length; start >= 0; start -= length) {
                Program candidate = shortest.without(start, length);
                if (candidate.steps.size() < shortest.steps.size() && fails.test(candidate)) {
                    shortest = candidate;
                }
            }
            length = length == 1 && !shortest.equals(before) ? 1 : length / 2;
        }
        return shortest;
    }

    private Program without(int start, int length) {
        List<Step> rest = new ArrayList<>(steps);
        rest.subList(Math.min(start, rest.size()), Math.min(start + length, rest.size()))
                .clear();
        return of(setup, rest, aborts);
    }

    /** Returns how the stack chooses the tenant of a connection that this step borrows. */
    @Nullable
    Step choiceAt(int index) {
        Step choice = setup.choice();
        for (Step step : steps.subList(0, index)) {
            if (choice != null && step.action() == Action.SWITCH_TENANT) {
                choice = new Step(choice.action(), choice.variable(), step.value());
            }
        }
        return choice;
    }

    /** Returns the index after the last step of the call that has this step. */
    int endOfCall(int start) {
        int last = start;
        while (!steps.get(last).action().endsCall()) {
            last++;
        }
        return last + 1;
    }
}
