package dev.concordat.participant.internal.spring.report;

import dev.concordat.participant.internal.spring.participation.Participation;
import java.util.Arrays;
import java.util.List;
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

    /** The name of each type, with the reason why it does not participate. */
    private static final List<Map.Entry<String, String>> REASONS = List.of(
            Map.entry("io.r2dbc.spi.ConnectionFactory", IMMEDIATE_WRITES + "; use JDBC or JPA in global transactions"),
            Map.entry("com.mongodb.client.MongoClient", IMMEDIATE_WRITES),
            Map.entry("org.springframework.data.redis.connection.RedisConnectionFactory", IMMEDIATE_WRITES));

    private final ListableBeanFactory beans;

    public UnsupportedClients(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Iterable<Participation> all() {
        return REASONS.stream()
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
