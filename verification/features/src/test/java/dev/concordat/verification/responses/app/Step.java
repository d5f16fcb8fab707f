package dev.concordat.verification.responses.app;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One statement of a handler. */
public record Step(Action action, String argument) {

    private static final String SEPARATOR = ", ";

    public static Step of(Action action, Object argument) {
        return new Step(action, argument.toString());
    }

    /** Reads the result of {@link #format}. */
    public static List<Step> parse(String steps) {
        return Stream.of(steps.split(SEPARATOR))
                .filter(step -> !step.isEmpty())
                .map(step -> step.split("[()]", -1))
                .map(parts -> new Step(Action.valueOf(parts[0]), parts[1]))
                .toList();
    }

    public static String format(List<Step> steps) {
        return steps.stream().map(Step::toString).collect(Collectors.joining(SEPARATOR));
    }

    public int number() {
        return Integer.parseInt(argument);
    }

    @Override
    public String toString() {
        return action + "(" + argument + ")";
    }
}
