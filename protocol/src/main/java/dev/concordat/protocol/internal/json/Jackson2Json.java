package dev.concordat.protocol.internal.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/** The adapter for Jackson 2, configured to read and write what Jackson 3 does by default. */
record Jackson2Json(ObjectWriter writer, ObjectReader reader) implements Json {

    static Json wire() {
        ObjectMapper mapper = builder()
                .addModule(new JavaTimeModule())
                .defaultPropertyInclusion(
                        JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
                .build();
        return new Jackson2Json(mapper.writer(), mapper.reader());
    }

    static Json ofApplication(BeanFactory beans) {
        ObjectMapper bean = beans.getBeanProvider(ObjectMapper.class).getIfUnique();
        // The mappers for XML and YAML are of the same type.
        ObjectMapper mapper = bean != null
                        && JsonFactory.FORMAT_NAME_JSON.equals(bean.getFactory().getFormatName())
                ? bean
                : builder().findAndAddModules().build();
        return new Jackson2Json(
                mapper.writer()
                        .with(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                        .without(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE),
                mapper.reader().without(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE));
    }

    private static JsonMapper.Builder builder() {
        return JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.READ_ENUMS_USING_TO_STRING)
                .enable(SerializationFeature.WRITE_ENUMS_USING_TO_STRING)
                .disable(
                        SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                        SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS,
                        SerializationFeature.FAIL_ON_EMPTY_BEANS);
    }

    @Override
    public String write(@Nullable Object value) {
        try {
            return writer.writeValueAsString(value);
        } catch (IOException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }

    @Override
    public @Nullable Object readNullable(byte[] json, Type type) {
        try {
            return reader.forType(reader.getTypeFactory().constructType(type)).readValue(json);
        } catch (IOException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }
}
