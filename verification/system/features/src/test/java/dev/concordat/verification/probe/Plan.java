package dev.concordat.verification.probe;

import dev.concordat.verification.probe.Step.End;
import java.util.List;

/**
 * One generated global transaction, as a tree of steps.
 *
 * @param seed the seed that generated it
 * @param steps the top-level steps
 * @param toleratesLostCalls whether it may commit without the calls that got no response
 * @param converses whether it is a conversation, whose calls share one open local transaction per database
 * @param end RETURN or THROW
 */
record Plan(long seed, List<Step> steps, boolean toleratesLostCalls, boolean converses, End end) {
    Plan {
        steps = List.copyOf(steps);
    }

    /** Whether the plan contains nothing that could prevent its commit. */
    boolean isHarmless() {
        return end == End.RETURN && steps.stream().flatMap(Step::all).allMatch(Step::isHarmless);
    }

    /** Returns a readable listing, with one line per step. */
    String printed() {
        StringBuilder text = new StringBuilder("seed " + seed + (toleratesLostCalls ? ", tolerates lost calls" : "")
                + (converses ? ", a conversation" : ""));
        steps.forEach(step -> print(step, 1, text));
        return text.append("\n  ").append(end).toString();
    }

    private static void print(Step step, int depth, StringBuilder text) {
        text.append('\n').append("  ".repeat(depth)).append(line(step));
        step.steps().forEach(inner -> print(inner, depth + 1, text));
    }

    private static String line(Step step) {
        return switch (step) {
            case Step.Write write -> "write " + write.store() + " by " + write.means();
            case Step.Local local ->
                "local " + local.store() + " " + local.boundary() + ", ends by " + local.end() + caught(local.caught());
            case Step.Call call ->
                "call " + call.service() + " by " + call.client() + " " + call.networkFault() + ", handled "
                        + call.handler() + ", answers " + call.response() + caught(call.caught());
            case Step.Parallel parallel -> "together by " + parallel.threads();
            case Step.Ticketing ticketing -> ticketing.operation().name();
            case Step.Retry repeated -> "fails first, then again";
            case Step.SeparateScope separateScope ->
                "global " + separateScope.scope() + (separateScope.fails() ? ", fails, caught" : "");
        };
    }

    private static String caught(boolean caught) {
        return caught ? ", caught" : "";
    }
}
