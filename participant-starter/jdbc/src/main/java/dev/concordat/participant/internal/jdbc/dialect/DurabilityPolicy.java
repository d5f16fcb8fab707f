package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.protocol.internal.ReplicationRisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * Decides which of the settings that can lose or expose a branch keep a database from participating.
 *
 * @param allowedLogReaders the accounts that may read the binary log; if empty, only replicas may
 */
public record DurabilityPolicy(
        boolean allowsUnflushedCommits, boolean allowsAsynchronousReplicas, Set<String> allowedLogReaders) {

    public static final DurabilityPolicy STRICT = new DurabilityPolicy(false, false, Set.of());

    private static final Logger LOG = LoggerFactory.getLogger(DurabilityPolicy.class);

    /** Queries the settings, and judges them. */
    SettingsReport check(DatabaseChecks checks) {
        List<Diagnosis> findings = new ArrayList<>(checks.unsupportedSettings());
        if (!allowsUnflushedCommits) {
            checks.unflushedCommits().forEach(setting -> findings.add(unflushed(setting)));
        }
        LogReaders readers = checks.logReaders();
        if (!readers.areAcceptedBy(allowedLogReaders)) {
            findings.add(exposed(readers));
        }
        List<ReplicationRisk> warnings = new ArrayList<>();
        for (ReplicationRisk risk : replicationRisks(checks)) {
            if (!risk.asynchronous()) {
                warnings.add(risk);
            } else if (!allowsAsynchronousReplicas) {
                findings.add(asynchronous(risk));
            }
        }
        return new SettingsReport(findings, warnings);
    }

    /** A service that allows asynchronous replicas needs no access to the replication settings. */
    private List<ReplicationRisk> replicationRisks(DatabaseChecks checks) {
        try {
            return checks.replicationRisks();
        } catch (DataAccessException e) {
            if (!allowsAsynchronousReplicas) {
                throw e;
            }
            LOG.debug("Could not check the replication settings", e);
            return List.of();
        }
    }

    private Diagnosis exposed(LogReaders readers) {
        Set<String> accounts = new TreeSet<>(readers.accounts());
        accounts.removeAll(allowedLogReaders);
        String unlisted = String.join(" or ", accounts);
        accounts.addAll(allowedLogReaders);
        return new Diagnosis(
                "a reader of the binary log can publish aborted writes: a session of " + unlisted
                        + " streams the log, and is not known to be a replica",
                "Stop change data capture, such as Debezium, Canal or Maxwell, and publish through the outbox. If these"
                        + " accounts belong to replicas, backups or readers that may see aborted writes, set"
                        + " concordat.participant.allowed-binary-log-readers=" + String.join(",", accounts) + ".");
    }

    private static Diagnosis unflushed(Diagnosis setting) {
        return new Diagnosis(
                "a crash can leave a global transaction half committed: " + setting.problem(),
                setting.remedy()
                        + " For a test database, or storage that is durable without a flush, set"
                        + " concordat.participant.unflushed-commits=allow.");
    }

    private static Diagnosis asynchronous(ReplicationRisk risk) {
        return new Diagnosis(
                "a failover can leave a global transaction half committed: " + risk.problem(),
                risk.remedy()
                        + " If no asynchronous replica is ever promoted, set"
                        + " concordat.participant.asynchronous-replicas=allow.");
    }
}
