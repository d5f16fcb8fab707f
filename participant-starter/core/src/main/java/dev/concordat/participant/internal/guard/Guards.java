package dev.concordat.participant.internal.guard;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.StrayThreadException;
import dev.concordat.participant.internal.context.WriteGuard;

/** Provides the write guard to the packages that depend on the API. */
public final class Guards {

    public static final WriteGuard<BranchRefusedException> WRITES =
            new WriteGuard<>(BranchRefusedException::new, StrayThreadException::new);

    private Guards() {}
}
