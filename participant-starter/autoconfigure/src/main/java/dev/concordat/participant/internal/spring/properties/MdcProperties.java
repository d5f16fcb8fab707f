package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.transaction.context.LogContext;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The transaction's id in the logging context.
 *
 * @param mdcKey The key under which a thread's MDC holds the id of its global transaction. off leaves the MDC unchanged.
 */
@ConfigurationProperties("concordat")
public record MdcProperties(@DefaultValue(LogContext.KEY) String mdcKey) {

    /** Returns the key; empty if it is switched off. YAML reads {@code off} as {@code false}. */
    public static String readKey(Environment environment) {
        String key = Binder.get(environment)
                .bind("concordat.mdc-key", String.class)
                .orElse(LogContext.KEY)
                .strip();
        return key.matches("(?i)off|false") ? "" : key;
    }
}
