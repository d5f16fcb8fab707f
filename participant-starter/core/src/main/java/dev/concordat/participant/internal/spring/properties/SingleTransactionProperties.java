package dev.concordat.participant.internal.spring.properties;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The rules of transactions that begin in this service.
 *
 * @param singleTransaction Whether a global transaction that begins here continues one local transaction per database: every
 *     statement joins and sees earlier writes, and any exception aborts. Recommended in every service.
 */
@ConfigurationProperties("concordat")
public record SingleTransactionProperties(
        @DefaultValue("false") boolean singleTransaction) {

    /** Reads the property, for code that runs before properties are bound. */
    public static boolean isSet(Environment environment) {
        return Binder.get(environment)
                .bind("concordat.single-transaction", Boolean.class)
                .orElse(false);
    }
}
