package dev.concordat.participant.internal.context;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where the application called a constructor of the options. Their {@code with} methods pass it on.
 *
 * @param callSite null for options that derive from the defaults
 * @param dropped the options that a recognized copy lacks; an unrecognized one may lack any
 */
public record ConstructorUse(@Nullable String callSite, List<String> dropped) {

    public static final ConstructorUse NONE = new ConstructorUse(null, List.of());

    /** Implemented by a list of the options, so that the template can read the use without a public accessor. */
    public interface Source {
        /** Returns how the options were constructed. */
        ConstructorUse constructorUse();
    }

    /** Returns the use after these options have been set again. */
    public ConstructorUse without(List<String> setAgain) {
        List<String> left =
                dropped.stream().filter(name -> !setAgain.contains(name)).toList();
        return new ConstructorUse(callSite, left);
    }
}
