package dev.concordat.test.internal;

import dev.concordat.participant.autoconfigure.ConcordatConnectionDetails;
import dev.concordat.participant.internal.spring.properties.SignatureProperties;
import dev.concordat.participant.internal.spring.startup.StarterSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.function.SingletonSupplier;

/**
 * Supplies the secret, and each credential whose variable is not set, to an application that gets its coordinator from
 * connection details: the kit's, or a container's. All such applications of a JVM share the secret, so they can call each other.
 * Those with a development coordinator run in separate JVMs, and share the {@link DevelopmentSecret}.
 */
final class TestCredentials implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final String SECRETS = "concordat.propagation.secrets";
    private static final String SECRET = UUID.randomUUID().toString();

    /** The post-processor runs when all beans are defined, and before the starter's check of the settings. */
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        context.addBeanFactoryPostProcessor(beans -> {
            if (beans.getBeanNamesForType(ConcordatConnectionDetails.class, true, false).length > 0) {
                ConfigurableEnvironment environment = context.getEnvironment();
                boolean development = beans.getBeanNamesForType(SharedCoordinator.class, true, false).length > 0;
                supply(
                        environment,
                        development
                                ? SingletonSupplier.of(() -> DevelopmentSecret.read(environment))::obtain
                                : () -> SECRET);
            }
        });
    }

    private static void supply(ConfigurableEnvironment environment, Supplier<String> secret) {
        Map<String, Object> supplied = new HashMap<>();
        StarterSettings.findUnsetCredentials(environment)
                .forEach(unset -> supplied.put(unset.key(), unset.key().startsWith(SECRETS) ? secret.get() : SECRET));
        SignatureProperties signatures = SignatureProperties.read(environment);
        if (signatures.secrets().isEmpty() && !signatures.acceptUnsigned()) {
            supplied.put(SECRETS, secret.get());
        }
        environment.getPropertySources().addFirst(new MapPropertySource("concordatTestCredentials", supplied));
    }
}
