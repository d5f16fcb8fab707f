package dev.concordat.participant.internal.feature.json;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the stored fields that no class reads were removed, or have lost their data to a rename. Without a {@link StoredSchema},
 * it infers from what the classes write now whether a field was computed, and whether a missing one was omitted.
 */
final class UnreadFields {

    private static final Set<Object> BLANKS = Set.of(JsonCensus.token(null), JsonCensus.token(0), false);

    /**
     * A stored object.
     *
     * @param unread the fields that its class does not read, with their values
     * @param missing the fields of its class that it lacks
     * @param state the Java fields of its class, if some of them are not read
     * @param exact whether the schema shows that the unread fields held data, and that the missing ones are new
     * @param isRestoredBy whether a getter returns its stored value once a missing field has that value
     */
    record Gap(
            String path,
            Map<String, @Nullable Object> unread,
            List<String> missing,
            List<String> state,
            boolean exact,
            BiPredicate<String, String> isRestoredBy) {}

    private record Missing(String path, String name, boolean exact) {}

    private final JsonCensus stored;
    private final JsonCensus written;
    private final Supplier<JsonCensus> plain;
    private final BooleanSupplier getterFailed;
    private final List<Gap> gaps = new ArrayList<>();
    private final Set<Missing> missing = new LinkedHashSet<>();
    private final Map<String, Integer> storedFields = new HashMap<>();

    /** Takes the stored document, and what its value writes with all fields and with the application's settings. */
    UnreadFields(JsonCensus stored, JsonCensus written, Supplier<JsonCensus> plain, BooleanSupplier getterFailed) {
        this.stored = stored;
        this.written = written;
        this.plain = plain;
        this.getterFailed = getterFailed;
    }

    void add(Gap gap) {
        gaps.add(gap);
        gap.missing().forEach(name -> missing.add(new Missing(gap.path(), name, gap.exact())));
    }

    /** Counts a stored field under its current path, in which aliases are resolved. */
    void count(String path) {
        storedFields.merge(path, 1, Integer::sum);
    }

    Optional<String> findLoss() {
        return gaps.stream()
                .sorted(Comparator.comparing(Gap::path))
                .flatMap(gap -> gap.unread().keySet().stream().flatMap(field -> findLoss(gap, field).stream()))
                .findFirst();
    }

    private Optional<String> findLoss(Gap gap, String field) {
        String path = gap.path() + "." + field;
        boolean computed = written.fieldsAt(gap.path()).getOrDefault(field, 0) >= storedFields.getOrDefault(path, 0);
        if (computed && !hasLostItsValue(gap, field)) {
            return Optional.empty();
        }
        List<String> names = missing.stream()
                .filter(each -> computed
                        ? isNew(each)
                                || (gap.missing().contains(each.name())
                                        && gap.isRestoredBy().test(field, each.name()))
                        : mayReplace(gap, field, each))
                .map(each -> each.path().equals(gap.path()) ? each.name() : each.path() + "." + each.name())
                .distinct()
                .sorted()
                .toList();
        if (!names.isEmpty()) {
            return Optional.of("it has the unknown " + path + " and lacks " + String.join(", ", names));
        }
        return computed && heldData(gap, field)
                ? Optional.of("the field " + path + " is no longer read")
                : Optional.empty();
    }

    /** A getter that was always computed may return another value, but rarely none. */
    private boolean hasLostItsValue(Gap gap, String field) {
        Object value = gap.unread().get(field);
        Object token = JsonCensus.token(value);
        Map<Object, Integer> values = written.valuesOf(field);
        return value != null
                && values.getOrDefault(token, 0) < stored.valuesOf(field).getOrDefault(token, 0)
                && (gap.exact() || BLANKS.containsAll(values.keySet()));
    }

    /** A computed number or flag, such as {@code isValid()}, can turn blank with time. */
    private static boolean heldData(Gap gap, String field) {
        Object value = gap.unread().get(field);
        return gap.exact() || gap.state().contains(field) || (!gap.state().isEmpty() && !(value instanceof Boolean));
    }

    /** Older starters omitted what the application's mapper omits, so only other fields are certainly new. */
    private boolean isNew(Missing field) {
        return field.exact()
                || plain.get().fieldsAt(field.path()).getOrDefault(field.name(), 0)
                        > storedFields.getOrDefault(field.path() + "." + field.name(), 0);
    }

    /** An unchanged class has unknown fields too, if it has an any-getter or a getter that fails. */
    private boolean mayReplace(Gap gap, String unknown, Missing field) {
        if (gap.exact() && field.exact()) {
            return true;
        }
        boolean stillWritten = plain.get().fieldsAt(gap.path()).containsKey(unknown);
        boolean near = field.name().equals(unknown)
                || (field.path().equals(gap.path()) && gap.missing().contains(field.name()));
        return near
                ? isNew(field) || !stillWritten || written.fieldsAt(gap.path()).containsKey(unknown)
                : isNew(field) && !stillWritten && !getterFailed.getAsBoolean();
    }
}
