package dev.concordat.participant.internal.spring.participation;

import dev.concordat.participant.internal.support.Supertypes;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** The parts of an application that look as if they were in a global transaction, but are not. They are known by name only. */
public enum UnsupportedPart {
    SHARDING_SPHERE(
            "ShardingSphere-JDBC",
            "ShardingSphere-JDBC cannot prepare transactions, so a global transaction that uses it is refused."
                    + " Use the DataSources of the shards directly.",
            List.of(
                    "org.apache.shardingsphere.driver.jdbc.core.datasource.ShardingSphereDataSource",
                    "org.apache.shardingsphere.driver.jdbc.core.connection.ShardingSphereConnection"),
            List.of()),

    JAX_RS(
            "JAX-RS client",
            "A JAX-RS client does not propagate global transactions, so the writes of its calls stay after an abort."
                    + " Use RestClient, an HTTP interface or Feign.",
            List.of(
                    "jakarta.ws.rs.client.Client",
                    "jakarta.ws.rs.client.WebTarget",
                    "javax.ws.rs.client.Client",
                    "javax.ws.rs.client.WebTarget",
                    "org.apache.cxf.jaxrs.client.Client"),
            List.of("org.eclipse.microprofile.rest.client.inject.RegisterRestClient")),

    SPRING_WS(
            "Spring WS client",
            "Spring WS does not propagate global transactions, so the writes of its calls stay after an abort."
                    + " Send the request with RestClient, or call it from a TCC branch.",
            List.of(
                    "org.springframework.ws.client.core.WebServiceOperations",
                    "org.springframework.ws.client.core.support.WebServiceGatewaySupport"),
            List.of()),

    MESSAGE_SENDER(
            "message sender",
            "The outbox does not support this sender, so its messages are published even if a global transaction aborts."
                    + " Send through a RabbitTemplate or RocketMQTemplate bean, or from an after-commit listener.",
            List.of(
                    "org.springframework.amqp.rabbitmq.client.RabbitAmqpTemplate",
                    "org.apache.rocketmq.client.apis.producer.Producer",
                    "org.apache.rocketmq.client.core.RocketMQClientTemplate",
                    "com.aliyun.openservices.ons.api.Producer",
                    "com.aliyun.openservices.ons.api.order.OrderProducer",
                    "com.aliyun.openservices.ons.api.transaction.TransactionProducer"),
            List.of()),

    SEATA_ANNOTATION(
            "Seata's annotation",
            "Concordat ignores Seata's @GlobalTransactional, @GlobalLock and @TwoPhaseBusinessAction. Import"
                    + " dev.concordat.participant.GlobalTransactional, remove @GlobalLock, and use @TccBranch.",
            List.of(),
            ofSeata(
                    "spring.annotation.GlobalTransactional",
                    "spring.annotation.GlobalLock",
                    "rm.tcc.api.TwoPhaseBusinessAction")),

    SEATA_SCANNER(
            "Seata's auto-proxy creator",
            "Seata is still active and proxies beans, but its transactions are not those of Concordat. Remove its"
                    + " dependency, or set seata.enabled=false.",
            ofSeata(
                    "spring.annotation.GlobalTransactionScanner",
                    "spring.annotation.datasource.SeataAutoDataSourceProxyCreator"),
            List.of()),

    SEATA_DATA_SOURCE(
            "Seata's DataSource proxy",
            "Seata's DataSourceProxy and DataSourceProxyXA serve only Seata's transactions. Use the pool directly, and"
                    + " remove spring.datasource.dynamic.seata if it is set.",
            ofSeata("rm.datasource.DataSourceProxy", "rm.datasource.xa.DataSourceProxyXA"),
            List.of());

    private final String kind;
    private final String problem;

    @SuppressWarnings("ImmutableEnumChecker") // Unmodifiable.
    private final List<String> types;

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> annotations;

    UnsupportedPart(String kind, String problem, List<String> types, List<String> annotations) {
        this.kind = kind;
        this.problem = problem;
        this.types = types;
        this.annotations = annotations;
    }

    private static List<String> ofSeata(String... names) {
        return Stream.of("io.seata.", "org.apache.seata.")
                .flatMap(root -> Stream.of(names).map(root::concat))
                .toList();
    }

    String kind() {
        return kind;
    }

    /** Returns the cause and its remedy, in complete sentences. */
    public String problem() {
        return problem;
    }

    /** Returns those of its types that the application has. */
    public List<Class<?>> presentTypes(@Nullable ClassLoader loader) {
        return types.stream()
                .filter(name -> ClassUtils.isPresent(name, loader))
                .<Class<?>>map(name -> ClassUtils.resolveClassName(name, loader))
                .toList();
    }

    boolean isPresent(@Nullable ClassLoader loader) {
        return Stream.concat(types.stream(), annotations.stream()).anyMatch(name -> ClassUtils.isPresent(name, loader));
    }

    /** Whether the class or a supertype is one of its types, or has one of its annotations, also on a method. */
    public boolean matches(Class<?> candidate) {
        return Supertypes.of(candidate).anyMatch(type -> types.contains(type.getName()) || isAnnotated(type));
    }

    private boolean isAnnotated(Class<?> type) {
        try {
            return !annotations.isEmpty()
                    && (hasAnnotation(type)
                            || Arrays.stream(type.getDeclaredMethods()).anyMatch(this::hasAnnotation));
        } catch (LinkageError optionalDependencyMissing) {
            return false;
        }
    }

    private boolean hasAnnotation(AnnotatedElement element) {
        return Arrays.stream(element.getDeclaredAnnotations())
                .anyMatch(annotation ->
                        annotations.contains(annotation.annotationType().getName()));
    }
}
