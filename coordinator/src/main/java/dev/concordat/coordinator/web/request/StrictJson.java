package dev.concordat.coordinator.web.request;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.internal.UserInput;
import java.nio.charset.CharacterCodingException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.stereotype.Component;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Parses the API's request bodies strictly: one JSON object in UTF-8, without type coercion, duplicate keys or trailing
 * content. Thread-safe.
 */
@Component
public final class StrictJson {

    private final JsonMapper mapper = JsonMapper.builder(JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    // Scripts paste multi-line reasons unescaped. Every other field rejects control characters itself.
                    .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private final Map<Class<?>, Function<JsonFields, ?>> readers;

    StrictJson(List<BodyReaders> providers) {
        Map<Class<?>, Function<JsonFields, ?>> byType = new HashMap<>();
        byType.put(NoContent.class, fields -> new NoContent());
        providers.forEach(provider -> byType.putAll(provider.all()));
        this.readers = Map.copyOf(byType);
    }

    boolean supports(Class<?> type) {
        return readers.containsKey(type);
    }

    /**
     * Parses a body.
     *
     * @throws ProblemException if the body is not valid for the type
     */
    public <T> T read(Class<T> type, byte[] body) {
        Function<JsonFields, ?> reader = readers.get(type);
        if (reader == null) {
            throw new IllegalArgumentException("no reader for " + type);
        }
        return type.cast(JsonFields.of(tree(body)).readStrictly(reader));
    }

    private JsonNode tree(byte[] body) {
        try {
            return mapper.readTree(UserInput.decode(body));
        } catch (CharacterCodingException malformed) {
            throw Problem.INVALID_REQUEST.because("The body is not UTF-8.");
        } catch (JacksonException malformed) {
            var location = malformed.getLocation();
            String position = location == null
                    ? ""
                    : " (line " + location.getLineNr() + ", column " + location.getColumnNr() + ")";
            throw Problem.INVALID_REQUEST.because(
                    "The body is not one well-formed JSON object without repeated keys" + position + ".");
        }
    }
}
