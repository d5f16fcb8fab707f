package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.transaction.context.RequiresNew;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Local transactions that are declared REQUIRES_NEW.
 *
 * @param requiresNew What a local REQUIRES_NEW transaction does in a global one: independent (it survives an abort) or join.
 *     While unset, its writes are refused.
 */
@ConfigurationProperties("concordat.participant")
public record RequiresNewProperties(RequiresNew.@Nullable Mode requiresNew) {

    /** Reads the property, for code that runs before properties are bound. */
    public static RequiresNewProperties read(Environment environment) {
        return Binder.get(environment).bindOrCreate("concordat.participant", RequiresNewProperties.class);
    }
}
