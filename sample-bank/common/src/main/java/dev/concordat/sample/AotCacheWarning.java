package dev.concordat.sample;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;

/**
 * Logs a one-line warning if the JVM cannot use the image's AOT cache, for example after a change of the JVM or the
 * jar. It replaces the JVM's own five-line message, which is disabled with {@code -Xlog:aot=off}.
 */
public final class AotCacheWarning implements ApplicationListener<ApplicationStartedEvent> {

    private static final Logger LOGGER = LoggerFactory.getLogger(AotCacheWarning.class);
    private static final String OPTION = "-XX:AOTCache=";

    @Override
    public void onApplicationEvent(ApplicationStartedEvent event) {
        unusedCache(ManagementFactory.getRuntimeMXBean().getInputArguments(), System.getProperty("java.vm.info", ""))
                .ifPresent(cache -> LOGGER.warn(
                        "The AOT cache {} is not used: it was created by another JVM or for another"
                                + " jar, or a Java agent is active. Only the startup time is affected",
                        cache));
    }

    /** Returns the cache that is configured but unused, if any. {@code info} shows whether class sharing is active. */
    static Optional<String> unusedCache(List<String> options, String info) {
        return options.stream()
                .filter(option -> option.startsWith(OPTION) && !info.contains("sharing"))
                .map(option -> option.substring(OPTION.length()))
                .findFirst();
    }
}
