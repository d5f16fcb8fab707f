package dev.concordat.participant.internal.feature.json;

import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonInspector.ObjectLayout;
import dev.concordat.protocol.internal.json.JsonInspector.ReadProperty;
import dev.concordat.protocol.internal.json.JsonInspector.Trace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * The fields that a document's classes read when it was stored. The JSON alone does not show which fields were computed or omitted, their
 * types, or the meaning of a position in an array.
 *
 * @param hash of the JSON, because the schema does not apply to a document that an operator has edited
 * @param classes the {@linkplain #describe type} of each field
 * @param objects for each object, its index in {@code classes}; -1 if it was a map or had a custom deserializer
 * @param arrays the fields of the classes that are written as arrays, in order, by the name of the class
 */
record StoredSchema(
        int hash,
        String type,
        List<Map<String, String>> classes,
        List<Integer> objects,
        Map<String, Map<String, String>> arrays) {

    static StoredSchema of(String text, Trace trace) {
        Map<Map<String, String>, Integer> classes = new LinkedHashMap<>();
        Map<List<ObjectLayout>, Integer> indexes = new HashMap<>();
        List<Integer> objects = new ArrayList<>();
        for (String pointer : trace.objects()) {
            objects.add(indexes.computeIfAbsent(
                    trace.at(pointer),
                    layouts -> isBean(layouts) ? classes.computeIfAbsent(fields(layouts), key -> classes.size()) : -1));
        }
        Map<String, Map<String, String>> arrays = new TreeMap<>();
        trace.arrays().forEach(layout -> arrays.put(layout.type().getName(), fields(List.of(layout))));
        return new StoredSchema(
                text.strip().hashCode(), describe(trace.types()), List.copyOf(classes.keySet()), objects, arrays);
    }

    /** Returns the schema at the end of a stored text; null if it has none. */
    static @Nullable StoredSchema parse(String text) {
        return Whitespace.decode(text.substring(text.stripTrailing().length()))
                .map(bytes -> Json.wire().read(bytes, StoredSchema.class))
                .filter(schema -> schema.hash() == text.strip().hashCode())
                .orElse(null);
    }

    String format() {
        return Whitespace.encode(Json.wire().writeBytes(this));
    }

    /** Returns the stored fields of each object that was and is a bean, by its pointer. */
    Map<String, Map<String, String>> fieldsByPointer(Trace trace) {
        Map<String, Map<String, String>> fields = new HashMap<>();
        Iterator<Integer> indexes = objects.iterator();
        for (String pointer : trace.objects()) {
            int index = indexes.next();
            if (index >= 0 && isBean(trace.at(pointer))) {
                fields.put(pointer, classes.get(index));
            }
        }
        return fields;
    }

    /** Describes a change of the values that have no name in the JSON: the document itself, and the fields in arrays. */
    Optional<String> findUnnamedChange(Trace trace) {
        if (!type.equals(describe(trace.types()))) {
            return Optional.of("the value $ has another type");
        }
        for (ObjectLayout layout : trace.arrays()) {
            Map<String, String> own = arrays.get(layout.type().getName());
            // The class may have been renamed.
            Collection<Map<String, String>> candidates = own == null ? arrays.values() : List.of(own);
            if (candidates.stream().noneMatch(stored -> hasSamePositions(stored, layout))) {
                return Optional.of("the fields " + fields(List.of(layout)).keySet()
                        + " of an array have other positions or types");
            }
        }
        return Optional.empty();
    }

    private static boolean hasSamePositions(Map<String, String> stored, ObjectLayout layout) {
        List<String> names = List.copyOf(stored.keySet());
        List<ReadProperty> read = properties(List.of(layout));
        return IntStream.range(0, Math.min(names.size(), read.size()))
                .allMatch(i -> read.get(i).names().anyMatch(names.get(i)::equals)
                        && describe(read.get(i).types()).equals(stored.get(names.get(i))));
    }

    private static boolean isBean(List<ObjectLayout> layouts) {
        return !layouts.isEmpty() && layouts.stream().allMatch(layout -> layout.properties() != null);
    }

    static List<ReadProperty> properties(List<ObjectLayout> layouts) {
        return layouts.stream()
                .flatMap(layout -> Objects.requireNonNullElse(layout.properties(), List.<ReadProperty>of()).stream())
                .distinct()
                .toList();
    }

    private static Map<String, String> fields(List<ObjectLayout> layouts) {
        Map<String, String> fields = new LinkedHashMap<>();
        properties(layouts).forEach(property -> fields.put(property.name(), describe(property.types())));
        return fields;
    }

    /** Describes a type and its elements. Numbers, containers and the application's classes may change as long as they hold the value. */
    static String describe(List<Class<?>> types) {
        return types.stream().map(StoredSchema::kind).collect(Collectors.joining("/"));
    }

    private static String kind(Class<?> type) {
        if (!ValueComparison.isJdkClass(type)
                || type.isArray()
                || Iterable.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)) {
            return "";
        }
        return ClassUtils.isAssignable(Number.class, type)
                ? "Number"
                : ClassUtils.resolvePrimitiveIfNecessary(type).getSimpleName();
    }
}
