package dev.concordat.coordinator.openapi;

import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.CommitHeader;
import dev.concordat.protocol.internal.OperatorHeader;
import dev.concordat.protocol.internal.OriginHeader;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.media.IntegerSchema;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.media.StringSchema;
import io.swagger.v3.oas.models.parameters.HeaderParameter;
import io.swagger.v3.oas.models.parameters.Parameter;
import io.swagger.v3.oas.models.security.SecurityRequirement;
import io.swagger.v3.oas.models.security.SecurityScheme;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springdoc.core.customizers.OpenApiCustomizer;

/** Completes the description from the handlers' roles, and from the nullness and keywords of their records. */
public final class ClientDescription implements OpenApiCustomizer {

    private static final String TOKEN = "token";

    /** Their handlers declare them as optional, to reject a missing one with a better message than Spring's. */
    private static final Set<String> REQUIRED_PARAMETERS = Set.of(
            "acquireLockByQuery.name",
            "getLockByQuery.name",
            "releaseLockByQuery.name",
            "releaseLockByQuery.token",
            "releaseLock.token");

    /** A header that the handlers of these operations read from the request, where springdoc cannot see it. */
    private record Header(String name, Set<String> operations, String description) {}

    private static final List<Header> HEADERS = List.of(
            new Header(
                    OriginHeader.NAME,
                    Set.of(
                            "begin",
                            "commit",
                            "commits",
                            "abort",
                            "beginSaga",
                            "beginSagaWithId",
                            "acquireTransactionLocks"),
                    "The transaction's name and the service that began it, such as"
                            + " \"Orders.place\";initiator=\"orders\". A malformed value is ignored"),
            new Header(
                    AwaitHeader.NAME,
                    Set.of("commit", "commits"),
                    "With the value completion, the request waits briefly until the branches have committed"),
            new Header(
                    CommitHeader.NAME,
                    Set.of("abort"),
                    "With the value ruled-out, the initiator states that no coordinator has accepted a commit request."
                            + " An id that is older than the cluster's log needs it"),
            new Header(
                    OperatorHeader.NAME,
                    Set.of("abort", "releaseLock", "releaseLockByQuery"),
                    "With the value true, a cluster without tokens records this request as an operator's action"));

    /** The protocol's records have no Swagger annotations, because services depend on that module. */
    private static final Map<String, String> FIELD_DESCRIPTIONS = Map.of(
            "CommitRequest.calls", "The number of calls that participated and succeeded. A repeated call counts once",
            "TransactionView.initiator", "The service that began the transaction, if it is known",
            "TransactionView.cause", "What went wrong, in one sentence for people. Present with reason");

    private final Map<String, Method> handlers = new HashMap<>();

    /** Takes the methods of all controllers, and uses those that declare an operation. */
    public ClientDescription(Collection<Method> methods) {
        for (Method method : methods) {
            var operation = method.getAnnotation(io.swagger.v3.oas.annotations.Operation.class);
            if (operation != null) {
                handlers.put(operation.operationId(), method);
            }
        }
    }

    @Override
    public void customise(OpenAPI api) {
        CommonParts.addTo(api);
        describeSchemas(api.getComponents());
        api.getComponents().addSecuritySchemes(TOKEN, tokenScheme());
        api.setSecurity(List.of(new SecurityRequirement().addList(TOKEN), new SecurityRequirement()));
        api.getPaths().values().forEach(path -> path.readOperations().forEach(this::describe));
    }

    private static SecurityScheme tokenScheme() {
        return new SecurityScheme()
                .type(SecurityScheme.Type.HTTP)
                .scheme("bearer")
                .description("A token or JWT with one of the roles that the operation names. It is not needed with a"
                        + " client certificate, or at a node without tokens.");
    }

    private void describeSchemas(Components components) {
        WireEnum.ALL.forEach(each -> components.addSchemas(each.name(), new StringSchema()._enum(each.values())));
        Map<String, Schema<?>> schemas = new TreeMap<>();
        components.getSchemas().forEach(schemas::put);
        schemas.values().forEach(ClientDescription::removeNullType);
        WireRecords records = new WireRecords(handlers.values());
        schemas.forEach((name, schema) -> records.fieldsOf(name).forEach(field -> describe(schema, field)));
        Examples examples = new Examples(schemas);
        schemas.forEach((name, schema) -> addExample(schema, examples.of(name)));
        components.setSchemas(new TreeMap<>(schemas));
    }

    private static void describe(Schema<?> schema, WireRecords.Field field) {
        WireEnum.ofField(field.key()).ifPresent(keywords -> schema.addProperty(field.name(), reference(keywords)));
        String description = FIELD_DESCRIPTIONS.get(field.key());
        if (description != null) {
            Objects.requireNonNull(schema.getProperties().get(field.name()), field.key())
                    .setDescription(description);
        }
        if (field.isRequired()) {
            schema.addRequiredItem(field.name());
        }
    }

    @SuppressWarnings("unchecked") // Swagger only serializes the value
    private static void addExample(Schema<?> schema, Object example) {
        ((Schema<Object>) schema).setExamples(List.of(example));
    }

    private void describe(Operation operation) {
        Method handler = Objects.requireNonNull(handlers.get(operation.getOperationId()), operation.getOperationId());
        AllowedTo allowed = handler.getAnnotation(AllowedTo.class);
        String roles = Stream.concat(
                        allowed == null ? Stream.empty() : Stream.of(allowed.value()), Stream.of(Role.OPERATOR))
                .distinct()
                .map(Role::wireName)
                .collect(Collectors.joining(", ", "Roles: ", "."));
        operation.setDescription(operation.getDescription() == null ? roles : operation.getDescription() + " " + roles);
        if (operation.getParameters() != null) {
            operation.getParameters().forEach(parameter -> describe(operation, parameter));
        }
        for (Header header : HEADERS) {
            if (header.operations().contains(operation.getOperationId())) {
                operation.addParametersItem(new HeaderParameter()
                        .name(header.name())
                        .description(header.description())
                        .schema(new StringSchema()));
            }
        }
    }

    private static void describe(Operation operation, Parameter parameter) {
        String key = operation.getOperationId() + "." + parameter.getName();
        removeNullType(parameter.getSchema());
        WireEnum.ofField(key).ifPresent(keywords -> parameter.setSchema(reference(keywords)));
        if (parameter.getName().equals("limit")) {
            parameter.setSchema(new IntegerSchema());
        }
        if (REQUIRED_PARAMETERS.contains(key)) {
            parameter.setRequired(true);
        }
    }

    /** Springdoc takes a nullable parameter or body for the JSON value null, but it is only optional. */
    private static void removeNullType(Schema<?> schema) {
        if (schema.getTypes() != null) {
            Set<String> types = new HashSet<>(schema.getTypes());
            types.remove("null");
            schema.setTypes(types.isEmpty() ? null : types);
        }
    }

    private static Schema<?> reference(WireEnum keywords) {
        return new Schema<>().$ref(Components.COMPONENTS_SCHEMAS_REF + keywords.name());
    }
}
