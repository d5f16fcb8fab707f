package dev.concordat.participant.internal.json;

import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonInspector;
import dev.concordat.protocol.internal.json.JsonInspector.ObjectLayout;
import dev.concordat.protocol.internal.json.JsonInspector.ReadProperty;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds the data of one stored document that a changed class has lost. The deserializers' metadata decides which fields a class reads.
 *
 * <ol>
 *   <li>A field that the class reads must be written back with the same JSON value.
 *   <li>A field that it neither reads nor derives is unknown. Its object must not also lack a field, nor another object that field.
 * </ol>
 */
final class ClassChanges {

    private static final Json DOCUMENTS = Json.wire().withAllFields();

    /**
     * The variants of one mapper.
     *
     * @param plain omits what the application's configuration omits
     * @param fields writes a value whose getter fails on a new field, or outside the request that stored it
     */
    record Mappers(Json plain, JsonInspector inspector, Supplier<Json> fields) {
        Mappers(Json plain, Json explicit) {
            this(plain, explicit.inspector(), SingletonSupplier.of(() -> explicit.withAllFields()
                    .withoutGetters())::obtain);
        }
    }

    private record LostValue(String path, String name, Object token) {}

    /** A stored object, with the fields that its class does not read, and those that it lacks. */
    private record Gap(String path, Map<String, @Nullable Object> object, List<String> unread, List<String> missing) {}

    private final Mappers mappers;
    private final BiFunction<Json, @Nullable Object, String> writer;
    private final Type type;
    private final @Nullable Object value;
    private final @Nullable Object document;
    private final JsonInspector.Trace trace;
    private final JsonCensus written;

    private final Map<List<Object>, Integer> storedValues = new HashMap<>();
    private final Map<String, Integer> storedFields = new HashMap<>();
    private final Set<Object> objectIds = new HashSet<>();
    private final List<LostValue> lost = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final Set<List<String>> probed = new HashSet<>();

    /** Takes a stored text and the value that was read from it. */
    ClassChanges(
            Mappers mappers,
            BiFunction<Json, @Nullable Object, String> writer,
            String text,
            Type type,
            @Nullable Object value) {
        this.mappers = mappers;
        this.writer = writer;
        this.type = type;
        this.value = value;
        this.document = mappers.inspector().parse(text);
        this.trace = mappers.inspector().trace(text, type);
        this.written = writeBack(mappers.inspector().withoutAnyGetters(), value);
    }

    /** Describes the first renamed or retyped field. It omits the values, which may be personal data. */
    Optional<String> find() {
        visit(document, "", "$", "");
        return findRenamed().or(this::findRetyped);
    }

    private JsonCensus writeBack(Json json, @Nullable Object source) {
        String text;
        try {
            text = writer.apply(json, source);
        } catch (JsonException getterFailed) {
            text = writer.apply(mappers.fields().get(), source);
        }
        return new JsonCensus(mappers.inspector().parse(text));
    }

    @SuppressWarnings("unchecked") // A parsed document has mutable maps of any value.
    private void visit(@Nullable Object node, String pointer, String path, String name) {
        Object token = JsonCensus.token(node);
        if (storedValues.merge(List.of(name, token), 1, Integer::sum)
                > written.valuesOf(name).getOrDefault(token, 0)) {
            lost.add(new LostValue(path, name, token));
        }
        if (node instanceof Map<?, ?> object) {
            visitObject((Map<String, @Nullable Object>) object, pointer, path);
        } else if (node instanceof List<?> elements) {
            for (int i = 0; i < elements.size(); i++) {
                visit(elements.get(i), pointer + "/" + i, path + "[*]", name + "[*]");
            }
        }
    }

    private void visitObject(Map<String, @Nullable Object> object, String pointer, String path) {
        List<ObjectLayout> layouts = trace.at(pointer);
        Map<String, String> names = new HashMap<>();
        List<String> missing = new ArrayList<>();
        for (ReadProperty property : properties(layouts, path)) {
            Optional<String> field = object.containsKey(property.name())
                    ? Optional.of(property.name())
                    : property.aliases().stream().filter(object::containsKey).findFirst();
            field.ifPresent(stored -> names.put(stored, property.name()));
            if (field.isEmpty() && property.expected()) {
                missing.add(property.name());
            }
        }
        boolean isMap = layouts.stream().anyMatch(layout -> layout.properties() == null);
        List<String> unread = new ArrayList<>();
        gaps.add(new Gap(path, object, unread, missing));
        object.forEach((field, content) -> {
            String name = names.getOrDefault(field, field);
            storedFields.merge(path + "." + name, 1, Integer::sum);
            if (layouts.stream().anyMatch(layout -> field.equals(layout.idField()))) {
                // An object and its id replace each other if a set has another order.
                objectIds.addAll(List.of(JsonCensus.token(content), JsonCensus.token(object)));
            } else if (!isMap && !names.containsKey(field)) {
                unread.add(field);
            } else if (written.fieldsAt(path).containsKey(name)
                    || (isMap && !mappers.inspector().isEnumAlias(field))) {
                visit(content, pointer + "/" + field.replace("~", "~0").replace("/", "~1"), path + "." + name, name);
            }
        });
    }

