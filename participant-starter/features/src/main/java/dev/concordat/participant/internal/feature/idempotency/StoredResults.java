package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.ResultUnavailableException;
import dev.concordat.participant.UnstorableResultException;
import dev.concordat.participant.internal.feature.json.ExactJson;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.Json;
import java.lang.reflect.Type;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.http.ResponseEntity;
import org.springframework.util.concurrent.FutureUtils;

/** Converts a call's result to the content of the column {@code result} and back. */
final class StoredResults {

    private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");
    private static final String RESPONSE_ENTITY = "org.springframework.http.ResponseEntity";

    private final ExactJson json;
    private final Entities entities;

    /** The method's return type; null for the template, whose results are stored with their classes. */
    private final @Nullable ResolvableType declared;

    /** Loads those classes. */
    private final @Nullable ClassLoader loader;

    StoredResults(ExactJson json, Entities entities, @Nullable ResolvableType declared, @Nullable ClassLoader loader) {
        this.json = json;
        this.entities = entities;
        this.declared = declared;
        this.loader = loader;
    }

    /**
     * The stored format.
     *
     * @param value the JSON text of the result, or of a response's body; absent for null
     * @param type see {@link RuntimeTypes}; absent if the type is declared
     * @param exception the class of an exception despite which the transaction committed
     * @param request absent in the results that early releases have stored
     */
    record Content(
            @Nullable String value,
            @Nullable List<String> type,
            @Nullable ResponseHead response,
            @Nullable String exception,
            @Nullable Request request) {}

    /**
     * What a repeated call is compared with.
     *
     * @param arguments the accepted hashes, see {@link Fingerprint}
     * @param fields the names of the fields that the arguments had
     * @param owner absent if the key belongs to no user
     */
    record Request(
            List<String> arguments,
            @Nullable List<String> fields,
            @Nullable Origin origin,
            @Nullable KeyOwner owner) {}

    /** The status and headers of a {@code ResponseEntity}, which Jackson cannot create. */
    record ResponseHead(int status, Map<String, List<String>> headers) {}

    static @Nullable Request request(String stored) {
        return Json.wire().read(stored, Content.class).request();
    }

    static String writeException(Throwable thrown, Request request) {
        return toAscii(new Content(null, null, null, thrown.getClass().getName(), request));
    }

    /** Returns the result, or the value of a future. */
    @Nullable
    Object valueOf(@Nullable Object result) {
        return isFuture() && result != null ? completedValue(result) : result;
    }

    String write(TransactionId transaction, @Nullable Object result, Request request) {
        StringBuilder stored = new StringBuilder();
        entities.withoutLoading(() -> stored.append(toAscii(content(transaction, result, request))))
                .ifPresent(association -> {
                    throw new UnstorableResultException(
                            transaction,
                            "refers to " + association
                                    + ", which is not loaded. Loading it now would miss the transaction's own writes."
                                    + " Return a record or an id, or load it in the method's local transaction,"
                                    + " for example with Hibernate.initialize or a fetch join",
                            null);
                });
        return stored.toString();
    }

    private Content content(TransactionId transaction, @Nullable Object result, Request request) {
        Object value = valueOf(result);
        ResponseHead response = null;
        if (value != null && value.getClass().getName().equals(RESPONSE_ENTITY)) {
            response = Responses.head(value);
            value = Responses.body(value);
        }
        if (value == null) {
            return new Content(null, null, response, null, request);
        }
        List<String> type =
                declared == null || (response != null && valueType(null, true).equals(Object.class))
                        ? RuntimeTypes.describe(value)
                        : null;
        String text = json.write(
                value,
                valueType(type, response != null),
                "result",
                "in a repeated call",
                (problem, cause) -> new UnstorableResultException(transaction, problem, cause));
        return new Content(text, type, response, null, request);
    }

    /** Escapes other characters, which a connection that does not use UTF-8 would replace silently. */
    private static String toAscii(Content content) {
        return NOT_ASCII
                .matcher(Json.wire().write(content))
                .replaceAll(match -> Matcher.quoteReplacement(match.group()
                        .chars()
                        .mapToObj(unit -> "\\u" + HexFormat.of().toHexDigits((char) unit))
                        .collect(Collectors.joining())));
    }

    @Nullable
    Object read(TransactionId transaction, String stored) {
        Content content = Json.wire().read(stored, Content.class);
        if (content.exception() != null) {
            throw new ResultUnavailableException(
                    transaction,
                    "it ended with " + content.exception()
                            + ". List that exception in rollbackFor if it should abort and free the key",
                    null);
        }
        try {
            Object value = content.value() == null
                    ? null
                    : json.read(content.value(), valueType(content.type(), content.response() != null));
            Object result = content.response() == null ? value : Responses.create(content.response(), value);
            return isFuture() ? CompletableFuture.completedFuture(result) : result;
        } catch (RuntimeException e) {
            throw new ResultUnavailableException(transaction, "its result cannot be read: " + e.getMessage(), e);
        }
    }

    private Type valueType(@Nullable List<String> stored, boolean response) {
        if (stored != null) {
            return RuntimeTypes.resolve(stored.iterator(), loader).getType();
        }
        ResolvableType type = Objects.requireNonNull(declared, "An annotated method stored this result");
        type = isFuture() ? type.getGeneric() : type;
        return RuntimeTypes.withoutVariables(response ? type.getGeneric() : type);
    }

    private boolean isFuture() {
        return declared != null
                && declared.toClass() != Object.class
                && declared.toClass().isAssignableFrom(CompletableFuture.class);
    }

    /** The interceptor has already waited for the future. */
    private static @Nullable Object completedValue(Object future) {
        if (future instanceof CompletionStage<?> stage) {
            return stage.toCompletableFuture().join();
        }
        return FutureUtils.callAsync(((Future<?>) future)::get, Runnable::run).join();
    }

    /** Loaded only if Spring Web is on the class path. */
    private static final class Responses {

        static ResponseHead head(Object value) {
            ResponseEntity<?> response = (ResponseEntity<?>) value;
            Map<String, List<String>> headers = new LinkedHashMap<>();
            response.getHeaders().forEach(headers::put);
            return new ResponseHead(response.getStatusCode().value(), headers);
        }

        static @Nullable Object body(Object value) {
            return ((ResponseEntity<?>) value).getBody();
        }

        static Object create(ResponseHead head, @Nullable Object body) {
            ResponseEntity.BodyBuilder builder = ResponseEntity.status(head.status());
            head.headers().forEach((name, values) -> builder.header(name, values.toArray(String[]::new)));
            return builder.body(body);
        }
    }
}
