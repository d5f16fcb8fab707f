package dev.concordat.participant.internal.adapter.resilience4j;

import dev.concordat.participant.threads.BranchScopePropagator;
import io.github.resilience4j.common.bulkhead.configuration.CommonThreadPoolBulkheadConfigurationProperties;
import io.github.resilience4j.common.bulkhead.configuration.CommonThreadPoolBulkheadConfigurationProperties.InstanceProperties;
import io.github.resilience4j.core.ContextPropagator;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Adds {@link BranchScopePropagator} to the properties of Resilience4j's thread pool bulkheads. */
public final class BulkheadPostProcessor implements BeanPostProcessor {

    /** The configuration of every bulkhead that has none of its own. */
    private static final String DEFAULT = "default";

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof CommonThreadPoolBulkheadConfigurationProperties properties) {
            properties.getConfigs().computeIfAbsent(DEFAULT, none -> new InstanceProperties());
            Stream.of(properties.getConfigs(), properties.getInstances())
                    .flatMap(each -> each.values().stream())
                    .forEach(BulkheadPostProcessor::add);
        }
        return bean;
    }

    @SuppressWarnings({"rawtypes", "unchecked"}) // Resilience4j declares the raw type.
    private static void add(InstanceProperties properties) {
        Class<? extends ContextPropagator>[] configured = properties.getContextPropagators();
        List<Class<? extends ContextPropagator>> existing = configured == null ? List.of() : Arrays.asList(configured);
        if (!existing.contains(BranchScopePropagator.class)) {
            properties.setContextPropagators(Stream.concat(existing.stream(), Stream.of(BranchScopePropagator.class))
                    .toArray(Class[]::new));
        }
    }
}
