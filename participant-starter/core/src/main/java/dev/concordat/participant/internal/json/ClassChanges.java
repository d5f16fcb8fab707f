package dev.concordat.participant.internal.json;

import dev.concordat.protocol.internal.json.Json;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds stored data that a changed class has lost. It compares the stored JSON with the JSON of the value that was read from it, so it
 * works with any mapper, annotation and deserializer. Values are counted by field name, because sets may come back in another order.
 *
 * <p>A difference is harmless if it comes from an alias or a computed getter. To tell, the document is read again with a probe in that
 * field: a field that the class reads either rejects the probe or returns it.
 */
final class ClassChanges {

    private static final Json DOCUMENTS = Json.wire().withAllFields();

    private static final String PROBE = "concordat-probe";
    private static final List<Object> INVALID = List.of(List.of(List.of(PROBE, PROBE), PROBE), PROBE);

    /** Objects that look alike may have different classes. The limit keeps a long list from taking quadratic time. */
    private static final int MAX_CHECKS_PER_SHAPE = 16;

    private enum Token {
        NULL,
        OBJECT,
        ARRAY
    }

    /** One value of the stored document, and the means to replace it. */
    private record Slot(String path, String name, @Nullable Object value, Consumer<@Nullable Object> replace) {}

    private final Function<String, @Nullable Object> reader;
    private final Function<@Nullable Object, String> writer;
    private final Map<String, Map<Object, Integer>> stored = new HashMap<>();
    private final Map<String, Map<Object, Integer>> current = new LinkedHashMap<>();

    private final Set<String> storedPaths = new HashSet<>();
    private final Set<String> currentPaths = new HashSet<>();

    /** The number of checked objects, by their fields and differences. */
    private final Map<List<Object>, Integer> checked = new HashMap<>();

    /** The text fields with few distinct values that were checked, by the same key. */
    private final Map<List<Object>, Set<String>> checkedTypeIds = new HashMap<>();

    private @Nullable Object document;

    private ClassChanges(Function<String, @Nullable Object> reader, Function<@Nullable Object, String> writer) {
        this.reader = reader;
        this.writer = writer;
    }

    /** Describes the first renamed or retyped field. It omits the values, which may be personal data. */
    static Optional<String> find(
            String storedText,
            String currentText,
            Function<String, @Nullable Object> reader,
            Function<@Nullable Object, String> writer) {
        return storedText.equals(currentText)
                ? Optional.empty()
                : new ClassChanges(reader, writer).compare(storedText, currentText);
    }

    private Optional<String> compare(String storedText, String currentText) {
        document = DOCUMENTS.readNullable(storedText, Object.class);
        Slot root = new Slot("$", "", document, value -> document = value);
        count(stored, root, storedPaths::add);
        count(current, parse(currentText), currentPaths::add);
        return check(List.of(root), null);
    }

    private static Slot parse(String text) {
        return new Slot("$", "", DOCUMENTS.readNullable(text, Object.class), value -> {});
    }

    private static void count(Map<String, Map<Object, Integer>> counts, Slot slot, Consumer<String> paths) {
        counts.computeIfAbsent(slot.name(), key -> new HashMap<>()).merge(token(slot.value()), 1, Integer::sum);
        paths.accept(slot.path());
        slots(slot).forEach(part -> count(counts, part, paths));
    }

    /** Checks the fields of one object, or the elements of one array, and then their contents. */
    private Optional<String> check(List<Slot> slots, @Nullable Map<String, @Nullable Object> object) {
        List<Slot> lost = slots.stream()
                .filter(slot -> exceeds(stored, current, slot.name(), token(slot.value())))
                .toList();
        if (!lost.isEmpty() && needsCheck(lost, object == null ? Map.of() : object)) {
            Optional<String> change = findRetyped(lost)
                    .or(() -> object == null
                            ? Optional.empty()
                            : findRenamed(lost, object).or(() -> findRenamedBehindGetter(lost, object)));
            if (change.isPresent()) {
                return change;
            }
        }
        return slots.stream()
                .flatMap(slot -> findMerged(slot).or(() -> check(slots(slot), fields(slot.value()))).stream())
                .findFirst();
    }

