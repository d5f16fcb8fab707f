package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.Vote;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The reasons why one context's transaction cannot commit. The first of each kind is kept. Not thread-safe. */
final class RollbackOnlyCauses {

    private @Nullable AbortCause first;
    private @Nullable AbortCause global;

    void add(AbortCode reason, String detail) {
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

    /** Aborts a saga if the branch list of a failed call has a try that may be in effect. */
    void addIfTryRemains(BranchesHeader failure) {
        failure.branches().stream()
                .filter(entry -> entry.vote() != Vote.READ_ONLY && StepIds.isTry(entry.branch()))
                .findFirst()
                .ifPresent(entry -> addGlobal(AbortCause.ofFailedCall(entry.branch())));
    }

    Optional<AbortCause> first() {
        return Optional.ofNullable(first);
    }

    Optional<AbortCause> global() {
        return Optional.ofNullable(global);
    }
}
