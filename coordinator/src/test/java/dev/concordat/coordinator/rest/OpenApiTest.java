package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.JsonFields;
import io.swagger.v3.oas.annotations.media.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Checks that {@code docs/api/openapi.yaml} matches the description that a node serves; {@code -Dopenapi.write}
 * regenerates it. {@link RunningNode} checks the responses of all other tests against that file.
 */
@SequentialApplicationTests
class OpenApiTest {

    @TempDir
    static Path directory;

    private static RunningNode node;
    private static JsonNode api;
    private static JsonNode schemas;
    private static ApiSchemas validator;

    @BeforeAll
    static void start() {
        node = RunningNode.start(directory);
        api = node.get("/v3/api-docs").json();
        schemas = api.at("/components/schemas");
        validator = new ApiSchemas(api);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void theCheckedInDescriptionIsTheOneServed() throws IOException {
        String served = node.get("/v3/api-docs.yaml").response().body();
        if (System.getProperty("openapi.write") != null) {
            Files.writeString(ApiSchemas.FILE, served);
        }
        Map<String, Object> described = new Yaml().load(served);
        Map<String, Object> checkedIn = new Yaml().load(Files.readString(ApiSchemas.FILE));
        assertThat(described)
                .as("run this test with -Dopenapi.write and check the difference in")
                .isEqualTo(checkedIn);
    }

    @Test
    void everySchemaHasAnExampleThatSatisfiesIt() {
        schemas.properties().forEach(schema -> {
            JsonNode example = schema.getValue().at("/examples/0");

            assertThat(example.isMissingNode()).as(schema.getKey()).isFalse();
            assertThat(validator.violations(schema.getValue(), example))
                    .as(schema.getKey())
                    .isEmpty();
        });
    }

    @Test
    void readersAcceptEachRequestExampleAndNeedItsRequiredFields() {
        Map<String, Function<JsonFields, ?>> readers = new HashMap<>();
        node.beans(BodyReaders.class)
                .forEach(bean -> bean.all().forEach((type, reader) -> readers.put(schemaOf(type), reader)));
        readers.keySet().retainAll(schemas.propertyNames());
        assertThat(readers).hasSizeGreaterThan(20);

        readers.forEach((name, reader) -> {
            ObjectNode example = (ObjectNode) schemas.path(name).at("/examples/0");
            assertThat(JsonFields.of(example).<Object>readStrictly(reader::apply))
                    .as(name)
                    .isNotNull();
            for (JsonNode required : schemas.path(name).path("required")) {
                JsonFields incomplete = JsonFields.of(example.deepCopy().without(required.asString()));

                assertThatThrownBy(() -> incomplete.readStrictly(reader), "%s without %s", name, required)
                        .isInstanceOf(ProblemException.class);
            }
        });
    }

    private static String schemaOf(Class<?> type) {
        Schema named = type.getAnnotation(Schema.class);
        return named == null ? type.getSimpleName() : named.name();
    }

    @Test
    void fieldsWithKeywordsAreEnums() {
        Set<String> keywords = Set.of("status", "state", "vote", "decision", "outcome", "result", "role", "kind");
        List<String> plain = new ArrayList<>();

        schemas.properties()
                .forEach(schema -> schema.getValue().path("properties").properties().stream()
                        .filter(field -> keywords.contains(field.getKey())
                                && field.getValue().path("type").asString("").equals("string"))
                        .forEach(field -> plain.add(schema.getKey() + "." + field.getKey())));

        assertThat(plain).isEmpty();
    }

    @Test
    void responseWithAMissingUnknownOrWrongFieldViolatesItsSchema() {
        String path = "/v1/transactions/" + node.post("/v1/transactions", "{}").text("transaction");
        ObjectNode view = (ObjectNode) node.get(path).json();

        assertThat(validator.violations("GET", path, 200, view)).isEmpty();
        assertThat(List.of(
                        view.deepCopy().without("branches"),
                        view.deepCopy().put("status", "running"),
                        view.deepCopy().put("createdAt", "today"),
                        view.deepCopy().put("colour", "red")))
                .allSatisfy(changed -> assertThat(validator.violations("GET", path, 200, changed))
                        .hasSize(1));
    }

    @Test
    void operationsNameTheirRoles() {
        assertThat(api.at("/components/securitySchemes/token/scheme").asString())
                .isEqualTo("bearer");
        assertThat(api.at("/paths/~1v1~1transactions/post/description").asString())
                .endsWith("Roles: client, operator.");
        assertThat(api.at("/paths/~1v1~1cluster~1backup/get/description").asString())
                .endsWith("Roles: operator.");
    }
}