    /** Beyond the limit, an object is checked only if it may have a type id that the earlier ones lacked. */
    private boolean needsCheck(List<Slot> lost, Map<String, @Nullable Object> object) {
        List<Object> shape = List.of(
                lost.stream()
                        .map(slot -> Map.entry(slot.name(), currentPaths.contains(slot.path())))
                        .distinct()
                        .toList(),
                Set.copyOf(object.keySet()));
        List<String> typeIds = object.entrySet().stream()
                .filter(field -> field.getValue() instanceof String
                        && stored.getOrDefault(field.getKey(), Map.of()).size() <= MAX_CHECKS_PER_SHAPE)
                .map(field -> field.getKey() + "=" + field.getValue())
                .toList();
        boolean hasNewTypeId =
                checkedTypeIds.computeIfAbsent(shape, key -> new HashSet<>()).addAll(typeIds);
        return checked.merge(shape, 1, Integer::sum) <= MAX_CHECKS_PER_SHAPE || hasNewTypeId;
    }

    private Optional<String> findRetyped(List<Slot> lost) {
        Set<String> seen = new HashSet<>();
        return lost.stream()
                .filter(slot -> seen.add(slot.name()) && surplus(slot.name()) <= 0 && isConverted(slot) && isRead(slot))
                .map(slot -> "the field " + slot.path() + " has another type or cannot hold its stored value")
                .findFirst();
    }

    private Optional<String> findRenamed(List<Slot> lost, Map<String, @Nullable Object> object) {
        // A field that has moved to another object leaves the count of its name unchanged.
        List<Slot> gone = lost.stream()
                .filter(slot -> surplus(slot.name()) > 0 || (!currentPaths.contains(slot.path()) && !isRead(slot)))
                .toList();
        if (gone.isEmpty()) {
            return Optional.empty();
        }
        List<String> missing = current.keySet().stream()
                .filter(name -> !object.containsKey(name)
                        && (!gained(name).isEmpty() || isNewSibling(lost.get(0), name))
                        && isRead(name, object))
                .toList();
        // Probing each key of a removed map would take quadratic time.
        List<String> unknown = missing.isEmpty()
                ? List.of()
                : gone.stream().filter(slot -> !isRead(slot)).map(Slot::path).toList();
        // Each of the other fields that are gone has filled a missing one, as its alias.
        return !unknown.isEmpty() && missing.size() > gone.size() - unknown.size()
                ? Optional.of(
                        "it has the unknown " + String.join(", ", unknown) + " and lacks " + String.join(", ", missing))
                : gone.stream().flatMap(slot -> findMoved(slot).stream()).findFirst();
    }

    /** Finds an unknown field's name at a new path, with another value. */
    private Optional<String> findMoved(Slot slot) {
        return gained(slot.name()).isEmpty()
                ? Optional.empty()
                : currentPaths.stream()
                        .filter(path -> path.endsWith("." + slot.name()) && !storedPaths.contains(path))
                        .findFirst()
                        .filter(path -> !isRead(slot))
                        .map(path -> "it has the unknown " + slot.path() + " and lacks " + path);
    }

    /** Finds a renamed field that has kept its old getter: that getter returns the stored value once the new field has it. */
    private Optional<String> findRenamedBehindGetter(List<Slot> lost, Map<String, @Nullable Object> object) {
        for (String name : current.keySet()) {
            if (object.containsKey(name)
                    || !isNewSibling(lost.get(0), name)
                    || gained(name).isEmpty()) {
                continue;
            }
            for (Slot slot : lost) {
                boolean restored = currentPaths.contains(slot.path())
                        && holdsWith(
                                new Slot("", name, null, value -> object.put(name, value)),
                                slot.value(),
                                counts -> exceeds(counts, current, slot.name(), token(slot.value())));
                object.remove(name);
                if (restored && !isRead(slot)) {
                    return Optional.of("it has the unknown " + slot.path() + " and lacks " + name);
                }
            }
        }
        return Optional.empty();
    }

    /** Finds a list with duplicates that has become a set. */
    private Optional<String> findMerged(Slot slot) {
        String name = slot.name() + "[*]";
        if (!(slot.value() instanceof List<?> list)
                || !currentPaths.contains(slot.path() + "[*]")
                || surplus(name) <= 0) {
            return Optional.empty();
        }
        List<?> distinct = list.stream().distinct().toList();
        return distinct.size() < list.size()
                        && checked.merge(List.of(slot.path()), 1, Integer::sum) <= MAX_CHECKS_PER_SHAPE
                        && holdsWith(slot, distinct, counts -> total(counts, name) == total(current, name))
                        && isRead(slot)
                ? Optional.of("the field " + slot.path() + " has another type, which drops duplicates")
                : Optional.empty();
    }

    /** Whether the slot's object has gained a field of this name. */
    private boolean isNewSibling(Slot slot, String name) {
        String path =
                slot.path().substring(0, slot.path().length() - slot.name().length()) + name;
        return currentPaths.contains(path) && !storedPaths.contains(path);
    }

