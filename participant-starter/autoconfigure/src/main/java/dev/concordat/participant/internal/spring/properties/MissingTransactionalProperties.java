package dev.concordat.participant.internal.spring.properties;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The startup check for methods whose JPA changes would not be saved.
 *
 * @param missingTransactional How a service with JPA treats a GlobalTransactional method that has no writable local
 *     transaction: allow, or reject, which stops the start.
 */
@ConfigurationProperties("concordat.participant")
public record MissingTransactionalProperties(
        @DefaultValue("reject") Mode missingTransactional) {

    /** What happens to such a method. */
    public enum Mode {
        ALLOW,
        REJECT
    }

    public static MissingTransactionalProperties read(Environment environment) {
        return Binder.get(environment).bindOrCreate("concordat.participant", MissingTransactionalProperties.class);
    }
}
