package dev.concordat.test.internal;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Explains the failures that the setup of a test commonly causes. */
final class SetupDiagnostics {

    /** Maps a part of the starter's message to the remedy in a test. */
    private static final Map<String, String> REMEDIES = Map.of(
            "max_prepared_transactions is 0",
            "Stock PostgreSQL images set max_prepared_transactions to 0, so they cannot prepare. With Testcontainers, add"
                    + " .withCommand(\"postgres\", \"-c\", \"max_prepared_transactions=100\") to the container.",
            "is an embedded in-memory database",
            "H2, HSQLDB and Derby cannot take the place of the real database in a @ConcordatTest, because the starter"
                    + " cannot prepare transactions in them. Use the database of production, or remove @ConcordatTest and"
                    + " set concordat.enabled=false to test without atomicity.",
            "cannot begin inside a local one",
            "If the test is @Transactional, remove that annotation. Its rollback could not undo a global commit, so"
                    + " delete the rows after the test instead.");

    private SetupDiagnostics() {}

    /** Returns the remedy for a failure, if it is one of the usual ones. */
    static Optional<String> explain(@Nullable Throwable failure) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Throwable cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            for (Map.Entry<String, String> remedy : REMEDIES.entrySet()) {
                if (String.valueOf(cause.getMessage()).contains(remedy.getKey())) {
                    return Optional.of(remedy.getValue());
                }
            }
        }
        return Optional.empty();
    }
}
