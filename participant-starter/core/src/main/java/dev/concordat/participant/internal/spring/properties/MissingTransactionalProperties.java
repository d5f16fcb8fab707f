package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.Defaults;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The startup check for methods whose JPA changes would not be saved.
 *
 * @param missingTransactional How a service with JPA treats a GlobalTransactional method that has no writable local
 *     transaction: allow, warn, or reject, which stops the start. With concordat.defaults, it is reject.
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

    /** Reads the property, which {@link Defaults} can select. */
    public static MissingTransactionalProperties read(Environment environment) {
        return new MissingTransactionalProperties(
                Defaults.get(environment, "concordat.participant.missing-transactional", Mode.class)
                        .orElse(Mode.WARN));
    }
}
