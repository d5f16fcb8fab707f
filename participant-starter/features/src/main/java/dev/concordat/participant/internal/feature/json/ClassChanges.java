package dev.concordat.participant.internal.feature.json;

import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonInspector;
import dev.concordat.protocol.internal.json.JsonInspector.ObjectLayout;
import dev.concordat.protocol.internal.json.JsonInspector.ReadProperty;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds the data of one stored document that a changed class has lost. The deserializers' metadata decides which fields a class reads.
 *
 * <ol>
 *   <li>A field that the class reads must be written back with the same JSON value, or be in another notation of its type.
 *   <li>It must have the type that the {@link StoredSchema} names.
 *   <li>A field that the class does not read must have been removed: see {@link UnreadFields}.
 * </ol>
 */
final class ClassChanges {

    private static final Json DOCUMENTS = Json.wire().withAllFields();

    /**
     * The variants of one mapper.
     *
     * @param plain omits what the application's configuration omits
     * @param explicit writes every property, so that a later reader can tell a null field from a new one
     * @param fields writes a value whose getter fails on a new field, or outside the request that stored it
     */
    record Mappers(
            Supplier<Json> plain, Supplier<Json> explicit, Supplier<JsonInspector> inspector, Supplier<Json> fields) {

        static Mappers of(Supplier<Json> plain) {
            Supplier<Json> explicit = SingletonSupplier.of(() -> plain.get().forChangingClasses())::obtain;
            return new Mappers(
                    plain,
                    explicit,
                    SingletonSupplier.of(() -> explicit.get().inspector())::obtain,
                    SingletonSupplier.of(() -> explicit.get().withAllFields().withoutGetters())::obtain);
        }
    }

    private record LostValue(String path, String name, Object token) {}

    private final Mappers mappers;
    private final JsonInspector inspector;
    private final BiFunction<Json, @Nullable Object, String> writer;
    private final Type type;
    private final @Nullable Object value;
    private final @Nullable Object document;
    private final JsonInspector.Trace trace;
    private final JsonCensus written;
    private final Map<String, Map<String, String>> schemas;
    private final UnreadFields unreadFields;
    private boolean getterFailed;

    private final Map<List<Object>, Integer> storedValues = new HashMap<>();
    private final Set<Object> objectIds = new HashSet<>();
    private final List<LostValue> lost = new ArrayList<>();
    private final Set<List<String>> probed = new HashSet<>();
    private final List<String> retyped = new ArrayList<>();

    /** Takes a stored text and the value that was read from it. */
    ClassChanges(
            Mappers mappers,
            BiFunction<Json, @Nullable Object, String> writer,
            String text,
            Type type,
            @Nullable StoredSchema schema,
            JsonInspector.Trace trace,
            @Nullable Object value) {
        this.mappers = mappers;
        this.inspector = mappers.inspector().get();
        this.writer = writer;
        this.schemas = schema == null ? Map.of() : schema.fieldsByPointer(trace);
        this.type = type;
        this.value = value;
        this.document = inspector.parse(text);
        this.trace = trace;
        this.written = writeBack(inspector.withoutAnyGetters());
        this.unreadFields = new UnreadFields(
                new JsonCensus(document),
                written,
                SingletonSupplier.of(() -> writeBack(mappers.plain().get()))::obtain,
                () -> getterFailed);
    }

    /** Describes the first renamed or retyped field. It omits the values, which may be personal data. */
    Optional<String> find() {
        visit(document, "", "$", "", trace.types());
        return unreadFields.findLoss().or(this::findRetyped);
    }

    private JsonCensus writeBack(Json json) {
        String text;
        try {
            text = writer.apply(json, value);
        } catch (JsonException e) {
            getterFailed = true;
            text = writer.apply(mappers.fields().get(), value);
        }
        return new JsonCensus(inspector.parse(text));
    }

    @SuppressWarnings("unchecked") // A parsed document has mutable maps of any value.
    private void visit(@Nullable Object node, String pointer, String path, String name, List<Class<?>> types) {
        Object token = JsonCensus.token(node);
        if (!types.isEmpty()
                && (node == null || !written.valuesOf(name).containsKey(token))
                && JsonValueFormats.fits(node, types.get(0), inspector)) {
            return;
        }
        List<Class<?>> elementTypes = types.stream().skip(1).toList();
        if (storedValues.merge(List.of(name, token), 1, Integer::sum)
                > written.valuesOf(name).getOrDefault(token, 0)) {
            lost.add(new LostValue(path, name, token));
        }
        if (node instanceof Map<?, ?> object) {
            visitObject((Map<String, @Nullable Object>) object, pointer, path, elementTypes);
        } else if (node instanceof List<?> elements) {
            for (int i = 0; i < elements.size(); i++) {
                visit(elements.get(i), pointer + "/" + i, path + "[*]", name + "[*]", elementTypes);
            }
        }
    }

