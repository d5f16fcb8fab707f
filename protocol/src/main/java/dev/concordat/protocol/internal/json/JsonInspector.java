package dev.concordat.protocol.internal.json;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports the metadata that a mapper's deserializers use for a document. Thread-safe. */
public interface JsonInspector {

    /** Parses a document into maps, lists and scalars, without rounding numbers. */
    @Nullable
    Object parse(String json);

    /** Reads a document as the type, and returns what has read each of its objects. */
    Trace trace(String json, Type type);

    /** Whether an enum of a traced type has a constant with this alias. */
    boolean isEnumAlias(Object text);

    /** Returns a copy of the mapper that omits the entries of any-getters. */
    Json withoutAnyGetters();

    /**
     * A property that a deserializer reads.
     *
     * @param expected false if the property is declared not to be written
     * @param types its class, followed by that of its elements at each depth
     */
    record ReadProperty(String name, List<String> aliases, boolean expected, List<Class<?>> types) {

        /** A container may have itself as the type of its elements. */
        static final int MAX_DEPTH = 8;

        /** Returns the name, followed by the aliases. */
        public Stream<String> names() {
            return Stream.concat(Stream.of(name), aliases.stream());
        }

        static ReadProperty of(
                String name,
                Stream<String> aliases,
                Stream<Class<?>> types,
                Function<Class<? extends Annotation>, @Nullable Annotation> annotations) {
            boolean writeOnly = annotations.apply(JsonProperty.class) instanceof JsonProperty property
                    && property.access() == JsonProperty.Access.WRITE_ONLY;
            return new ReadProperty(
                    name,
                    aliases.toList(),
                    !writeOnly
                            && annotations.apply(JsonBackReference.class) == null
                            && annotations.apply(JsonUnwrapped.class) == null
                            && annotations.apply(JacksonInject.class) == null,
                    types.toList());
        }
    }

    /**
     * A deserializer of a bean or a map.
     *
     * @param properties null for a map
     * @param idField the field with the id of {@code @JsonIdentityInfo}
     */
    record ObjectLayout(
            Class<?> type,
            @Nullable List<ReadProperty> properties,
            @Nullable String idField) {}

    /** The deserializers that have read each object of one document. Not thread-safe. */
    final class Trace {

        /** Jackson's buffers lose the position of a token, but keep the instance of a field's name. */
        private final IdentityHashMap<String, String> pointers = new IdentityHashMap<>();

        private final Map<String, List<ObjectLayout>> layouts = new LinkedHashMap<>();
        private final Set<ObjectLayout> arrays = new LinkedHashSet<>();
        private final List<Class<?>> types;

        Trace(Stream<Class<?>> types) {
            this.types = types.toList();
        }

        /** Returns the class of the document, followed by that of its elements at each depth. */
        public List<Class<?>> types() {
            return types;
        }

        /** Returns the pointers of all objects that have fields, in the document's order. */
        public Set<String> objects() {
            return layouts.keySet();
        }

        /** Returns the layouts of the beans that were read from arrays, with their properties in order. */
        public Set<ObjectLayout> arrays() {
            return arrays;
        }

        /**
         * Returns the layouts of the object at a JSON pointer. There are several with {@code @JsonUnwrapped}, and none for an empty
         * object or a custom deserializer.
         */
        public List<ObjectLayout> at(String pointer) {
            return layouts.getOrDefault(pointer, List.of());
        }

        /** Returns the instance of the name to put into the document. */
        String register(String name, String objectPointer) {
            String instance = new String(name.toCharArray());
            pointers.put(instance, objectPointer);
            layouts.computeIfAbsent(objectPointer, key -> new ArrayList<>());
            return instance;
        }

        void record(String name, ObjectLayout layout) {
            layouts.getOrDefault(pointers.get(name), new ArrayList<>()).add(layout);
        }

        static List<String> aliasesOf(Class<?> enumType) {
            return Stream.of(enumType.getFields())
                    .map(constant -> constant.getAnnotation(JsonAlias.class))
                    .filter(Objects::nonNull)
                    .flatMap(alias -> Stream.of(alias.value()))
                    .toList();
        }
    }
}
