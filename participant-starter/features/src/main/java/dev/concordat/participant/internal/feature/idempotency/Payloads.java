package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.feature.json.ValueComparison;
import dev.concordat.participant.internal.support.ClassValues;
import dev.concordat.participant.internal.support.Supertypes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Node;

/**
 * Extracts the data from wrappers and from the framework objects that listeners and controllers receive. Offsets, channels and sessions
 * differ between deliveries of one request. Types are matched by name, because their libraries are optional.
 */
final class Payloads {

    static final String JWT = "org.springframework.security.oauth2.jwt.Jwt";

    private static final int BLOCK_BYTES = 1 << 20;

    private interface Extractor {
        @Nullable
        Object extract(Class<?> type, Object value) throws ReflectiveOperationException, IOException;
    }

    /** The first matching rule applies. See {@link Fingerprint} for the formats. */
    private record Rule(String type, boolean inFirstFormat, Extractor extractor) {}

    private static final List<Rule> RULES = List.of(
            new Rule(
                    "java.util.Optional",
                    false,
                    (type, value) ->
                            ((Optional<?>) value).map(Object.class::cast).orElse(List.of())),
            new Rule("java.util.Optional", true, (type, value) -> ((Optional<?>) value).orElse(null)),
            new Rule(
                    AtomicReference.class.getName(),
                    false,
                    (type, value) -> Collections.singletonList(((AtomicReference<?>) value).get())),
            new Rule("java.io.ByteArrayInputStream", false, (type, value) -> peek((ByteArrayInputStream) value)),
            new Rule("org.springframework.messaging.Message", true, getter("getPayload")),
            new Rule("org.apache.kafka.clients.consumer.ConsumerRecord", true, getter("value")),
            new Rule("org.apache.kafka.clients.consumer.ConsumerRecords", false, (type, value) -> elements(value)),
            new Rule("org.springframework.amqp.core.Message", true, getter("getBody")),
            new Rule("com.rabbitmq.client.Delivery", false, getter("getBody")),
            new Rule("org.apache.rocketmq.common.message.MessageExt", true, getter("getBody")),
            new Rule("jakarta.jms.TextMessage", true, getter("getText")),
            new Rule(
                    "jakarta.jms.Message",
                    false,
                    (type, value) -> type.getMethod("getBody", Class.class).invoke(value, Object.class)),
            new Rule(
                    "org.springframework.http.RequestEntity$UriTemplateRequestEntity",
                    false,
                    getters("getMethod", "getUriTemplate", "getVars", "getVarsMap", "getBody")),
            new Rule("org.springframework.http.RequestEntity", false, Payloads::request),
            new Rule("jakarta.servlet.http.Cookie", false, getters("getName", "getValue")),
            new Rule("jakarta.servlet.http.Part", false, Payloads::part),
            new Rule("org.w3c.dom.Node", false, (type, value) -> xml((Node) value)),
            new Rule(
                    "org.springframework.web.multipart.MultipartFile",
                    false,
                    (type, value) ->
                            Arrays.asList(type.getMethod("getOriginalFilename").invoke(value), content(type, value))),
            new Rule("org.springframework.http.HttpEntity", true, getter("getBody")),
            new Rule("org.springframework.web.multipart.MultipartFile", true, Payloads::content),
            new Rule("org.slf4j.Logger", false, (type, value) -> null),
            new Rule("org.apache.commons.logging.Log", false, (type, value) -> null),
            new Rule("org.apache.logging.log4j.Logger", false, (type, value) -> null),
            new Rule("org.springframework.beans.factory.BeanFactory", false, (type, value) -> null),
            new Rule("java.security.Principal", false, Payloads::principal),
            new Rule("java.security.Principal", true, getter("getName")),
            new Rule(JWT, true, getter("getSubject")),
            new Rule("tools.jackson.databind.node.NumericNode", false, getter("numberValue")),
            new Rule("com.fasterxml.jackson.databind.node.NumericNode", false, getter("numberValue")),
            new Rule("com.google.common.collect.Multimap", false, getter("asMap")),
            new Rule("com.google.common.collect.Table", false, getter("rowMap")),
            new Rule("com.google.protobuf.MessageLite", false, Payloads::sortedProtobuf),
            new Rule("com.google.protobuf.MessageLite", true, getter("toByteArray")),
            new Rule("org.apache.avro.generic.IndexedRecord", false, Payloads::avroFields),
            new Rule("org.apache.avro.generic.GenericArray", false, (type, value) -> elements(value)),
            new Rule("org.apache.avro.generic.GenericContainer", true, (type, value) -> value.toString()));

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

    /** The principals of these packages hold tokens and sessions, which differ between attempts. */
    private static final Pattern AUTHENTICATION = Pattern.compile(
            "(jakarta|io\\.undertow|org\\.(springframework\\.(security|messaging)|apache\\.(catalina|tomcat)|eclipse|keycloak|pac4j|apereo|wildfly))\\..*");

    private record Match(Rule rule, Class<?> type) {}

    private record Matches(List<Match> rules, boolean ignored) {}

    private static final ClassValue<Matches> MATCHES = ClassValues.of(type -> {
        List<Class<?>> types = Supertypes.of(type).distinct().toList();
        return new Matches(
                RULES.stream()
                        .flatMap(rule -> types.stream()
                                .filter(each -> each.getName().equals(rule.type()))
                                .map(each -> new Match(rule, each)))
                        .toList(),
                types.stream().anyMatch(each -> IGNORED.stream().anyMatch(each.getName()::startsWith)));
    });

