package dev.concordat.participant.internal.branch;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The reasons why one context's transaction cannot commit. The first of each kind is kept. Not thread-safe. */
final class AbortCauses {

    private @Nullable AbortCause first;
    private @Nullable AbortCause global;

    void add(String reason, String detail) {
        add(new AbortCause(reason, detail));
    }

    void add(AbortCause cause) {
        if (first == null) {
            first = cause;
        }
    }

    void addGlobal(AbortCause cause) {
        add(cause);
        if (global == null) {
            global = cause;
        }
    }

    Optional<AbortCause> first() {
        return Optional.ofNullable(first);
    }

    Optional<AbortCause> global() {
        return Optional.ofNullable(global);
    }
}
