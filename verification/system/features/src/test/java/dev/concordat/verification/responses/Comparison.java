package dev.concordat.verification.responses;

import dev.concordat.verification.responses.app.Action;
import dev.concordat.verification.responses.app.Observation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The results of one program outside and inside a global transaction. */
record Comparison(Program program, Server server, Server.Result outside, Server.Result inside) {

    /** These describe the connection and the time, and not the response. */
    private static final Set<String> IGNORED_HEADERS = Set.of("date", "connection", "keep-alive");

    /**
     * One value that differs.
     *
     * @param position the index of the step after which the handler saw it, or the number of steps if the caller did
     */
    record Mismatch(int position, String aspect, String outside, String inside) {

        boolean is(String... aspects) {
            return List.of(aspects).contains(aspect);
        }
    }

    /** A step with the state of the response around it, outside the transaction. */
    record Event(int position, Action action, Observation before, Observation after) {

        boolean is(Action.Kind... kinds) {
            return List.of(kinds).contains(action.kind());
        }

        boolean is(Action... actions) {
            return List.of(actions).contains(action);
        }

        boolean isRejected() {
            return !after.exception().isEmpty();
        }
    }

    List<Mismatch> mismatches() {
        List<Mismatch> found = new ArrayList<>();
        for (int i = 0; i < program.steps().size(); i++) {
            int step = i;
            compare(found, i, "exception", result -> result.trace().get(step).exception());
            compare(found, i, "isCommitted", result -> result.trace().get(step).committed());
            compare(found, i, "getStatus", result -> result.trace().get(step).status());
            compare(
                    found,
                    i,
                    "getCharacterEncoding",
                    result -> result.trace().get(step).charset());
            compare(found, i, "getHeaders", result -> result.trace().get(step).header());
        }
        int end = program.steps().size();
        compare(found, end, "status", result -> result.response().status());
        compare(found, end, "failed send", result -> result.aftermath().failedSend());
        String work = inside.response().status() < 400 ? "KEPT" : "UNDONE";
        if (!inside.aftermath().work().equals(work)) {
            found.add(new Mismatch(end, "work", work, inside.aftermath().work()));
        }
        compare(found, end, "intact", result -> result.response().intact());
        compare(found, end, "body", result -> result.response().body());
        Set<String> names = new TreeSet<>(outside.response().headers().keySet());
        names.addAll(inside.response().headers().keySet());
        names.removeAll(IGNORED_HEADERS);
        names.forEach(name ->
                compare(found, end, name, result -> result.response().headers().get(name)));
        return found;
    }

    private void compare(
            List<Mismatch> found, int position, String aspect, Function<Server.Result, @Nullable Object> value) {
        Object expected = value.apply(outside);
        Object actual = value.apply(inside);
        if (!Objects.equals(expected, actual) && !isSameContentType(aspect, expected, actual)) {
            found.add(new Mismatch(position, aspect, describe(expected), describe(actual)));
        }
    }

    /** Case and spaces have no meaning in a content type. */
    private static boolean isSameContentType(String aspect, @Nullable Object expected, @Nullable Object actual) {
        return aspect.equals("content-type")
                && describe(expected)
                        .replace(" ", "")
                        .equalsIgnoreCase(describe(actual).replace(" ", ""));
    }

    private static String describe(@Nullable Object value) {
        String text = Objects.toString(value, "");
        return text.length() <= 60
                ? text
                : text.length() + " bytes that end with " + text.substring(text.length() - 20);
    }

    /** Whether such an event has happened by the time of the mismatch. */
    boolean follows(Mismatch mismatch, Predicate<Event> condition) {
        return events().stream().limit(mismatch.position() + 1L).anyMatch(condition);
    }

    /** Whether the handler has seen the mismatch directly after such an event. */
    boolean isAt(Mismatch mismatch, Predicate<Event> condition) {
        return events().stream().skip(mismatch.position()).limit(1).anyMatch(condition);
    }

    private List<Event> events() {
        List<Observation> trace = outside.trace();
        return IntStream.range(0, trace.size())
                .mapToObj(i -> new Event(
                        i,
                        program.steps().get(i).action(),
                        i == 0 ? Observation.INITIAL : trace.get(i - 1),
                        trace.get(i)))
                .toList();
    }
}
