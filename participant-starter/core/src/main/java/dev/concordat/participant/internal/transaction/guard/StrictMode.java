package dev.concordat.participant.internal.transaction.guard;

import dev.concordat.participant.internal.spring.settings.Defaults;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * Decides whether work that may not be atomic is logged or rejected.
 *
 * @param strict Whether to reject work that could leave a global transaction unnoticed, instead of logging a warning.
 *     True with concordat.defaults.
 */
@ConfigurationProperties("concordat")
public record StrictMode(@DefaultValue("false") boolean strict) {

    public static final StrictMode OFF = new StrictMode(false);
    public static final StrictMode ON = new StrictMode(true);

    /** Reads the property, which {@link Defaults} can select. */
    public static StrictMode of(Environment environment) {
        return Defaults.isSet(environment, "concordat.strict") ? ON : OFF;
    }

    /** Throws the failure in strict mode, and otherwise logs the warning. Call it before the work is done. */
    public void warnOrFail(Runnable warning, Supplier<? extends RuntimeException> failure) {
        if (strict) {
            throw failure.get();
        }
        warning.run();
    }
}
