package dev.concordat.participant.internal.transaction.context;

import org.jspecify.annotations.Nullable;

/**
 * The settings of the application context that a scope belongs to, for hooks that the whole JVM shares.
 *
 * @param joinsSubscriptions whether a Reactor subscription participates although the transaction does not block on it
 * @param requiresNew what a local {@code REQUIRES_NEW} means; null if the service has not chosen
 * @param signatures signs the context of outgoing calls
 * @param logContext puts the transaction's id into the logging context
 */
public record ScopePolicy(
        boolean joinsSubscriptions,
        RequiresNew.@Nullable Mode requiresNew,
        Signatures signatures,
        LogContext logContext) {

    public static final ScopePolicy DEFAULT = signing(Signatures.NONE);

    /** Creates the settings of a service without {@code concordat.mdc-key}. */
    public ScopePolicy(boolean joinsSubscriptions, RequiresNew.@Nullable Mode requiresNew, Signatures signatures) {
        this(joinsSubscriptions, requiresNew, signatures, LogContext.DEFAULT);
    }

    /** Returns the default settings with these signatures. */
    public static ScopePolicy signing(Signatures signatures) {
        return new ScopePolicy(true, null, signatures);
    }
}
