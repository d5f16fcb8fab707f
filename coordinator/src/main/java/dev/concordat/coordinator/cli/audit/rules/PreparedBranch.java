package dev.concordat.coordinator.cli.audit.rules;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A branch that waits for its outcome: a prepared transaction, an open TCC record, or held messages.
 *
 * @param database the database that contains it
 * @param cluster id of the coordinators that decide it
 * @param timeout the time after which its participant requests an abort if nothing is decided
 * @param age the time since it was prepared, by the database's clock
 * @param tables some of the tables that it holds locks on
 * @param tcc null for a prepared transaction
 * @param xid the name of an XA transaction, as XA statements take it; null in PostgreSQL and for TCC
 * @param messages null unless the branch holds messages in the outbox
 */
public record PreparedBranch(
        String database,
        String cluster,
        BranchName name,
        Duration timeout,
        Duration age,
        List<String> tables,
        @Nullable Tcc tcc,
        @Nullable String xid,
        @Nullable Messages messages) {

    /** The held messages of a branch, with the SQL that releases or deletes them, one statement per line. */
    public record Messages(long count, String commit, String rollback) {}

    /**
     * The record of a TCC branch.
     *
     * @param method the name of its {@code @TccBranch}
     * @param lastError the last failure of its confirm or cancel
     * @param voted false for an external try that has not returned, which no commit can include
     * @param createdAt by the database's clock
     */
    public record Tcc(String method, int failures, @Nullable String lastError, boolean voted, Instant createdAt) {}

    /** The prefix of the names of all Concordat prepared transactions. */
    public static final String SCHEME = "concordat:";

    private static final int PARTS = 6;

    public PreparedBranch {
        if (!isClusterId(cluster)) {
            throw new IllegalArgumentException(
                    "a cluster id is 1 to 63 letters, digits, hyphens and underscores, the first one a letter or a digit");
        }
        tables = List.copyOf(tables);
    }

    /** Whether it consists of committed rows, which recovery removes if they remain after an abort. */
    boolean isRecord() {
        return tcc != null || messages != null;
    }

    /** Returns its name in the database. That of PostgreSQL needs no escaping in a string literal. */
    public String gid() {
        if (xid != null) {
            return xid;
        }
        return SCHEME + cluster + ":" + name.transaction() + ":" + name.branch() + ":" + name.participant() + ":"
                + timeout.toMillis();
    }

    /**
     * Whether the text has the format of {@code concordat.cluster-id}. Any database user can prepare a transaction
     * under any name.
     */
    public static boolean isClusterId(String text) {
        return text.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");
    }

    /** Parses the name of a prepared transaction; empty unless it has exactly the format that the starter writes. */
    public static Optional<PreparedBranch> parse(String database, String gid, Duration age, List<String> tables) {
        String[] parts = gid.split(":", -1);
        if (parts.length != PARTS || !gid.startsWith(SCHEME)) {
            return Optional.empty();
        }
        try {
            BranchName name = BranchName.of(parts[2], parts[3], parts[4]);
            Duration timeout = Duration.ofMillis(Long.parseLong(parts[5]));
            return Optional.of(new PreparedBranch(database, parts[1], name, timeout, age, tables, null, null, null))
                    .filter(branch -> branch.gid().equals(gid));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
