package dev.concordat.participant.internal.spring.startup;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/**
 * Applies the switches of the running application to the beans that Spring AOT chose in the build (ADR 86). A bean
 * that depends on a flag is always built, and is removed here if the flag is off. The switches that select whole
 * configurations are compared with the build's.
 */
public final class AotSwitches implements BeanDefinitionRegistryPostProcessor, EnvironmentAware {

    private static final String ENABLED = "concordat.enabled";
    private static final String OUTBOX_ENABLED = "concordat.outbox.enabled";
    private static final Logger LOG = LoggerFactory.getLogger(AotSwitches.class);

    /** Every property that a {@code @ConditionalOnProperty} of the starter or the outbox reads. */
    public static final Map<String, BiFunction<Environment, String, String>> FIXED_BY_BUILD = Map.of(
            ENABLED,
            AotSwitches::onUnlessFalse,
            OUTBOX_ENABLED,
            AotSwitches::onUnlessFalse,
            "concordat.discovery.type",
            (environment, name) -> "etcd".equalsIgnoreCase(environment.getProperty(name)) ? "etcd" : "unset",
            "spring.reactor.context-propagation",
            (environment, name) -> "auto".equalsIgnoreCase(environment.getProperty(name, "auto")) ? "auto" : "limited");

    private final Map<String, String> built;
    private final Map<String, String> flagsByBean;

    private @Nullable Environment environment;

    /** Called by the generated code, with the arguments that {@link #definition} has recorded. */
    public AotSwitches(Map<String, String> built, Map<String, String> flagsByBean) {
        this.built = built;
        this.flagsByBean = flagsByBean;
    }

    /** Whether this JVM generates the code of an application instead of running it. */
    public static boolean isProcessing() {
        return SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING);
    }

    /** Whether the property binds to true. */
    public static boolean isSet(Environment environment, String flag) {
        return Binder.get(environment).bind(flag, Boolean.class).orElseGet(() -> false);
    }

    /** Returns the definition that carries the build's switches, and the flag of each bean that has one, to run time. */
    public static BeanDefinition definition(Environment build, Map<String, String> flagsByBean) {
        RootBeanDefinition definition = new RootBeanDefinition(AotSwitches.class);
        definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
        definition.getConstructorArgumentValues().addIndexedArgumentValue(0, read(build));
        definition.getConstructorArgumentValues().addIndexedArgumentValue(1, flagsByBean);
        return definition;
    }

    private static Map<String, String> read(Environment environment) {
        Map<String, String> values = new TreeMap<>();
        FIXED_BY_BUILD.forEach((name, reader) -> values.put(name, reader.apply(environment, name)));
        return values;
    }

    private static String onUnlessFalse(Environment environment, String name) {
        return String.valueOf(!"false".equalsIgnoreCase(environment.getProperty(name)));
    }

    @Override
    public void setEnvironment(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        Environment running = Objects.requireNonNull(environment);
        Map<String, String> current = read(running);
        if ("true".equals(built.get(ENABLED))) {
            SupportedBoot.rejectNativeImage();
        }
        if ("true".equals(current.get(ENABLED))) {
            List.of(ENABLED, OUTBOX_ENABLED).forEach(name -> requireBuiltIfEnabled(name, current));
        } else if ("false".equals(built.get(ENABLED))) {
            return;
        }
        current.forEach(this::warnIfDifferent);
        flagsByBean.forEach((bean, flag) -> {
            if (!isSet(running, flag) && registry.containsBeanDefinition(bean)) {
                registry.removeBeanDefinition(bean);
            }
        });
    }

    private void requireBuiltIfEnabled(String name, Map<String, String> current) {
        if ("true".equals(current.get(name)) && "false".equals(built.get(name))) {
            throw new InvalidSettingException(
                    name + " is true, but it was false when Spring AOT processed this application. The beans that"
                            + " make its work atomic are missing.",
                    "Run process-aot with " + name + "=true, which needs no coordinator, or start without"
                            + " spring.aot.enabled.");
        }
    }

    private void warnIfDifferent(String name, String value) {
        if (!value.equals(built.get(name))) {
            LOG.warn(
                    "A property differs from the build's, whose value Spring AOT has fixed. Run process-aot with the"
                            + " new value, property={}, build={}, ignored={}",
                    name,
                    built.get(name),
                    value);
        }
    }
}
