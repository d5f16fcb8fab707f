package dev.concordat.coordinator.rest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Validates JSON against an OpenAPI description. Unlike a client, it also rejects a field that is not described. */
final class ApiSchemas {

    static final Path FILE = Path.of("..", "docs", "api", "openapi.yaml");

    private final JsonNode api;

    ApiSchemas(JsonNode api) {
        this.api = api;
    }

    static ApiSchemas checkedIn() {
        try {
            return new ApiSchemas(new JsonMapper().valueToTree(new Yaml().<Object>load(Files.readString(FILE))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the violations of a JSON response; none if the request is no described operation. */
    List<String> violations(String method, String path, int status, JsonNode body) {
        JsonNode responses = operation(method, path).path("responses");
        if (responses.isMissingNode()) {
            return List.of();
        }
        JsonNode content = responses
                .path(status < 400 ? String.valueOf(status) : "default")
                .path("content");
        return content.isEmpty()
                ? List.of("status " + status + " is not described with a body")
                : violations(content.iterator().next().path("schema"), body);
    }

    /** A literal path takes precedence over a template. */
    private JsonNode operation(String method, String path) {
        JsonNode paths = api.path("paths");
        String template = paths.has(path)
                ? path
                : paths.propertyNames().stream()
                        .filter(each -> path.matches(each.replaceAll("\\{\\w+}", "[^/]+")))
                        .findFirst()
                        .orElse("");
        return paths.path(template).path(method.toLowerCase(Locale.ROOT));
    }

    List<String> violations(JsonNode schema, JsonNode value) {
        List<String> found = new ArrayList<>();
        check(schema, value, "$", found);
        return found;
    }

    JsonNode resolve(JsonNode schema) {
        return schema.has("$ref") ? api.at(schema.path("$ref").asString().substring(1)) : schema;
    }

    private void check(JsonNode reference, JsonNode value, String at, List<String> found) {
        JsonNode schema = resolve(reference);
        if (!hasType(schema, value)) {
            found.add(at + " is " + value + ", but its schema is " + reference);
        } else if (schema.has("items")) {
            value.forEach(item -> check(schema.path("items"), item, at + "[]", found));
        } else if (schema.has("properties")) {
            schema.path("required")
                    .valueStream()
                    .filter(name -> !value.has(name.asString()))
                    .forEach(name -> found.add(at + " lacks " + name));
            for (Map.Entry<String, JsonNode> field : value.properties()) {
                check(
                        schema.path("properties").path(field.getKey()),
                        field.getValue(),
                        at + "." + field.getKey(),
                        found);
            }
        }
    }

    private static boolean hasType(JsonNode schema, JsonNode value) {
        return switch (schema.path("type").asString("")) {
            case "object" -> value.isObject();
            case "array" -> value.isArray();
            case "integer" -> value.isIntegralNumber();
            case "boolean" -> value.isBoolean();
            case "string" ->
                value.isString()
                        && hasFormat(schema.path("format").asString(""), value.asString())
                        && (!schema.has("enum")
                                || schema.path("enum").valueStream().anyMatch(value::equals));
            default -> !schema.isMissingNode();
        };
    }

    private static boolean hasFormat(String format, String text) {
        try {
            return switch (format) {
                case "date-time" -> Instant.parse(text) != null;
                case "duration" -> Duration.parse(text) != null;
                default -> true;
            };
        } catch (DateTimeParseException malformed) {
            return false;
        }
    }
}
