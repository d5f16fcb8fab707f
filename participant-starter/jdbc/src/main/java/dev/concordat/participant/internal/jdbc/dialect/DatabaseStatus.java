package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.recovery.Diagnosis;
import java.util.List;

/**
 * The result of one check of a database.
 *
 * @param slots number of slots for prepared transactions in the whole database server, or {@link #UNLIMITED}
 * @param prepared names of the server's prepared transactions, of any owner
 * @param findings the problems that prevent branches
 * @param oldestSeconds age of the oldest branch that waits in this database
 */
public record DatabaseStatus(int slots, List<String> prepared, List<Diagnosis> findings, long oldestSeconds) {

    /** The slots of a server that does not limit prepared transactions. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    public DatabaseStatus {
        prepared = List.copyOf(prepared);
        findings = List.copyOf(findings);
    }
}
