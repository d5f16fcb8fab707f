package dev.concordat.verification.responses;

import dev.concordat.verification.responses.app.HandlerStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The steps of a handler, and the HTTP method of its request. */
record Program(String method, List<HandlerStep> steps) {

    /** Removes steps for as long as the program still fails. */
    Program shrink(Predicate<Program> fails) {
        Optional<Program> smaller = simplifications().filter(fails).findFirst();
        return smaller.map(program -> program.shrink(fails)).orElse(this);
    }

    /** Includes pairs of steps, because a declared length and its write make sense only together. */
    private Stream<Program> simplifications() {
        Stream<Program> withGet = method.equals("GET") ? Stream.of() : Stream.of(new Program("GET", steps));
        List<Program> shorter = withoutOneStep();
        return Stream.of(withGet, shorter.stream(), shorter.stream().flatMap(each -> each.withoutOneStep().stream()))
                .flatMap(each -> each)
                .distinct();
    }

    private List<Program> withoutOneStep() {
        return IntStream.range(0, steps.size())
                .mapToObj(index -> {
                    List<HandlerStep> rest = new ArrayList<>(steps);
                    rest.remove(index);
                    return new Program(method, rest);
                })
                .toList();
    }

    @Override
    public String toString() {
        return method + " " + HandlerStep.format(steps);
    }
}
