package dev.concordat.coordinator.lra;

import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An LRA as JSON. It has exactly the fields of Narayana's {@code LRAData}, into which clients read it. */
record LraView(
        String lraId,
        String clientId,
        String status,
        boolean topLevel,
        boolean recovering,
        long startTime,
        long finishTime,
        int httpStatus) {

    static LraView of(LraTree tree, Lra lra) {
        return of(tree, lra, recoveringIn(tree));
    }

    private static LraView of(LraTree tree, Lra lra, Set<String> recovering) {
        long deadline = lra.deadline() == Lra.NEVER ? 0 : lra.deadline();
        int httpStatus = switch (lra.status()) {
            case ACTIVE -> 204;
            case CLOSING, CANCELLING -> 202;
            case CLOSED, CANCELLED -> 200;
            case FAILED_TO_CLOSE, FAILED_TO_CANCEL -> 412;
        };
        return new LraView(
                tree.url(lra.id()),
                lra.clientId(),
                lra.status().wireName(),
                lra.parent() == null,
                lra.status().isEnding() || recovering.contains(lra.id()),
                lra.startedAt(),
                lra.isActive() ? deadline : lra.endedAt(),
                httpStatus);
    }

    static Stream<LraView> allOf(LraTree tree, Predicate<Lra> filter) {
        Set<String> recovering = recoveringIn(tree);
        return tree.lras().stream().filter(filter).map(lra -> of(tree, lra, recovering));
    }

    private static Set<String> recoveringIn(LraTree tree) {
        return CallbackPlan.pending(tree).stream()
                .map(callback -> callback.lra().id())
                .collect(Collectors.toSet());
    }
}
