package dev.concordat.participant.internal.spring.startup;

import java.time.Duration;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;

/** Shortens the web server's wait for running requests, which is a phase of the shutdown with a timeout of its own. */
public final class WebServerShutdown {

    /** The phase of Spring Boot's {@code WebServerGracefulShutdownLifecycle}, whose package depends on the version. */
    private static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 1_024;

    /** The web server has accepted requests until now, and the short ones must be able to finish. */
    private static final long MIN_MILLIS = 1_000;

    private WebServerShutdown() {}

    /**
     * Leaves the web server what remains of the limit. Has no effect if hardly any of it was used, or if the application has its own
     * lifecycle processor, whose timeouts are unknown.
     */
    public static void shorten(Duration limit, Duration remaining, ConfigurableListableBeanFactory beans) {
        String name = AbstractApplicationContext.LIFECYCLE_PROCESSOR_BEAN_NAME;
        if (limit.minus(remaining).toMillis() >= MIN_MILLIS
                && beans.containsBeanDefinition(name)
                && LifecycleAutoConfiguration.class
                        .getName()
                        .equals(beans.getBeanDefinition(name).getFactoryBeanName())
                && beans.getSingleton(name) instanceof DefaultLifecycleProcessor processor) {
            processor.setTimeoutForShutdownPhase(PHASE, Math.max(MIN_MILLIS, remaining.toMillis()));
        }
    }
}
