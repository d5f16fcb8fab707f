package dev.concordat.participant.internal.transaction.context;

import java.net.URI;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the application context that a scope belongs to, for hooks that the whole JVM shares.
 *
 * @param joinsSubscriptions whether a Reactor subscription participates although the transaction does not block on it
 * @param requiresNew what a local {@code REQUIRES_NEW} means; null if the service has not chosen
 * @param signatures signs the context of outgoing calls
 * @param logContext puts the transaction's id into the logging context
 * @param needsHook whether a request to an address is rejected if its client lacks the starter's hook
 */
public record ScopePolicy(
        boolean joinsSubscriptions,
        RequiresNew.@Nullable Mode requiresNew,
        Signatures signatures,
        LogContext logContext,
        Predicate<URI> needsHook) {

    public static final ScopePolicy DEFAULT = signing(Signatures.NONE);

    /** Creates the settings of a service without {@code concordat.mdc-key} and without listed hosts. */
    public ScopePolicy(boolean joinsSubscriptions, RequiresNew.@Nullable Mode requiresNew, Signatures signatures) {
        this(joinsSubscriptions, requiresNew, signatures, LogContext.DEFAULT, address -> false);
    }

    /** Returns the default settings with these signatures. */
    public static ScopePolicy signing(Signatures signatures) {
        return new ScopePolicy(true, null, signatures);
    }
}
