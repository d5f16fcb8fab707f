package dev.concordat.protocol.internal.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.EnumMapDeserializer;
import com.fasterxml.jackson.databind.deser.std.MapDeserializer;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The inspector for Jackson 2. */
final class Jackson2Inspector implements JsonInspector {

    private static final ObjectReader DOCUMENTS =
            new ObjectMapper().readerFor(Object.class).with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final Set<String> enumAliases = ConcurrentHashMap.newKeySet();
    private final ObjectMapper mapper;

    Jackson2Inspector(ObjectMapper original) {
        SimpleModule tracing = new SimpleModule("concordat-inspector").setDeserializerModifier(new Tracing());
        this.mapper = Jackson2Json.copyWith(original, new NoAnyGetters())
                .map(copy -> copy.registerModule(tracing))
                .orElse(original);
    }

    @Override
    public @Nullable Object parse(String json) {
        try {
            return DOCUMENTS.readValue(json);
        } catch (IOException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }

    @Override
    public Trace trace(String json, Type type) {
        Trace trace = new Trace(classes(mapper.constructType(type)));
        try (JsonParser text = mapper.createParser(json);
                TokenBuffer tokens = new TokenBuffer(mapper, false)) {
            while (text.nextToken() != null) {
                if (text.hasToken(JsonToken.FIELD_NAME)) {
                    tokens.writeFieldName(trace.register(
                            text.currentName(),
                            text.getParsingContext().getParent().pathAsPointer().toString()));
                } else {
                    tokens.copyCurrentEvent(text);
                }
            }
            mapper.readerFor(mapper.constructType(type))
                    .withAttribute(Trace.class, trace)
                    .readValue(tokens.asParser());
            return trace;
        } catch (IOException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }

    @Override
    public boolean isEnumAlias(Object text) {
        return enumAliases.contains(text);
    }

    @Override
    public Json withoutAnyGetters() {
        return new Jackson2Json(mapper);
    }

    private static Stream<Class<?>> classes(JavaType outermost) {
        return Stream.iterate(outermost, Objects::nonNull, JavaType::getContentType)
                .limit(ReadProperty.MAX_DEPTH)
                .filter(type -> !type.isReferenceType())
                .map(JavaType::getRawClass);
    }

    private static final class NoAnyGetters extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public Boolean hasAnyGetter(Annotated member) {
            return false;
        }
    }

    private final class Tracing extends BeanDeserializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription description, JsonDeserializer<?> target) {
            return target instanceof BeanDeserializerBase bean
                            && !bean.getValueInstantiator().canCreateUsingDelegate()
                    ? new Traced(
                            target,
                            description.findProperties().stream()
                                    .map(BeanPropertyDefinition::getName)
                                    .toList())
                    : target;
        }

        @Override
        public JsonDeserializer<?> modifyMapDeserializer(
                DeserializationConfig config, MapType type, BeanDescription description, JsonDeserializer<?> target) {
            enumAliases.addAll(Trace.aliasesOf(type.getKeyType().getRawClass()));
            return target instanceof MapDeserializer || target instanceof EnumMapDeserializer
                    ? new Traced(target, List.of())
                    : target;
        }

        @Override
        public JsonDeserializer<?> modifyEnumDeserializer(
                DeserializationConfig config, JavaType type, BeanDescription description, JsonDeserializer<?> target) {
            enumAliases.addAll(Trace.aliasesOf(type.getRawClass()));
            return target;
        }
    }

    private static final class Traced extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        /** The names of the properties, which the deserializer lists by their hash codes. */
        private final List<String> order;

        private transient volatile @Nullable ObjectLayout cachedLayout;

        Traced(JsonDeserializer<?> target, List<String> order) {
            super(target);
            this.order = order;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> target) {
            return new Traced(target, order);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            if (json.hasToken(JsonToken.START_OBJECT)) {
                json.nextToken();
            } else if (json.hasToken(JsonToken.START_ARRAY)
                    && context.getAttribute(Trace.class) instanceof Trace trace) {
                trace.arrays().add(layout(context.getConfig()));
            }
            if (json.hasToken(JsonToken.FIELD_NAME) && context.getAttribute(Trace.class) instanceof Trace trace) {
                trace.record(json.currentName(), layout(context.getConfig()));
            }
            return super.deserialize(json, context);
        }

        private ObjectLayout layout(DeserializationConfig config) {
            ObjectLayout layout = cachedLayout;
            if (layout == null) {
                layout = readLayout(config);
                cachedLayout = layout;
            }
            return layout;
        }

        private ObjectLayout readLayout(DeserializationConfig config) {
            if (!(getDelegatee() instanceof BeanDeserializerBase bean)) {
                return new ObjectLayout(Map.class, null, null);
            }
            List<ReadProperty> properties = new ArrayList<>();
            bean.properties()
                    .forEachRemaining(property -> properties.add(ReadProperty.of(
                            property.getName(),
                            property.findAliases(config).stream().map(PropertyName::getSimpleName),
                            classes(property.getType()),
                            type -> property.getMember() == null ? null : property.getAnnotation(type))));
            properties.sort(Comparator.comparingInt(property -> order.indexOf(property.name())));
            return new ObjectLayout(
                    bean.handledType(),
                    properties,
                    bean.getObjectIdReader() == null
                            ? null
                            : bean.getObjectIdReader().propertyName.getSimpleName());
        }
    }
}
