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

    /** Returns the conflict that the type of the exception or of one of its causes reports. */
    public static Optional<Conflict> find(@Nullable Throwable thrown) {
        return Causes.of(thrown).stream().anyMatch(ConflictExceptions::isVersionCheck)
                ? Optional.of(Conflict.VERSION)
                : Causes.find(thrown, ConcurrencyFailureException.class)
                        .findAny()
                        .map(any -> Conflict.OTHER);
    }

    private static boolean isVersionCheck(Throwable thrown) {
        return Supertypes.of(thrown.getClass()).map(Class::getName).anyMatch(VERSION_CHECKS::contains);
    }
}
