package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.recovery.Diagnosis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/** Checks that the server, the user's grants and any proxy allow using the lock views, and logs once what is missing. Not thread-safe. */
final class LockViewAccess {

    private static final Logger LOG = LoggerFactory.getLogger(LockViewAccess.class);

    /** Grants and versions change while the service runs. */
    private static final Duration VALIDITY = Duration.ofMinutes(1);

    private final MySqlDatabase database;
    private final boolean onAnyVersion;
    private List<Diagnosis> problems = List.of();
    private long validUntil = System.nanoTime();

    LockViewAccess(MySqlDatabase database, boolean onAnyVersion) {
        this.database = database;
        this.onAnyVersion = onAnyVersion;
    }

    void checkAtStartup() {
        try {
            check();
        } catch (DataAccessException e) {
            LOG.warn("Could not check the access to the lock views. The first slow statement repeats the check", e);
        }
    }

    boolean isAllowed() {
        if (System.nanoTime() - validUntil >= 0) {
            check();
        }
        return problems.isEmpty();
    }

    private void check() {
        List<Diagnosis> found = Stream.of(
                        ServerVariables.read(database.jdbc()).lockViewProblem(onAnyVersion),
                        missingGrants(),
                        renumberedSessions())
                .flatMap(Optional::stream)
                .toList();
        if (!found.isEmpty() && !found.equals(problems)) {
            LOG.warn(
                    "Deadlocks through this database end only at the lock timeout, database={}, problem={}, remedy={}"
                            + " To keep the timeout without this warning, set concordat.participant.mysql-deadlock-detection=false.",
                    database.schema(),
                    found.stream().map(Diagnosis::problem).collect(Collectors.joining(", and ")),
                    found.stream().map(Diagnosis::remedy).collect(Collectors.joining(" ")));
        }
        problems = found;
        validUntil = System.nanoTime() + VALIDITY.toNanos();
    }

    /** The first view needs the same grant as {@code innodb_trx}, and a read of it disturbs no other reader. */
    private Optional<Diagnosis> missingGrants() {
        List<String> missing = new ArrayList<>();
        if (!mayRun("select 1 from information_schema.innodb_cmp")) {
            missing.add("PROCESS ON *.*");
        }
        if (!database.isMariaDb() && !mayRun("select 1 from performance_schema.data_lock_waits limit 0")) {
            missing.add("SELECT ON performance_schema.data_lock_waits");
        }
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        String account = MySqlFenceSchema.account(MySqlChecks.user(database.jdbc()));
        return Optional.of(new Diagnosis(
                "the user may not read the lock views",
                missing.stream()
                        .map(grant -> "GRANT " + grant + " TO " + account + ";")
                        .collect(Collectors.joining(
                                " ", "Run ", " and restart the service. PROCESS also shows the SQL of other users."))));
    }

    /** A branch is found in the views by the id that its driver received at the login. */
    private Optional<Diagnosis> renumberedSessions() {
        if (!Boolean.TRUE.equals(database.jdbc().execute(MySqlSessions::isRenumbered))) {
            return Optional.empty();
        }
        return Optional.of(new Diagnosis(
                "a proxy gives its connections other ids than the server's",
                "Connect to the server directly, or through a proxy that only forwards TCP connections."));
    }

    private boolean mayRun(String query) {
        try {
            database.jdbc().query(query, row -> {});
            return true;
        } catch (DataAccessException e) {
            if (MySqlErrors.of(e) == MySqlErrors.PRIVILEGE_MISSING || MySqlErrors.isTableUnavailable(e)) {
                return false;
            }
            throw e;
        }
    }
}
