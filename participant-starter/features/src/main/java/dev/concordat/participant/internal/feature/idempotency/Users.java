package dev.concordat.participant.internal.feature.idempotency;

import java.util.Optional;

/** Finds the user of the calling thread. Thread-safe. */
public interface Users {

    /** For an application without a security library. */
    Users NONE = Optional::empty;

    /** Returns empty for the application's own work, such as a listener or a scheduled job. */
    Optional<User> current();

    sealed interface User {}

    /** A caller that has not authenticated. All guests count as one user. */
    record Guest() implements User {}

    /** A user whose name is the same in every request. */
    record Named(String name) implements User {}

    /** A principal without a name. Its fields may differ between two requests of one user. */
    record Unnamed(Object principal) implements User {}
}
