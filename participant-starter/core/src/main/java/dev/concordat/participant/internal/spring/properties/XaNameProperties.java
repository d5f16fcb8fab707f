package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.Defaults;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The names of new branches in MySQL and MariaDB. Branches of every form are found and finished, whatever is set here.
 *
 * @param paddedXaNames Whether to pad XA names, so that a crash of MySQL loses no branch when other XA users share the
 *     server. Enable it only after all instances have been upgraded: starters up to 0.7 cannot finish such branches.
 *     True with concordat.defaults.
 */
@ConfigurationProperties("concordat.participant")
public record XaNameProperties(@DefaultValue("false") boolean paddedXaNames) {

    /** Reads the property, which {@link Defaults} can select. */
    public static boolean isSet(Environment environment) {
        return Defaults.isSet(environment, "concordat.participant.padded-xa-names");
    }
}
