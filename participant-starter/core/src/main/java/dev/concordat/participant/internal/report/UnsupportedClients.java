package dev.concordat.participant.internal.report;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Reports beans of client types that cannot participate in global transactions. The types are matched by name, so their
 * libraries are optional.
 */
public final class UnsupportedClients implements Participation.Source {

    private static final String IMMEDIATE_WRITES =
            "its writes take effect immediately and stay when a global transaction aborts";

    private final ListableBeanFactory beans;
    private final Map<String, String> reasons;

    public UnsupportedClients(ListableBeanFactory beans) {
        this(beans, defaultReasons());
    }

    /** {@code reasons} maps each type name to the reason why it does not participate. */
    public UnsupportedClients(ListableBeanFactory beans, Map<String, String> reasons) {
        this.beans = beans;
        this.reasons = reasons;
    }

    private static Map<String, String> defaultReasons() {
        Map<String, String> defaults = new LinkedHashMap<>();
        defaults.put("io.r2dbc.spi.ConnectionFactory", IMMEDIATE_WRITES + "; use JDBC or JPA in global transactions");
        defaults.put("com.mongodb.client.MongoClient", IMMEDIATE_WRITES);
        defaults.put("org.springframework.data.redis.connection.RedisConnectionFactory", IMMEDIATE_WRITES);
        return defaults;
    }

    @Override
    public Iterable<Participation> all() {
        return reasons.entrySet().stream()
                .flatMap(entry -> ofType(entry.getKey(), entry.getValue()))
                .toList();
    }

    private Stream<Participation> ofType(String name, String reason) {
        ClassLoader loader = UnsupportedClients.class.getClassLoader();
        if (!ClassUtils.isPresent(name, loader)) {
            return Stream.empty();
        }
        Class<?> type = ClassUtils.resolveClassName(name, loader);
        return Arrays.stream(beans.getBeanNamesForType(type, false, false))
                .map(bean ->
                        new Participation(type.getSimpleName(), bean, Participation.Status.NOT_PARTICIPATING, reason));
    }
}
