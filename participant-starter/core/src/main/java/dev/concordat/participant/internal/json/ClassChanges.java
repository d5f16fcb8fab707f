package dev.concordat.participant.internal.json;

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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds the data of one stored document that a changed class has lost. The deserializers' metadata decides which fields a class reads.
 *
 * <ol>
 *   <li>A field that the class reads must be written back with the same JSON value, or be in another notation of its type.
 *   <li>A field that it neither reads nor derives is unknown. The document must not also lack a field.
 *   <li>A field that it derives must not have changed for lack of a field.
 * </ol>
 */
final class ClassChanges {

    private static final Json DOCUMENTS = Json.wire().withAllFields();

    private static final Set<Object> BLANKS = Set.of(JsonCensus.token(null), JsonCensus.token(0), false);

    /** Large enough to show after a conversion to another unit. */
    private static final int SAMPLE = 1_234_567_891;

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

    /** A stored object, with the fields that its class does not read. */
    private record Gap(
            String path,
            Map<String, @Nullable Object> object,
            List<String> unread,
            List<Missing> missing,
            boolean hasUnreadState) {}

    /** A field that a stored object lacks. */
    private record Missing(String path, Map<String, @Nullable Object> object, String name) {}

    private final Mappers mappers;
    private final BiFunction<Json, @Nullable Object, String> writer;
    private final Type type;
    private final @Nullable Object value;
    private final @Nullable Object document;
    private final JsonInspector.Trace trace;
    private final JsonCensus written;
    private final Supplier<JsonCensus> plain;
    private boolean getterFailed;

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
        this.plain = SingletonSupplier.of(() -> writeBack(mappers.plain(), value))::obtain;
    }

    /** Describes the first renamed or retyped field. It omits the values, which may be personal data. */
    Optional<String> find() {
        visit(document, "", "$", "", List.of(ResolvableType.forType(type).toClass()));
        return findRenamed().or(this::findRetyped);
    }

    private JsonCensus writeBack(Json json, @Nullable Object source) {
        String text;
        try {
            text = writer.apply(json, source);
        } catch (JsonException e) {
            getterFailed = true;
            text = writer.apply(mappers.fields().get(), source);
        }
        return new JsonCensus(mappers.inspector().parse(text));
    }

    @SuppressWarnings("unchecked") // A parsed document has mutable maps of any value.
    private void visit(@Nullable Object node, String pointer, String path, String name, List<Class<?>> types) {
        Object token = JsonCensus.token(node);
        if (!types.isEmpty()
                && (node == null || !written.valuesOf(name).containsKey(token))
                && Notations.fits(node, types.get(0), mappers.inspector())) {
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
        List<Missing> missing = new ArrayList<>();
        for (ReadProperty property : properties(layouts, path)) {
            Optional<String> field = object.containsKey(property.name())
                    ? Optional.of(property.name())
                    : property.aliases().stream().filter(object::containsKey).findFirst();
            field.ifPresent(stored -> read.put(stored, property));
            if (field.isEmpty() && property.expected()) {
                missing.add(new Missing(path, object, property.name()));
            }
        }
        boolean isMap = layouts.stream().anyMatch(layout -> layout.properties() == null);
        List<String> unread = new ArrayList<>();
        List<String> state =
                layouts.stream().flatMap(ClassChanges::fieldsIfSomeAreUnread).toList();
        state.stream()
                .filter(name -> !object.containsKey(name)
                        && written.fieldsAt(path).containsKey(name)
                        && read.values().stream()
                                .noneMatch(property -> property.name().equals(name)))
                .forEach(name -> missing.add(new Missing(path, object, name)));
        gaps.add(new Gap(path, object, unread, missing, !state.isEmpty()));
        object.forEach((field, content) -> {
            ReadProperty property = read.get(field);
            String name = property == null ? field : property.name();
            storedFields.merge(path + "." + name, 1, Integer::sum);
            if (layouts.stream().anyMatch(layout -> field.equals(layout.idField()))) {
                // An object and its id replace each other if a set has another order.
                objectIds.addAll(List.of(JsonCensus.token(content), JsonCensus.token(object)));
            } else if (!isMap && property == null) {
                unread.add(field);
            } else if (written.fieldsAt(path).containsKey(name)
                    || (isMap && !mappers.inspector().isEnumAlias(field))) {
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
        Map<String, Missing> anywhere = new LinkedHashMap<>();
        gaps.forEach(gap -> gap.missing().forEach(each -> anywhere.putIfAbsent(each.path() + "." + each.name(), each)));
        for (Gap gap : gaps) {
            for (String field : gap.unread()) {
                String path = gap.path() + "." + field;
                boolean derived =
                        written.fieldsAt(gap.path()).getOrDefault(field, 0) >= storedFields.getOrDefault(path, 0);
                Object stored = gap.object().get(field);
                if (derived && (stored == null || written.valuesOf(field).containsKey(JsonCensus.token(stored)))) {
                    continue;
                }
                List<String> names = Stream.concat(gap.missing().stream(), anywhere.values().stream())
                        .filter(each -> derived ? isSourceOf(gap, field, each) : mayReplace(gap, field, each))
                        .map(each -> each.path().equals(gap.path()) ? each.name() : each.path() + "." + each.name())
                        .distinct()
                        .sorted()
                        .toList();
                if (!names.isEmpty()) {
                    return Optional.of("it has the unknown " + path + " and lacks " + String.join(", ", names));
                }
                // A computed flag, such as isValid(), turns false with time.
                if (derived && gap.hasUnreadState() && isBlank(field) && !(stored instanceof Boolean)) {
                    return Optional.of("the field " + path + " is no longer read");
                }
            }
        }
        return Optional.empty();
    }

    private boolean isBlank(String field) {
        return BLANKS.containsAll(written.valuesOf(field).keySet());
    }

    /** Older starters omitted what the application's mapper omits, so only other fields are certainly new. */
    private boolean isNew(Missing field) {
        return plain.get().fieldsAt(field.path()).getOrDefault(field.name(), 0)
                > storedFields.getOrDefault(field.path() + "." + field.name(), 0);
    }

    /** An unchanged class has unknown fields too, if it has an any-getter or a getter that fails. */
    private boolean mayReplace(Gap gap, String unknown, Missing missing) {
        boolean stillWritten = plain.get().fieldsAt(gap.path()).containsKey(unknown);
        boolean near = missing.name().equals(unknown)
                || (missing.path().equals(gap.path())
                        && gap.missing().stream().anyMatch(each -> each.name().equals(missing.name())));
        return near
                ? isNew(missing)
                        || !stillWritten
                        || written.fieldsAt(gap.path()).containsKey(unknown)
                : isNew(missing) && !stillWritten && !getterFailed;
    }

    /** Whether a getter that has changed its value depends on the missing field. It may depend on the clock instead. */
    private boolean isSourceOf(Gap gap, String getter, Missing missing) {
        if (!probed.add(List.of(gap.path(), getter, missing.path(), missing.name()))) {
            return false;
        }
        Object stored = Objects.requireNonNull(gap.object().get(getter));
        // No sample can find the value of a new status for which an old flag is true.
        if (stored.equals(true) && missing.path().equals(gap.path()) && isNew(missing)) {
            return true;
        }
        List<Map<Object, Integer>> results = Stream.concat(
                        Stream.of(stored, List.of(stored)), isNew(missing) ? Stream.of(SAMPLE) : Stream.empty())
                .flatMap(sample -> writeBackWith(missing, sample).stream())
                .map(census -> census.valuesOf(getter))
                .toList();
        if (!isNew(missing)) {
            return results.stream().anyMatch(values -> values.containsKey(JsonCensus.token(stored)));
        }
        Map<Object, Integer> without = written.valuesOf(getter);
        return results.isEmpty()
                ? isBlank(getter) && !(stored instanceof Boolean)
                : !results.stream().allMatch(without::equals)
                        && writeBack(mappers.inspector().withoutAnyGetters(), value)
                                .valuesOf(getter)
                                .equals(without);
    }

    private Optional<JsonCensus> writeBackWith(Missing missing, Object sample) {
        missing.object().put(missing.name(), sample);
        try {
            Json json = mappers.inspector().withoutAnyGetters();
            return Optional.of(new JsonCensus(
                    mappers.inspector().parse(writer.apply(json, json.readNullable(DOCUMENTS.write(document), type)))));
        } catch (JsonException otherType) {
            return Optional.empty();
        } finally {
            missing.object().remove(missing.name());
        }
    }
}
