package dev.concordat.participant.internal.jdbc.dialect;

import java.util.List;
import java.util.Set;

/**
 * The sessions that stream a server's binary log, which has a branch's rows before its outcome. The server does not show
 * which of them are replicas, only how many.
 *
 * @param accounts the user name of each session
 * @param replicas how many of the sessions are known to be replicas
 */
public record LogReaders(List<String> accounts, int replicas) {

    public static final LogReaders NONE = new LogReaders(List.of(), 0);

    /** Whether the sessions are harmless. A list of accounts overrides the count, because a tool can register as a replica. */
    boolean areAcceptedBy(Set<String> allowedAccounts) {
        return allowedAccounts.isEmpty() ? accounts.size() <= replicas : allowedAccounts.containsAll(accounts);
    }
}
