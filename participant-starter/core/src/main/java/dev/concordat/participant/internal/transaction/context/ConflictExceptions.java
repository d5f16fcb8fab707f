package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.Causes;
import dev.concordat.participant.internal.support.Supertypes;
import dev.concordat.participant.internal.transaction.branch.Conflict;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;

/** Recognizes the exceptions that report a conflict, however libraries and the application have wrapped them. */
public final class ConflictExceptions {

    /** By name, because the libraries are optional. */
    private static final Set<String> VERSION_CHECKS = Set.of(
            "org.springframework.dao.OptimisticLockingFailureException",
            "jakarta.persistence.OptimisticLockException",
            "org.hibernate.StaleStateException",
            "org.eclipse.persistence.exceptions.OptimisticLockException",
            "org.jooq.exception.DataChangedException");

    private ConflictExceptions() {}

    /** Is attached as a suppressed exception, because applications depend on the type of a driver's or client's own. */
    private static final class ConflictMark extends Exception {

        private static final long serialVersionUID = 1L;

        private final Conflict conflict;

        ConflictMark(Conflict conflict) {
            super("Conflict with a concurrent transaction: " + conflict.wireName(), null, false, false);
            this.conflict = conflict;
        }
    }

    /** Lets {@link #find} recognize the exception of a resource or a client. */
    public static void mark(Throwable failure, Conflict conflict) {
        if (Causes.findSuppressed(failure, ConflictMark.class).findAny().isEmpty()) {
            failure.addSuppressed(new ConflictMark(conflict));
        }
    }

    /** Returns the conflict that the exception or one of its causes reports. */
    public static Optional<Conflict> find(@Nullable Throwable thrown) {
        return Causes.findSuppressed(thrown, ConflictMark.class)
                .map(mark -> mark.conflict)
                .findFirst()
                .or(() -> Causes.of(thrown).stream()
                        .filter(ConflictExceptions::isVersionCheck)
                        .findAny()
                        .map(any -> Conflict.VERSION))
                .or(() -> Causes.find(thrown, ConcurrencyFailureException.class)
                        .findAny()
                        .map(any -> Conflict.OTHER));
    }

    private static boolean isVersionCheck(Throwable thrown) {
        return Supertypes.of(thrown.getClass()).map(Class::getName).anyMatch(VERSION_CHECKS::contains);
    }
}
