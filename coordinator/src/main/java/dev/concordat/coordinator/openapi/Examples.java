package dev.concordat.coordinator.openapi;

import io.swagger.v3.oas.models.media.Schema;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.core.io.ClassPathResource;
import org.yaml.snakeyaml.Yaml;

/** Composes the example of a schema from its required fields and the values in {@code openapi/examples.yaml}. */
final class Examples {

    private final Map<String, Map<String, Object>> given;
    private final Map<String, Object> byField;
    private final Map<String, Schema<?>> schemas;

    Examples(Map<String, Schema<?>> schemas) {
        this.schemas = schemas;
        try (InputStream file = new ClassPathResource("openapi/examples.yaml").getInputStream()) {
            this.given = new Yaml().load(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.byField = Objects.requireNonNull(given.get("fields"));
    }

    Object of(String name) {
        Schema<?> schema = Objects.requireNonNull(schemas.get(name), name);
        if (schema.getEnum() != null) {
            return schema.getEnum().getFirst();
        }
        Map<String, Object> chosen = given.getOrDefault(name, Map.of());
        List<String> required = Objects.requireNonNullElse(schema.getRequired(), List.of());
        Map<String, Object> example = new LinkedHashMap<>();
        if (schema.getProperties() != null) {
            schema.getProperties().forEach((field, type) -> {
                if (chosen.get(field) != null) {
                    example.put(field, chosen.get(field));
                } else if (chosen.containsKey(field) || required.contains(field)) {
                    example.put(field, of(field, type));
                }
            });
        }
        return example;
    }

    private Object of(String field, Schema<?> type) {
        if (type.get$ref() != null) {
            return of(type.get$ref().substring(type.get$ref().lastIndexOf('/') + 1));
        }
        if (type.getItems() != null) {
            return List.of(of(field, type.getItems()));
        }
        return switch (String.valueOf(type.getFormat())) {
            case "date-time" -> "2026-03-01T12:00:00Z";
            case "duration" -> "PT10S";
            case "int32", "int64" -> 1;
            default ->
                type.getTypes() != null && type.getTypes().contains("boolean")
                        ? true
                        : byField.getOrDefault(field, field);
        };
    }
}