    /** Reads the document with another value in the slot, and tests the counts of the result. */
    private boolean holdsWith(Slot slot, @Nullable Object value, Predicate<Map<String, Map<Object, Integer>>> test) {
        slot.replace().accept(value);
        try {
            Map<String, Map<Object, Integer>> counts = new HashMap<>();
            count(counts, parse(writer.apply(reader.apply(DOCUMENTS.write(document)))), path -> {});
            return test.test(counts);
        } catch (RuntimeException rejected) {
            return false;
        } finally {
            slot.replace().accept(slot.value());
        }
    }

    /** Whether one of the values that are new under the slot's name is a lossy conversion of its value. */
    private boolean isConverted(Slot slot) {
        Object token = token(slot.value());
        List<Object> gained = gained(slot.name());
        if (token == Token.NULL) {
            return gained.contains(false) || gained.contains(BigDecimal.ZERO);
        }
        if (gained.contains(Token.NULL)) {
            return true;
        }
        // An object and its id replace each other under @JsonIdentityInfo. Any other such conversion needs an explicit
        // creator.
        if (token == Token.OBJECT || gained.contains(Token.OBJECT)) {
            return gained.contains(Token.ARRAY);
        }
        if (token == Token.ARRAY || gained.stream().noneMatch(token.getClass()::isInstance)) {
            return true;
        }
        if (token instanceof BigDecimal number) {
            return number.scale() > 0
                    || gained.stream()
                            .anyMatch(each ->
                                    each instanceof BigDecimal other && other.floatValue() == number.floatValue());
        }
        // A time was cut to a date, or an unknown constant became the default. Another format of the same value is no
        // loss.
        return token instanceof String text
                && (gained.stream().anyMatch(each -> each instanceof String other && text.startsWith(other))
                        || isSwallowed(slot, PROBE));
    }

    /** Returns the values that are new under this name. */
    private List<Object> gained(String name) {
        return current.getOrDefault(name, Map.of()).keySet().stream()
                .filter(each -> exceeds(current, stored, name, each))
                .toList();
    }

    private boolean isRead(Slot slot) {
        return !isSwallowed(slot, INVALID);
    }

    private boolean isRead(String name, Map<String, @Nullable Object> object) {
        boolean read = isRead(new Slot("", name, null, value -> object.put(name, value)));
        object.remove(name);
        return read;
    }

    /** Whether the class neither rejects nor keeps the probe. */
    private boolean isSwallowed(Slot slot, Object probe) {
        slot.replace().accept(probe);
        try {
            return !writer.apply(reader.apply(DOCUMENTS.write(document))).contains(PROBE);
        } catch (RuntimeException rejected) {
            return false;
        } finally {
            slot.replace().accept(slot.value());
        }
    }

    /** Returns how many more fields of this name were stored than the value has. */
    private int surplus(String name) {
        return total(stored, name) - total(current, name);
    }

    private static int total(Map<String, Map<Object, Integer>> counts, String name) {
        return counts.getOrDefault(name, Map.of()).values().stream().reduce(0, Integer::sum);
    }

    private static boolean exceeds(
            Map<String, Map<Object, Integer>> counts,
            Map<String, Map<Object, Integer>> others,
            String name,
            Object token) {
        return counts.getOrDefault(name, Map.of()).getOrDefault(token, 0)
                > others.getOrDefault(name, Map.of()).getOrDefault(token, 0);
    }

    private static Object token(@Nullable Object value) {
        if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
            return new BigDecimal(value.toString()).stripTrailingZeros();
        }
        return value == null
                ? Token.NULL
                : value instanceof Map ? Token.OBJECT : value instanceof List ? Token.ARRAY : value;
    }

    @SuppressWarnings("unchecked") // A parsed document has mutable maps and lists of any value.
    private static List<Slot> slots(Slot parent) {
        List<Slot> slots = new ArrayList<>();
        Map<String, @Nullable Object> object = fields(parent.value());
        if (object != null) {
            object.forEach((name, value) ->
                    slots.add(new Slot(parent.path() + "." + name, name, value, other -> object.put(name, other))));
        } else if (parent.value() instanceof List<?> list) {
            List<@Nullable Object> elements = (List<@Nullable Object>) list;
            IntStream.range(0, elements.size())
                    .forEach(i -> slots.add(new Slot(
                            parent.path() + "[*]",
                            parent.name() + "[*]",
                            elements.get(i),
                            other -> elements.set(i, other))));
        }
        return slots;
    }

    @SuppressWarnings("unchecked") // A parsed document has mutable maps and lists of any value.
    private static @Nullable Map<String, @Nullable Object> fields(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? (Map<String, @Nullable Object>) map : null;
    }
}
