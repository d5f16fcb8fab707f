package dev.concordat.coordinator.openapi;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.protocol.ProblemType;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.Paths;
import io.swagger.v3.oas.models.info.Info;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.IntegerSchema;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.media.StringSchema;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.swagger.v3.oas.models.servers.Server;
import io.swagger.v3.oas.models.tags.Tag;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Adds the title, and the error response that all operations share. */
final class CommonParts {

    private static final String PROBLEM = "Problem";

    private CommonParts() {}

    static void addTo(OpenAPI api) {
        api.setInfo(new Info()
                .title("Concordat coordinator")
                .version("1")
                .description("Two-phase commit coordinator for distributed transactions. Any node serves every"
                        + " request. Unknown fields and wrong types in requests are rejected; commit and"
                        + " abort are idempotent and always return the same result. A newer coordinator may add"
                        + " fields and enum values to its responses."));
        api.setServers(List.of(new Server().url("http://127.0.0.1:8700").description("a single local node")));
        api.getComponents().addSchemas(PROBLEM, problem());
        api.getPaths().values().forEach(path -> path.readOperations().forEach(CommonParts::addProblemResponse));
        sort(api);
    }

    private static void addProblemResponse(Operation operation) {
        Content content = new Content()
                .addMediaType(
                        org.springframework.http.MediaType.APPLICATION_PROBLEM_JSON_VALUE,
                        new MediaType().schema(new Schema<>().$ref("#/components/schemas/" + PROBLEM)));
        operation
                .getResponses()
                .addApiResponse(
                        "default",
                        new ApiResponse()
                                .description("a problem; its type ends in the slug")
                                .content(content));
    }

    private static Schema<?> problem() {
        String slugs = Arrays.stream(Problem.values())
                .map(problem -> problem.slug() + " (" + problem.status() + ")")
                .collect(Collectors.joining(", "));
        Schema<?> schema = new Schema<>();
        schema.type("object");
        schema.addType("object");
        schema.description("RFC 9457. The type is " + ProblemType.PAGE + " and one of " + slugs
                + ". This node explains it there.");
        schema.addProperty("type", new StringSchema().format("uri-reference"));
        schema.addProperty("title", new StringSchema());
        schema.addProperty("status", new IntegerSchema());
        schema.addProperty("detail", new StringSchema().description("what happened and what to do next"));
        schema.addProperty("transaction", new StringSchema().description("present if the error concerns one"));
        schema.addProperty(
                "reason",
                new Schema<>().$ref("#/components/schemas/AbortReason").description("with transaction-aborted"));
        schema.addProperty(
                "history",
                new StringSchema()
                        .description(
                                "with outcome-forgotten, where a history is kept: the path of the transaction there"));
        schema.setRequired(List.of("type", "title", "status", "detail"));
        return schema;
    }

    /** Sorts paths and tags by name, because the order in which Spring finds controllers differs between runs. */
    private static void sort(OpenAPI api) {
        Paths paths = new Paths();
        paths.putAll(new TreeMap<>(api.getPaths()));
        api.setPaths(paths);
        if (api.getTags() != null) {
            api.getTags().sort(Comparator.comparing(Tag::getName));
        }
    }
}