    private Payloads() {}

    /** Returns the part of a value that identifies a request, which may be the value itself; null if it has none. */
    static @Nullable Object of(Object value, boolean firstFormat, Consumer<Class<?>> uncompared) {
        Matches matches = MATCHES.get(value.getClass());
        for (Match match : matches.rules()) {
            if (match.rule().inFirstFormat() || !firstFormat) {
                try {
                    return match.rule().extractor().extract(match.type(), value);
                } catch (ReflectiveOperationException | IOException unreadable) {
                    // A StreamMessage has no body, for example. The method reports any other cause when it reads the
                    // value.
                    uncompared.accept(value.getClass());
                    return null;
                }
            }
        }
        return matches.ignored() ? null : value;
    }

    /** Whether the value stands for a caller. */
    static boolean isIdentity(Object value) {
        return value instanceof Principal
                || MATCHES.get(value.getClass()).rules().stream()
                        .anyMatch(match -> match.rule().type().equals(JWT));
    }

    private static Extractor getter(String name) {
        return (type, value) -> type.getMethod(name).invoke(value);
    }

    private static Extractor getters(String... names) {
        return (type, value) -> {
            List<@Nullable Object> parts = new ArrayList<>();
            for (String name : names) {
                parts.add(type.getMethod(name).invoke(value));
            }
            return parts;
        };
    }

    /** An application's class that merely implements the interface is compared by its fields. */
    private static @Nullable Object principal(Class<?> type, Object value) {
        Class<?> own = value.getClass();
        boolean byName = ValueComparison.isJdkClass(own)
                || own.isHidden()
                || Proxy.isProxyClass(own)
                || Supertypes.of(own)
                        .anyMatch(each -> AUTHENTICATION.matcher(each.getName()).matches());
        return byName ? ((Principal) value).getName() : value;
    }

    /** Omits the host, because a retry may reach another instance. */
    private static Object request(Class<?> type, Object request) throws ReflectiveOperationException {
        URI url = (URI) call(request, "getUrl");
        return Arrays.asList(
                call(request, "getMethod"),
                url.getPath(),
                url.getQuery(),
                type.getMethod("getBody").invoke(request));
    }

    /** Returns what stands for the bytes of an uploaded file, which may be larger than the heap. */
    private static @Nullable Object content(Class<?> type, Object file)
            throws ReflectiveOperationException, IOException {
        if ((Long) type.getMethod("getSize").invoke(file) <= BLOCK_BYTES) {
            return type.getMethod("getBytes").invoke(file);
        }
        try (InputStream content =
                (InputStream) type.getMethod("getInputStream").invoke(file)) {
            return new SimpleValues.HashedBytes(Fingerprint.hash(content));
        }
    }

    private static Object part(Class<?> type, Object part) throws ReflectiveOperationException, IOException {
        try (InputStream content =
                (InputStream) type.getMethod("getInputStream").invoke(part)) {
            // An upload may be larger than the heap.
            List<String> blocks = new ArrayList<>();
            for (byte[] block = content.readNBytes(BLOCK_BYTES);
                    block.length > 0;
                    block = content.readNBytes(BLOCK_BYTES)) {
                blocks.add(Fingerprint.hash(ByteBuffer.wrap(block)));
            }
            return Arrays.asList(type.getMethod("getSubmittedFileName").invoke(part), blocks);
        }
    }

    private static Object xml(Node node) {
        Map<String, String> attributes = new HashMap<>();
        for (int i = 0; node.hasAttributes() && i < node.getAttributes().getLength(); i++) {
            Node attribute = node.getAttributes().item(i);
            attributes.put(attribute.getNodeName(), attribute.getNodeValue());
        }
        return Arrays.asList(
                node.getNamespaceURI(),
                node.getNodeName(),
                node.getNodeValue(),
                attributes,
                Stream.iterate(node.getFirstChild(), Objects::nonNull, Node::getNextSibling)
                        .toList());
    }

    private static byte[] peek(ByteArrayInputStream stream) {
        stream.mark(0);
        byte[] bytes = stream.readAllBytes();
        stream.reset();
        return bytes;
    }

    private static List<Object> elements(Object iterable) {
        List<Object> elements = new ArrayList<>();
        ((Iterable<?>) iterable).forEach(elements::add);
        return elements;
    }

    /** The default encoding lists the entries of a map in the order of their insertion. */
    private static Object sortedProtobuf(Class<?> type, Object message) throws ReflectiveOperationException {
        Class<?> output = Class.forName("com.google.protobuf.CodedOutputStream", true, type.getClassLoader());
        byte[] bytes = new byte[(Integer) type.getMethod("getSerializedSize").invoke(message)];
        Object stream = output.getMethod("newInstance", byte[].class).invoke(null, (Object) bytes);
        output.getMethod("useDeterministicSerialization").invoke(stream);
        type.getMethod("writeTo", output).invoke(message, stream);
        return bytes;
    }

    /** Omits the fields that have their schema's default. */
    private static Object avroFields(Class<?> type, Object record) throws ReflectiveOperationException {
        Map<Object, Object> values = new HashMap<>();
        for (Object field : elements(call(type.getMethod("getSchema").invoke(record), "getFields"))) {
            Object value = type.getMethod("get", int.class).invoke(record, call(field, "pos"));
            if (value != null && !value.equals(call(field, "defaultVal"))) {
                values.put(call(field, "name"), value);
            }
        }
        return values;
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        Method method = target.getClass().getMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }
}
