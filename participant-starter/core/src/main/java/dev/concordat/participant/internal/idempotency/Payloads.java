package dev.concordat.participant.internal.idempotency;

import dev.concordat.participant.internal.context.PersistenceContexts;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Extracts the data from the framework objects that listeners and controllers receive. Offsets, channels and sessions
 * differ between deliveries of one request. Types are matched by name, because their libraries are optional.
 */
final class Payloads {

    private static final Map<String, String> ACCESSORS = Map.of(
            "org.springframework.messaging.Message", "getPayload",
            "org.apache.kafka.clients.consumer.ConsumerRecord", "value",
            "org.springframework.amqp.core.Message", "getBody",
            "jakarta.jms.TextMessage", "getText",
            "org.springframework.http.HttpEntity", "getBody",
            "org.springframework.web.multipart.MultipartFile", "getBytes",
            "java.security.Principal", "getName",
            "org.springframework.security.oauth2.jwt.Jwt", "getSubject",
            "com.google.protobuf.MessageLite", "toByteArray",
            "org.apache.avro.generic.GenericContainer", "toString");

    private static final List<String> IGNORED = List.of(
            "jakarta.jms.",
            "jakarta.servlet.",
            "com.rabbitmq.client.",
            "io.grpc.",
            "org.apache.kafka.clients.consumer.",
            "org.springframework.kafka.",
            "org.springframework.amqp.",
            "org.springframework.messaging.",
            "org.springframework.http.HttpHeaders",
            "org.springframework.ui.",
            "org.springframework.validation.Errors",
            "org.springframework.web.context.",
            "org.springframework.web.util.UriBuilder");

    private static final ClassValue<Extractor> EXTRACTORS = new ClassValue<>() {
        @Override
        protected Extractor computeValue(Class<?> type) {
            List<Class<?>> types = supertypes(type).toList();
            for (Class<?> each : types) {
                String accessor = ACCESSORS.get(each.getName());
                if (accessor != null) {
                    Method method = ClassUtils.getMethod(accessor.equals("toString") ? Object.class : each, accessor);
                    return value -> of(ReflectionUtils.invokeMethod(method, value));
                }
            }
            boolean ignored = type.isHidden()
                    || types.stream().anyMatch(each -> IGNORED.stream().anyMatch(each.getName()::startsWith));
            return value -> ignored ? null : value;
        }
    };

    private interface Extractor {
        @Nullable
        Object extract(Object value);
    }

    private Payloads() {}

    /** Returns the part of a value that identifies a request; null if it has none, as with a lambda. */
    static @Nullable Object of(@Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null));
        }
        if (value == null) {
            return null;
        }
        Object plain = PersistenceContexts.HIBERNATE ? Hibernate.unproxy(value) : value;
        return EXTRACTORS.get(plain.getClass()).extract(plain);
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(Payloads::supertypes));
    }
}