    private void visitObject(
            Map<String, @Nullable Object> object, String pointer, String path, List<Class<?>> elementTypes) {
        List<ObjectLayout> layouts = trace.at(pointer);
        Map<String, ReadProperty> read = new HashMap<>();
        Map<String, String> schema = schemas.get(pointer);
        List<String> missing = new ArrayList<>();
        for (ReadProperty property : properties(layouts, path)) {
            Optional<String> field =
                    property.names().filter(object::containsKey).findFirst();
            field.ifPresent(stored -> read.put(stored, property));
            if (field.isEmpty()
                    && (schema == null ? property.expected() : property.names().noneMatch(schema::containsKey))) {
                missing.add(property.name());
            }
            if (schema != null
                    && field.map(schema::get)
                            .filter(type -> !type.equals(StoredSchema.describe(property.types())))
                            .isPresent()) {
                retyped.add(path + "." + property.name());
            }
        }
        List<String> state =
                layouts.stream().flatMap(ClassChanges::fieldsIfSomeAreUnread).toList();
        state.stream()
                .filter(name -> !object.containsKey(name)
                        && written.fieldsAt(path).containsKey(name)
                        && read.values().stream()
                                .noneMatch(property -> property.name().equals(name)))
                .forEach(missing::add);
        Map<String, @Nullable Object> unread = visitFields(object, pointer, path, elementTypes, read);
        if (schema != null) {
            unread.keySet().retainAll(schema.keySet());
        }
        unreadFields.add(new UnreadFields.Gap(
                path,
                unread,
                missing,
                state,
                schema != null,
                (getter, field) -> isRestoredBy(object, path, getter, field)));
    }

    /** Visits the fields that are read, and returns the others. */
    private Map<String, @Nullable Object> visitFields(
            Map<String, @Nullable Object> object,
            String pointer,
            String path,
            List<Class<?>> elementTypes,
            Map<String, ReadProperty> read) {
        List<ObjectLayout> layouts = trace.at(pointer);
        boolean isMap = layouts.stream().anyMatch(layout -> layout.properties() == null);
        Map<String, @Nullable Object> unread = new LinkedHashMap<>();
        object.forEach((field, content) -> {
            ReadProperty property = read.get(field);
            String name = property == null ? field : property.name();
            unreadFields.count(path + "." + name);
            if (layouts.stream().anyMatch(layout -> field.equals(layout.idField()))) {
                // An object and its id replace each other if a set has another order.
                objectIds.addAll(List.of(JsonCensus.token(content), JsonCensus.token(object)));
            } else if (!isMap && property == null) {
                unread.put(field, content);
            } else if (written.fieldsAt(path).containsKey(name) || (isMap && !inspector.isEnumAlias(field))) {
                List<Class<?>> types = property != null
                        ? property.types()
                        : written.fieldsAt(path).containsKey(name) ? elementTypes : List.of();
                visit(
                        content,
                        pointer + "/" + field.replace("~", "~0").replace("/", "~1"),
                        path + "." + name,
                        name,
                        types);
            }
        });
        return unread;
    }

    /** Compares the number of fields and properties, because their names may differ. */
    private static Stream<String> fieldsIfSomeAreUnread(ObjectLayout layout) {
        List<String> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                layout.type(),
                field -> fields.add(field.getName()),
                field -> ValueComparison.holdsData(field)
                        && !Modifier.isTransient(field.getModifiers())
                        && (layout.type().isRecord() || !Modifier.isFinal(field.getModifiers())));
        return layout.properties() != null
                        && fields.size() > layout.properties().size()
                ? fields.stream()
                : Stream.empty();
    }

    /** A custom deserializer has no metadata, so it is taken to read what its class writes. */
    private List<ReadProperty> properties(List<ObjectLayout> layouts, String path) {
        return layouts.isEmpty()
                ? written.fieldsAt(path).keySet().stream()
                        .map(name -> new ReadProperty(name, List.of(), true, List.of()))
                        .toList()
                : StoredSchema.properties(layouts);
    }

    /** A field that differs each time it is written, such as an encrypted one, cannot be compared. */
    private Optional<String> findRetyped() {
        Supplier<JsonCensus> again = SingletonSupplier.of(() -> writeBack(inspector.withoutAnyGetters()))::obtain;
        Set<String> checked = new HashSet<>();
        return lost.stream()
                .filter(each -> !objectIds.contains(each.token())
                        && !inspector.isEnumAlias(each.token())
                        && checked.add(each.name())
                        && again.get().valuesOf(each.name()).equals(written.valuesOf(each.name())))
                .map(LostValue::path)
                .findFirst()
                .or(() -> retyped.stream().findFirst())
                .map(path -> "the field " + path + " has another type or cannot hold its stored value");
    }

    /** Each probe reads the whole document, so only the first object at a path is probed. */
    private boolean isRestoredBy(Map<String, @Nullable Object> object, String path, String getter, String missing) {
        if (!probed.add(List.of(path, getter, missing))) {
            return false;
        }
        object.put(missing, object.get(getter));
        try {
            Json json = inspector.withoutAnyGetters();
            String text = writer.apply(json, json.readNullable(DOCUMENTS.write(document), type));
            return new JsonCensus(inspector.parse(text))
                    .valuesOf(getter)
                    .containsKey(JsonCensus.token(object.get(getter)));
        } catch (JsonException otherType) {
            return false;
        } finally {
            object.remove(missing);
        }
    }
}
