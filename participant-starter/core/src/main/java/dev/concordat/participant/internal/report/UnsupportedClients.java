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

    private static final String AT_ONCE =
            "its writes take effect immediately and stay when a global transaction aborts";
    private static final String ALONE =
            "its calls do not propagate the global transaction, so their effects stay when it aborts";

    private final ListableBeanFactory beans;
    private final Map<String, String> because;

    public UnsupportedClients(ListableBeanFactory beans) {
        this(beans, known());
    }

    /** {@code because} maps each type name to the reason why it does not participate. */
    public UnsupportedClients(ListableBeanFactory beans, Map<String, String> because) {
        this.beans = beans;
        this.because = because;
    }

    private static Map<String, String> known() {
        Map<String, String> known = new LinkedHashMap<>();
        known.put("io.r2dbc.spi.ConnectionFactory", AT_ONCE + "; use JDBC or JPA in global transactions");
        known.put("com.mongodb.client.MongoClient", AT_ONCE);
        known.put("org.springframework.data.redis.connection.RedisConnectionFactory", AT_ONCE);
        known.put("io.grpc.Channel", ALONE);
        known.put("okhttp3.OkHttpClient", ALONE);
        return known;
    }

    @Override
    public Iterable<Participation> all() {
        return because.entrySet().stream()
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
                .map(bean -> new Participation(type.getSimpleName(), bean, Participation.Status.TAKES_NO_PART, reason));
    }
}
