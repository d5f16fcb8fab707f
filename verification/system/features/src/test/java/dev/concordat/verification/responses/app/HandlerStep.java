package dev.concordat.verification.responses.app;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One statement of a handler. */
public record HandlerStep(Action action, String argument) {

    private static final String SEPARATOR = ", ";

    public static HandlerStep of(Action action, Object argument) {
        return new HandlerStep(action, argument.toString());
    }

    /** Reads the result of {@link #format}. */
    public static List<HandlerStep> parse(String steps) {
        return Stream.of(steps.split(SEPARATOR))
                .filter(step -> !step.isEmpty())
                .map(step -> step.split("[()]", -1))
                .map(parts -> new HandlerStep(Action.valueOf(parts[0]), parts[1]))
                .toList();
    }

    public static String format(List<HandlerStep> steps) {
        return steps.stream().map(HandlerStep::toString).collect(Collectors.joining(SEPARATOR));
    }

    public int number() {
        return Integer.parseInt(argument);
    }

    @Override
    public String toString() {
        return action + "(" + argument + ")";
    }
}
