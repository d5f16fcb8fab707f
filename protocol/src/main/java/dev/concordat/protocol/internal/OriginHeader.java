package dev.concordat.protocol.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The request header {@value #NAME}: {@code "Orders.place";initiator="orders"} (ADR 102). For a batch it has one item per distinct
 * origin, with the positions of its commits: {@code "Orders.place";initiator="orders";commits="0 2"}.
 */
public final class OriginHeader {

    public static final String NAME = "Concordat-Origin";

    private static final String INITIATOR = "initiator";
    private static final String LABEL = "label";
    private static final String COMMITS = "commits";

    private OriginHeader() {}

    /** Returns the header of a request about one transaction; no header for null. */
    public static Map<String, String> of(@Nullable Origin origin) {
        if (origin == null) {
            return Map.of();
        }
        String label = origin.label() == null ? "" : ";" + LABEL + "=" + quote(origin.label());
        return Map.of(NAME, quote(origin.name()) + ";" + INITIATOR + "=" + quote(origin.initiator()) + label);
    }

    private static String quote(String name) {
        return StructuredField.quote(DisplayNames.encode(name));
    }

    /**
     * Returns the header of a batch; no header if no commit has an origin.
     *
     * @param values the value that each commit would have in a request of its own; empty for a commit without an origin
     */
    public static Map<String, String> ofBatch(List<String> values) {
        Map<String, StringJoiner> positions = new LinkedHashMap<>();
        for (int i = 0; i < values.size(); i++) {
            if (!values.get(i).isEmpty()) {
                positions
                        .computeIfAbsent(values.get(i), value -> new StringJoiner(" "))
                        .add(Integer.toString(i));
            }
        }
        StringJoiner items = new StringJoiner(", ");
        positions.forEach((value, commits) -> items.add(value + ";" + COMMITS + "=\"" + commits + "\""));
        return positions.isEmpty() ? Map.of() : Map.of(NAME, items.toString());
    }

    /** Reads the header of a request about one transaction. Returns null if it is absent or malformed. */
    public static @Nullable Origin read(@Nullable String value) {
        return value == null ? null : read(value, 1).get(0);
    }

    /**
     * Returns the origin of each commit of a batch, or null for a commit without one. An item without positions applies to all
     * commits. Never throws, because a name must not fail a commit: a malformed value names no commit.
     */
    public static List<@Nullable Origin> read(@Nullable String value, int commits) {
        List<@Nullable Origin> origins = new ArrayList<>(Collections.<@Nullable Origin>nCopies(commits, null));
        try {
            StructuredField field = new StructuredField(value == null ? "" : value);
            for (boolean more = !field.isAtEnd(); more; more = field.nextMember()) {
                readItem(field, origins);
            }
        } catch (IllegalArgumentException malformed) {
            Collections.fill(origins, null);
        }
        return origins;
    }

    private static void readItem(StructuredField field, List<@Nullable Origin> origins) {
        String name = field.string();
        Map<String, Object> parameters = field.parameters();
        Origin origin = parameters.get(INITIATOR) instanceof String initiator
                ? Origin.of(DisplayNames.decode(initiator), DisplayNames.decode(name))
                : null;
        if (origin != null && parameters.get(LABEL) instanceof String label) {
            origin = origin.withLabel(DisplayNames.decode(label));
        }
        Object positions = parameters.get(COMMITS);
        if (positions == null) {
            Collections.fill(origins, origin);
            return;
        }
        for (String position : positions.toString().split(" ", -1)) {
            int index = Integer.parseInt(position);
            if (index < 0 || index >= origins.size()) {
                throw new IllegalArgumentException("the batch has no commit at position " + index);
            }
            origins.set(index, origin);
        }
    }
}
