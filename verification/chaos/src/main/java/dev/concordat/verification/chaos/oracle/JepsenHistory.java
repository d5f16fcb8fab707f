package dev.concordat.verification.chaos.oracle;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Formats a history for Jepsen's checkers, one operation per line: {@code invoke}, then {@code ok}, {@code fail} (no
 * effect) or {@code info} (possible effect). A process has one call at a time, and makes no further call after an
 * {@code info}. Pure.
 */
final class JepsenHistory {

    private static final JsonMapper JSON = new JsonMapper();

    private JepsenHistory() {}

    /**
     * A call from invocation to completion.
     *
     * @param invokedNanos the time of invocation
     * @param returnedNanos the time of completion
     * @param type ok, fail or info
     * @param function the operation's name
     * @param input the value at invocation
     * @param output the value at completion
     * @param node the node that was called
     */
    record Call(
            long invokedNanos,
            long returnedNanos,
            String type,
            String function,
            @Nullable Object input,
            @Nullable Object output,
            String node) {}

    /** An EDN keyword, written as a string in JSON. */
    record Keyword(String name) {

        @Override
        public String toString() {
            return name;
        }
    }

    /** One line of the history. */
    record Event(
            long time,
            String type,
            int process,
            String function,
            @Nullable Object value,
            String node) {}

    /** Converts observations to calls, with the transaction as an independent key: {@code [id value]}. */
    static List<Call> calls(Collection<List<Observation>> byTransaction) {
        List<Call> calls = new ArrayList<>();
        for (List<Observation> observations : byTransaction) {
            for (Observation each : observations) {
                calls.add(new Call(
                        each.invokedNanos(),
                        each.returnedNanos(),
                        type(each.result()),
                        each.operation().name().toLowerCase(Locale.ROOT),
                        pair(each.transaction(), null),
                        pair(each.transaction(), keywordOf(each.result())),
                        each.node()));
            }
        }
        return calls;
    }

    /** Converts calls to events in time order. */
    static List<Event> events(Collection<Call> calls) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (Call call : calls) {
            endpoints.add(new Endpoint(call.invokedNanos(), false, call));
            endpoints.add(new Endpoint(call.returnedNanos(), true, call));
        }
        // At equal times, invocations sort before completions, so that no order between the calls is implied.
        endpoints.sort(Comparator.comparingLong(Endpoint::time).thenComparing(Endpoint::isEnd));
        Deque<Integer> free = new ArrayDeque<>();
        Map<Call, Deque<Integer>> running = new HashMap<>();
        int processes = 0;
        List<Event> events = new ArrayList<>();
        for (Endpoint endpoint : endpoints) {
            Call call = endpoint.call();
            Deque<Integer> callProcesses = running.computeIfAbsent(call, each -> new ArrayDeque<>());
            if (endpoint.isEnd()) {
                int process = callProcesses.removeFirst();
                events.add(
                        new Event(endpoint.time(), call.type(), process, call.function(), call.output(), call.node()));
                if (!call.type().equals("info")) {
                    free.push(process);
                }
            } else {
                int process = free.isEmpty() ? processes++ : free.pop();
                callProcesses.addLast(process);
                events.add(new Event(endpoint.time(), "invoke", process, call.function(), call.input(), call.node()));
            }
        }
        return events;
    }

    private record Endpoint(long time, boolean isEnd, Call call) {}

    /** Formats the events as EDN lines. */
    static List<String> edn(List<Event> events) {
        List<String> lines = new ArrayList<>();
        for (Event event : events) {
            lines.add("{:index %d, :time %d, :type :%s, :process %d, :f :%s, :value %s, :node %s}"
                    .formatted(
                            lines.size(),
                            event.time(),
                            event.type(),
                            event.process(),
                            event.function(),
                            edn(event.value()),
                            edn(event.node())));
        }
        return lines;
    }

    /** Formats the events as JSON lines. */
    static List<String> json(List<Event> events) {
        List<String> lines = new ArrayList<>();
        for (Event event : events) {
            Map<String, @Nullable Object> line = new LinkedHashMap<>();
            line.put("index", lines.size());
            line.put("time", event.time());
            line.put("type", event.type());
            line.put("process", event.process());
            line.put("f", event.function());
            line.put("value", plain(event.value()));
            line.put("node", event.node());
            lines.add(JSON.writeValueAsString(line));
        }
        return lines;
    }

    private static String type(ObservedResult result) {
        return switch (result) {
            case COMMITTED, ABORTED, ACTIVE, ABSENT, DECIDED, FORGOTTEN -> "ok";
            case REFUSED -> "fail";
            case UNKNOWN, UNEXPECTED -> "info";
        };
    }

    private static @Nullable Keyword keywordOf(ObservedResult result) {
        return type(result).equals("ok") ? new Keyword(result.name().toLowerCase(Locale.ROOT)) : null;
    }

    private static List<@Nullable Object> pair(String key, @Nullable Object value) {
        List<@Nullable Object> pair = new ArrayList<>();
        pair.add(key);
        pair.add(value);
        return pair;
    }

    private static String edn(@Nullable Object value) {
        if (value == null) {
            return "nil";
        }
        if (value instanceof Keyword keyword) {
            return ":" + keyword;
        }
        if (value instanceof List<?> list) {
            return "[" + String.join(" ", list.stream().map(JepsenHistory::edn).toList()) + "]";
        }
        if (value instanceof Map<?, ?> map) {
            return "{"
                    + String.join(
                            ", ",
                            map.entrySet().stream()
                                    .map(entry -> edn(entry.getKey()) + " " + edn(entry.getValue()))
                                    .toList())
                    + "}";
        }
        return value instanceof Number ? value.toString() : JSON.writeValueAsString(value.toString());
    }

    private static @Nullable Object plain(@Nullable Object value) {
        if (value instanceof Keyword keyword) {
            return keyword.name();
        }
        if (value instanceof List<?> list) {
            List<@Nullable Object> plain = new ArrayList<>();
            list.forEach(each -> plain.add(plain(each)));
            return plain;
        }
        if (value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> plain = new LinkedHashMap<>();
            map.forEach((key, each) -> plain.put(String.valueOf(key), plain(each)));
            return plain;
        }
        return value;
    }
}
