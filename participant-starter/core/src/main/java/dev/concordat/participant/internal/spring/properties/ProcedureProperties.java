package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.Defaults;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The check of stored procedures in MySQL and MariaDB.
 *
 * @param abortOnIgnoredRollback Whether a transaction aborts if a stored procedure in MySQL or MariaDB has run ROLLBACK, which
 *     has no effect in a branch, instead of logging a warning. True with concordat.defaults=2027-3.
 */
@ConfigurationProperties("concordat.participant")
public record ProcedureProperties(@DefaultValue("false") boolean abortOnIgnoredRollback) {

    /** Reads the property, which {@link Defaults} can select. */
    public static boolean isSet(Environment environment) {
        return Defaults.isSet(environment, "concordat.participant.abort-on-ignored-rollback");
    }
}
