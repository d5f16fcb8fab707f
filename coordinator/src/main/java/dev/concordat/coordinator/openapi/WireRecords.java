package dev.concordat.coordinator.openapi;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The records that the operations read and write, by the names of their schemas. */
final class WireRecords {

    /** Their readers supply a default, so the components are never null. */
    private static final Set<String> DEFAULTED =
            Set.of("CallReport.branches", "WaitsRequest.waits", "WaitsRequest.holds");

    private final Map<String, Class<?>> records = new HashMap<>();

    /**
     * A field of a JSON object.
     *
     * @param key the schema of the record that declares it, a dot, and its name
     */
    record Field(String name, String key, boolean isRequired) {}

    WireRecords(Collection<Method> handlers) {
        for (Method handler : handlers) {
            add(handler.getGenericReturnType());
            Stream.of(handler.getGenericParameterTypes()).forEach(this::add);
            Stream.of(handler.getAnnotationsByType(ApiResponse.class))
                    .flatMap(response -> Stream.of(response.content()))
                    .forEach(content -> add(content.schema().implementation()));
        }
    }

    private void add(Type type) {
        if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(this::add);
        } else if (type instanceof Class<?> record
                && record.isRecord()
                && records.putIfAbsent(schemaOf(record), record) == null) {
            Stream.of(record.getRecordComponents()).forEach(component -> add(component.getGenericType()));
        }
    }

    /** Returns no fields if the schema does not describe a record. */
    List<Field> fieldsOf(String schema) {
        Class<?> record = records.get(schema);
        List<Field> fields = new ArrayList<>();
        for (RecordComponent component : record == null ? new RecordComponent[0] : record.getRecordComponents()) {
            if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                fields.addAll(fieldsOf(schemaOf(component.getType())));
            } else {
                JsonProperty renamed = component.getAccessor().getAnnotation(JsonProperty.class);
                String name = renamed == null ? component.getName() : renamed.value();
                String key = schema + "." + name;
                boolean isNullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
                fields.add(new Field(name, key, !isNullable && !DEFAULTED.contains(key)));
            }
        }
        return fields;
    }

    private static String schemaOf(Class<?> record) {
        Schema named = record.getAnnotation(Schema.class);
        return named == null || named.name().isEmpty() ? record.getSimpleName() : named.name();
    }
}
