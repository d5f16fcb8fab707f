package dev.concordat.test.internal;

import dev.concordat.test.ConcordatTest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Adds the kit to the context of a {@link ConcordatTest} class. */
final class KitContextCustomizerFactory implements ContextCustomizerFactory {

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        ConcordatTest annotation = TestContextAnnotationUtils.findMergedAnnotation(testClass, ConcordatTest.class);
        return annotation == null ? null : new Customizer(annotation.stubbedCallees(), annotation.stubbedBrokers());
    }

    /** Names a participant that has no name. It checks on each lookup, because dynamic properties are added later. */
    private static PropertySource<Object> defaultName(ConfigurableEnvironment environment) {
        return new PropertySource<>("concordatTestDefaults") {
            @Override
            public @Nullable Object getProperty(String key) {
                return key.equals("concordat.participant.name")
                                && !environment.containsProperty("spring.application.name")
                        ? "application"
                        : null;
            }
        };
    }

    /** A record, because its equality is part of the key under which Spring caches the context. */
    private record Customizer(boolean stubbedCallees, boolean stubbedBrokers) implements ContextCustomizer {

        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            ConfigurableEnvironment environment = context.getEnvironment();
            Map<String, Object> properties = new HashMap<>();
            properties.put("concordat.enabled", "true");
            properties.put("concordat.coordinator.service", "");
            environment.getPropertySources().addFirst(new MapPropertySource("concordatTest", properties));
            environment.getPropertySources().addLast(defaultName(environment));
            // Testcontainers and embedded PostgreSQL turn fsync off.
            environment
                    .getPropertySources()
                    .addLast(new MapPropertySource(
                            "concordatTestDatabases", Map.of("concordat.participant.unflushed-commits", "allow")));
            // The kit's coordinator responds after phase two, so this only limits the wait after a scripted fault.
            environment
                    .getPropertySources()
                    .addLast(new MapPropertySource("concordatTestWait", Map.of("concordat.await-completion", "1s")));

            AnnotatedBeanDefinitionReader reader =
                    new AnnotatedBeanDefinitionReader((BeanDefinitionRegistry) context.getBeanFactory(), environment);
            reader.register(KitConfiguration.class);
            OutboxRecorder.register(reader, stubbedBrokers, context);
            if (stubbedCallees) {
                reader.register(StubsConfiguration.class);
            }
        }
    }
}