    /** A custom deserializer has no metadata, so it is taken to read what its class writes. */
    private List<ReadProperty> properties(List<ObjectLayout> layouts, String path) {
        return layouts.isEmpty()
                ? written.fieldsAt(path).keySet().stream()
                        .map(name -> new ReadProperty(name, List.of(), true))
                        .toList()
                : layouts.stream()
                        .flatMap(layout ->
                                Objects.requireNonNullElse(layout.properties(), List.<ReadProperty>of()).stream())
                        .distinct()
                        .toList();
    }

    /** A field that differs each time it is written, such as an encrypted one, cannot be compared. */
    private Optional<String> findRetyped() {
        Supplier<JsonCensus> again =
                SingletonSupplier.of(() -> writeBack(mappers.inspector().withoutAnyGetters(), value))::obtain;
        Set<String> checked = new HashSet<>();
        return lost.stream()
                .filter(each -> !objectIds.contains(each.token())
                        && !mappers.inspector().isEnumAlias(each.token())
                        && checked.add(each.name())
                        && again.get().valuesOf(each.name()).equals(written.valuesOf(each.name())))
                .map(each -> "the field " + each.path() + " has another type or cannot hold its stored value")
                .findFirst();
    }

    private Optional<String> findRenamed() {
        Supplier<JsonCensus> plain = SingletonSupplier.of(() -> writeBack(mappers.plain(), value))::obtain;
        Map<String, String> missingAnywhere = new HashMap<>();
        gaps.forEach(gap -> gap.missing().forEach(name -> missingAnywhere.putIfAbsent(name, gap.path())));
        for (Gap gap : gaps) {
            for (String field : gap.unread()) {
                String path = gap.path() + "." + field;
                boolean derived =
                        written.fieldsAt(gap.path()).getOrDefault(field, 0) >= storedFields.getOrDefault(path, 0);
                Map<String, String> candidates = new LinkedHashMap<>();
                gap.missing().forEach(name -> candidates.put(name, gap.path()));
                if (derived) {
                    candidates.keySet().removeIf(name -> !isOldGetter(gap, field, name));
                } else if (missingAnywhere.containsKey(field)) {
                    candidates.put(field, missingAnywhere.get(field));
                }
                // An unchanged class with an any-getter has such fields too, and older starters omitted empty ones.
                candidates
                        .entrySet()
                        .removeIf(each -> !written.fieldsAt(gap.path()).containsKey(field)
                                && plain.get().fieldsAt(gap.path()).containsKey(field)
                                && !plain.get().fieldsAt(each.getValue()).containsKey(each.getKey()));
                if (!candidates.isEmpty()) {
                    List<String> names = candidates.keySet().stream()
                            .map(name -> name.equals(field) ? candidates.get(name) + "." + name : name)
                            .sorted()
                            .toList();
                    return Optional.of("it has the unknown " + path + " and lacks " + String.join(", ", names));
                }
            }
        }
        return Optional.empty();
    }

    /** Whether a getter returns its stored value only once the missing field has that value. */
    private boolean isOldGetter(Gap gap, String getter, String missing) {
        Object stored = gap.object().get(getter);
        Object token = JsonCensus.token(stored);
        if (written.valuesOf(getter).containsKey(token) || !probed.add(List.of(gap.path(), getter, missing))) {
            return false;
        }
        gap.object().put(missing, stored);
        try {
            Json json = mappers.inspector().withoutAnyGetters();
            return writeBack(json, json.readNullable(DOCUMENTS.write(document), type))
                    .valuesOf(getter)
                    .containsKey(token);
        } catch (JsonException otherType) {
            return false;
        } finally {
            gap.object().remove(missing);
        }
    }
}
