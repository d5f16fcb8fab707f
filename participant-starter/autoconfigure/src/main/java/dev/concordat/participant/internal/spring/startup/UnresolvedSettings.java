package dev.concordat.participant.internal.spring.startup;

import dev.concordat.participant.internal.spring.settings.TrainingRun;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Unsets the {@code concordat.*} properties whose placeholders have no value, during AOT processing and training runs.
 * A value such as {@code ${COORDINATOR_URLS}} would otherwise fail to bind.
 */
final class UnresolvedSettings implements ApplicationContextInitializer<ConfigurableApplicationContext>, Ordered {

    private static final Logger LOG = LoggerFactory.getLogger(UnresolvedSettings.class);

    /** Before the initializers that read {@code concordat.enabled}, and after those that add remote configuration. */
    @Override
    public int getOrder() {
        return 0;
    }

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        if (AotSwitches.isProcessing() || TrainingRun.isActive()) {
            ConfigurableEnvironment environment = context.getEnvironment();
            for (PropertySource<?> source : environment.getPropertySources()) {
                if (source instanceof EnumerablePropertySource<?> enumerable) {
                    unsetIn(enumerable, environment);
                }
            }
        }
    }

    private static void unsetIn(EnumerablePropertySource<?> source, ConfigurableEnvironment environment) {
        List<String> unresolved = Stream.of(source.getPropertyNames())
                .filter(key -> key.startsWith("concordat.") && !isResolvable(source.getProperty(key), environment))
                .map(UnresolvedSettings::withoutIndex)
                .distinct()
                .toList();
        if (unresolved.isEmpty()) {
            return;
        }
        Map<String, Object> kept = new LinkedHashMap<>();
        for (String key : source.getPropertyNames()) {
            Object value = source.getProperty(key);
            if (value != null && !unresolved.contains(withoutIndex(key))) {
                kept.put(key, value);
            }
        }
        environment.getPropertySources().replace(source.getName(), new MapPropertySource(source.getName(), kept));
        LOG.info("Properties with unresolved placeholders count as unset in this run, properties={}", unresolved);
    }

    /** A list with a gap does not bind, so it is unset as a whole. */
    private static String withoutIndex(String key) {
        return key.replaceFirst("\\[\\d+]$", "");
    }

    private static boolean isResolvable(@Nullable Object value, ConfigurableEnvironment environment) {
        try {
            var unused = environment.resolveRequiredPlaceholders(String.valueOf(value));
            return true;
        } catch (IllegalArgumentException unresolved) {
            return false;
        }
    }
}
