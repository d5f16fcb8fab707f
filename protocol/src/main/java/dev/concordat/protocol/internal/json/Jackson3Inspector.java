package dev.concordat.protocol.internal.json;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.jdk.EnumMapDeserializer;
import tools.jackson.databind.deser.jdk.MapDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.MapType;
import tools.jackson.databind.util.NameTransformer;
import tools.jackson.databind.util.TokenBuffer;

/** The inspector for Jackson 3. */
final class Jackson3Inspector implements JsonInspector {

    private static final ObjectReader DOCUMENTS =
            new JsonMapper().readerFor(Object.class).with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final Set<String> enumAliases = ConcurrentHashMap.newKeySet();
    private final JsonMapper mapper;

    Jackson3Inspector(JsonMapper original) {
        JsonMapper.Builder copy = original.rebuild();
        this.mapper = copy.annotationIntrospector(
                        new AnnotationIntrospectorPair(new NoAnyGetters(), copy.annotationIntrospector()))
                .addModule(new SimpleModule("concordat-inspector").setDeserializerModifier(new Tracing()))
                .build();
    }

    @Override
    public @Nullable Object parse(String json) {
        try {
            return DOCUMENTS.readValue(json);
        } catch (JacksonException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }

    @Override
    public Trace trace(String json, Type type) {
        Trace trace = new Trace(classes(mapper.constructType(type)));
        try (JsonParser text = mapper.createParser(json);
                TokenBuffer tokens = TokenBuffer.forGeneration()) {
            while (text.nextToken() != null) {
                if (text.hasToken(JsonToken.PROPERTY_NAME)) {
                    tokens.writeName(trace.register(
                            text.currentName(),
                            text.streamReadContext().getParent().pathAsPointer().toString()));
                } else {
                    tokens.copyCurrentEvent(text);
                }
            }
            mapper.readerFor(mapper.constructType(type))
                    .withAttribute(Trace.class, trace)
                    .readValue(tokens);
            return trace;
        } catch (JacksonException e) {
            throw new JsonException(e.getMessage(), e);
        }
    }

    @Override
    public boolean isEnumAlias(Object text) {
        return enumAliases.contains(text);
    }

    @Override
    public Json withoutAnyGetters() {
        return new Jackson3Json(mapper);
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
        public Boolean hasAnyGetter(MapperConfig<?> config, Annotated member) {
            return false;
        }
    }

    private final class Tracing extends ValueDeserializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public ValueDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> target) {
            return target instanceof BeanDeserializerBase bean
                            && !bean.getValueInstantiator().canCreateUsingDelegate()
                    ? new Traced(target, false)
                    : target;
        }

        @Override
        public ValueDeserializer<?> modifyMapDeserializer(
                DeserializationConfig config,
                MapType type,
                BeanDescription.Supplier description,
                ValueDeserializer<?> target) {
            enumAliases.addAll(Trace.aliasesOf(type.getKeyType().getRawClass()));
            return target instanceof MapDeserializer || target instanceof EnumMapDeserializer
                    ? new Traced(target, false)
                    : target;
        }

        @Override
        public ValueDeserializer<?> modifyEnumDeserializer(
                DeserializationConfig config,
                JavaType type,
                BeanDescription.Supplier description,
                ValueDeserializer<?> target) {
            enumAliases.addAll(Trace.aliasesOf(type.getRawClass()));
            return target;
        }
    }

    private static final class Traced extends DelegatingDeserializer {

        private final boolean unwrapped;
        private volatile @Nullable ObjectLayout cachedLayout;

        Traced(ValueDeserializer<?> target, boolean unwrapped) {
            super(target);
            this.unwrapped = unwrapped;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> target) {
            return new Traced(target, unwrapped);
        }

        @Override
        public ValueDeserializer<Object> unwrappingDeserializer(DeserializationContext context, NameTransformer names) {
            return new Traced(getDelegatee().unwrappingDeserializer(context, names), true);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            if (json.hasToken(JsonToken.START_OBJECT)) {
                json.nextToken();
            } else if (json.hasToken(JsonToken.START_ARRAY)
                    && context.getAttribute(Trace.class) instanceof Trace trace) {
                trace.arrays().add(layout(context));
            }
            // An unwrapped bean receives only the fields that it knows, which may be none.
            Object enclosing = context.getAttribute(Traced.class);
            Object field = unwrapped ? enclosing : json.hasToken(JsonToken.PROPERTY_NAME) ? json.currentName() : null;
            if (field instanceof String name && context.getAttribute(Trace.class) instanceof Trace trace) {
                trace.record(name, layout(context));
            }
            context.setAttribute(Traced.class, field);
            try {
                return super.deserialize(json, context);
            } finally {
                context.setAttribute(Traced.class, enclosing);
            }
        }

        private ObjectLayout layout(DeserializationContext context) {
            ObjectLayout layout = cachedLayout;
            if (layout == null) {
                layout = readLayout(context);
                cachedLayout = layout;
            }
            return layout;
        }

        private ObjectLayout readLayout(DeserializationContext context) {
            if (!(getDelegatee() instanceof BeanDeserializerBase bean)) {
                return new ObjectLayout(Map.class, null, null);
            }
            List<ReadProperty> properties = new ArrayList<>();
            bean.properties()
                    .forEachRemaining(property -> properties.add(ReadProperty.of(
                            property.getName(),
                            property.findAliases(context.getConfig()).stream().map(PropertyName::getSimpleName),
                            classes(property.getType()),
                            type -> property.getMember() == null ? null : property.getAnnotation(type))));
            return new ObjectLayout(
                    bean.handledType(),
                    properties,
                    bean.getObjectIdReader(context) == null
                            ? null
                            : bean.getObjectIdReader(context).propertyName.getSimpleName());
        }
    }
}
