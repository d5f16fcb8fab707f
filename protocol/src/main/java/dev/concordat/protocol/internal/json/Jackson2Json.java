package dev.concordat.protocol.internal.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.io.Writer;
import java.lang.reflect.Type;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/** The adapter for Jackson 2, configured to read and write what Jackson 3 does by default. */
record Jackson2Json(ObjectMapper mapper) implements Json {

    static Json wire() {
        return new Jackson2Json(builder()
                .addModule(new JavaTimeModule())
                .defaultPropertyInclusion(
                        JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
                .build());
    }

    static Json ofApplication(BeanFactory beans) {
        ObjectMapper bean = beans.getBeanProvider(ObjectMapper.class).getIfUnique();
        // The mappers for XML and YAML are of the same type.
        return new Jackson2Json(
                bean != null
                                && JsonFactory.FORMAT_NAME_JSON.equals(
                                        bean.getFactory().getFormatName())
                        ? bean
                        : builder().findAndAddModules().build());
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
            return mapper.writeValueAsString(value);
        } catch (IOException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }

    @Override
    public void write(@Nullable Object value, Type declared, Writer out) {
        JavaType type = mapper.constructType(declared);
        try {
            (type.isContainerType() || type.isReferenceType() ? mapper.writerFor(type) : mapper.writer())
                    .writeValue(out, value);
        } catch (IOException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }

    @Override
    public Json withExactTimes() {
        SimpleModule timestamps = new SimpleModule("concordat-timestamps")
                .addSerializer(Timestamp.class, new TimestampWriter())
                .addDeserializer(Timestamp.class, new TimestampReader());
        return new Jackson2Json(mapper.copy()
                .registerModule(timestamps)
                .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE));
    }

    @Override
    public Json withAllFields() {
        return new Jackson2Json(mapper.copy()
                .setVisibility(PropertyAccessor.FIELD, Visibility.ANY)
                .setDefaultPropertyInclusion(JsonInclude.Include.ALWAYS)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS));
    }

    @Override
    public Json forChangingClasses() {
        return copyWith(mapper, new IncludeAll())
                .map(copy -> copy.disable(
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES))
                .map(Jackson2Json::new)
                .orElse(this);
    }

    /** Returns a copy in which the overrides precede the annotations for writing; empty if the mapper cannot be copied. */
    static Optional<ObjectMapper> copyWith(ObjectMapper mapper, NopAnnotationIntrospector overrides) {
        try {
            ObjectMapper copy = mapper.copy();
            return Optional.of(copy.setAnnotationIntrospectors(
                    new AnnotationIntrospectorPair(
                            overrides, copy.getSerializationConfig().getAnnotationIntrospector()),
                    copy.getDeserializationConfig().getAnnotationIntrospector()));
        } catch (IllegalStateException subclassWithoutCopy) {
            return Optional.empty();
        }
    }

    @Override
    public Json withoutGetters() {
        return new Jackson2Json(mapper.copy()
                .setVisibility(PropertyAccessor.GETTER, Visibility.NONE)
                .setVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE));
    }

    @Override
    public JsonInspector inspector() {
        return new Jackson2Inspector(mapper);
    }

    private static final class IncludeAll extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonInclude.Value findPropertyInclusion(Annotated member) {
            return JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS);
        }
    }

    private static final class TimestampWriter extends JsonSerializer<Timestamp> {
        @Override
        public void serialize(Timestamp value, JsonGenerator json, SerializerProvider context) throws IOException {
            json.writeString(value.toInstant().toString());
        }
    }

    private static final class TimestampReader extends JsonDeserializer<Timestamp> {
        @Override
        public Timestamp deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return Timestamp.from(Instant.parse(json.getValueAsString()));
        }
    }

    @Override
    public @Nullable Object readNullable(byte[] json, Type type) {
        try {
            return mapper.readValue(json, mapper.constructType(type));
        } catch (IOException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }
}
