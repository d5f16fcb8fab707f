package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.Defaults;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The rules of transactions that begin in this service.
 *
 * @param singleTransaction Whether a global transaction that begins here continues one local transaction per database: every
 *     statement joins and sees earlier writes, and any exception aborts. True with concordat.defaults.
 */
@ConfigurationProperties("concordat")
public record SingleTransactionProperties(
        @DefaultValue("false") boolean singleTransaction) {

    /** Reads the property, which {@link Defaults} can select. */
    public static boolean isSet(Environment environment) {
        return Defaults.isSet(environment, "concordat.single-transaction");
    }
}
