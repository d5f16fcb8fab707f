package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.Defaults;
import dev.concordat.participant.internal.transaction.context.UndoneCalls;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The check that a caller and its callee agree on a call.
 *
 * @param abortOnUndoneCall Whether a transaction aborts if a call's work was undone but its caller receives a success, instead
 *     of logging a warning. True with concordat.defaults=2027-3.
 */
@ConfigurationProperties("concordat.propagation")
public record UndoneCallProperties(@DefaultValue("false") boolean abortOnUndoneCall) {

    /** Reads the property, which {@link Defaults} can select. */
    public static boolean isSet(Environment environment) {
        return Defaults.isSet(environment, UndoneCalls.PROPERTY);
    }
}
