package dev.concordat.participant.internal.spring.properties;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The startup check for methods whose JPA changes would not be saved.
 *
 * @param missingTransactional How a service with JPA treats a GlobalTransactional method that has no writable local
 *     transaction: allow, warn, or reject, which stops the start and is recommended.
 */
@ConfigurationProperties("concordat.participant")
public record MissingTransactionalProperties(
        @DefaultValue("warn") Mode missingTransactional) {

    /** What happens to such a method. */
    public enum Mode {
        ALLOW,
        WARN,
        REJECT
    }

    /** Reads the property, for code that runs before properties are bound. */
    public static MissingTransactionalProperties read(Environment environment) {
        return Binder.get(environment).bindOrCreate("concordat.participant", MissingTransactionalProperties.class);
    }
}
