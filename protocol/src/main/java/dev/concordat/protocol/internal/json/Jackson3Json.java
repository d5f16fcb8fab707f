package dev.concordat.protocol.internal.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.Writer;
import java.lang.reflect.Type;
import java.sql.Timestamp;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** The adapter for Jackson 3. */
record Jackson3Json(JsonMapper mapper) implements Json {

    static Json wire() {
        return new Jackson3Json(JsonMapper.builder()
                .changeDefaultPropertyInclusion(always ->
                        JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
                .build());
    }

    static Json ofApplication(BeanFactory beans) {
        return new Jackson3Json(beans.getBeanProvider(JsonMapper.class)
                .getIfUnique(() -> JsonMapper.builder().findAndAddModules().build()));
    }

    @Override
    public String write(@Nullable Object value) {
        try {
            return mapper.writeValueAsString(value);
        } catch (JacksonException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }

    @Override
    public void write(@Nullable Object value, Type declared, Writer out) {
        JavaType type = mapper.constructType(declared);
        try {
            (type.isContainerType() || type.isReferenceType() ? mapper.writerFor(type) : mapper.writer())
                    .writeValue(out, value);
        } catch (JacksonException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }

    @Override
    public Json withExactTimes() {
        SimpleModule timestamps = new SimpleModule("concordat-timestamps")
                .addSerializer(Timestamp.class, new TimestampWriter())
                .addDeserializer(Timestamp.class, new TimestampReader());
        return new Jackson3Json(mapper.rebuild()
                .addModule(timestamps)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(
                        DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE,
                        DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .build());
    }

    @Override
    public Json withAllFields() {
        return new Jackson3Json(mapper.rebuild()
                .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                .changeDefaultVisibility(visible -> visible.withFieldVisibility(Visibility.ANY))
                .changeDefaultPropertyInclusion(configured ->
                        JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS))
                .build());
    }

    @Override
    public Json forChangingClasses() {
        JsonMapper.Builder copy = mapper.rebuild();
        return new Jackson3Json(copy.annotationIntrospector(
                        new AnnotationIntrospectorPair(new IncludeAll(), copy.annotationIntrospector()))
                .disable(
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .build());
    }

    @Override
    public Json withoutGetters() {
        return new Jackson3Json(mapper.rebuild()
                .changeDefaultVisibility(visible ->
                        visible.withGetterVisibility(Visibility.NONE).withIsGetterVisibility(Visibility.NONE))
                .build());
    }

    @Override
    public JsonInspector inspector() {
        return new Jackson3Inspector(mapper);
    }

    private static final class IncludeAll extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated member) {
            return JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS);
        }
    }

    private static final class TimestampWriter extends ValueSerializer<Timestamp> {
        @Override
        public void serialize(Timestamp value, JsonGenerator json, SerializationContext context) {
            json.writeString(value.toInstant().toString());
        }
    }

    private static final class TimestampReader extends ValueDeserializer<Timestamp> {
        @Override
        public Timestamp deserialize(JsonParser json, DeserializationContext context) {
            return Timestamp.from(Instant.parse(json.getValueAsString()));
        }
    }

    @Override
    public @Nullable Object readNullable(byte[] json, Type type) {
        try {
            return mapper.readValue(json, mapper.constructType(type));
        } catch (JacksonException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }
}
