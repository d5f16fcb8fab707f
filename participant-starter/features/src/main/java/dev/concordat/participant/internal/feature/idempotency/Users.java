package dev.concordat.participant.internal.feature.idempotency;

import java.util.Optional;

/** Finds the authenticated user of the calling thread. Thread-safe. */
public interface Users {

    /** For an application without a security library. */
    Users NONE = Optional::empty;

    /** Returns empty if the caller is anonymous or not authenticated. */
    Optional<User> current();

    sealed interface User {}

    /** A user whose name is the same in every request. */
    record Named(String name) implements User {}

    /** A principal without a name. Its fields may differ between two requests of one user. */
    record Unnamed(Object principal) implements User {}
}
