package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.util.Set;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * Propagation of global transactions to other threads.
 *
 * @param excludedExecutors Bean names of executors and schedulers that do not propagate the transaction. Their work is
 *     not atomic with it.
 * @param contextlessWork How to treat the writes and calls of a task that has no transaction context: reject, or warn, which
 *     logs each call site once and lets work commit that an abort cannot undo.
 */
@ConfigurationProperties("concordat.threads")
public record ThreadsProperties(
        @DefaultValue Set<String> excludedExecutors,
        @DefaultValue("reject") ContextlessWork.Mode contextlessWork) {

    private static final String CONTEXTLESS_WORK = "concordat.threads.contextless-work";

    /** Reads the property, for code that runs before properties are bound. */
    public static ContextlessWork.Mode readContextlessWork(Environment environment) {
        Binder binder = Binder.get(environment);
        try {
            return binder.bind(CONTEXTLESS_WORK, ContextlessWork.Mode.class).orElse(ContextlessWork.Mode.REJECT);
        } catch (BindException unknown) {
            throw new InvalidSettingException(
                    CONTEXTLESS_WORK + " is '"
                            + binder.bind(CONTEXTLESS_WORK, String.class).orElse("") + "', but must be reject or warn.",
                    "Remove the property to reject the work of tasks without a transaction context, or set it to warn to log that work.");
        }
    }
}
