package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.protocol.internal.ReplicationRisk;
import java.util.ArrayList;
import java.util.List;

/** Decides which of the settings that can lose a branch keep a database from participating. */
public record DurabilityPolicy(boolean allowsUnflushedCommits, boolean allowsAsynchronousReplicas) {

    public static final DurabilityPolicy STRICT = new DurabilityPolicy(false, false);

    /** Queries the settings that this policy rejects. */
    List<Diagnosis> findings(DatabaseChecks checks) {
        List<Diagnosis> findings = new ArrayList<>();
        if (!allowsUnflushedCommits) {
            checks.unflushedCommits().forEach(setting -> findings.add(unflushed(setting)));
        }
        if (!allowsAsynchronousReplicas) {
            checks.replicationRisks().stream()
                    .filter(ReplicationRisk::asynchronous)
                    .forEach(risk -> findings.add(asynchronous(risk)));
        }
        return findings;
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
