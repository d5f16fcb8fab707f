package dev.concordat.protocol.internal;

/**
 * A setting of a database with which a failover can lose a prepared or committed branch.
 *
 * @param problem a clause that describes the setting
 * @param remedy sentences that describe the fix
 * @param asynchronous whether the setting shows that commits do not always wait for a replica; otherwise it is only a hint
 */
public record ReplicationRisk(String problem, String remedy, boolean asynchronous) {

    /** Creates the risk of asynchronous replication. */
    public ReplicationRisk(String problem, String remedy) {
        this(problem, remedy, true);
    }

    /** Returns a sentence with the problem and its effect. */
    public String describe() {
        return "A failover can leave a global transaction half committed: " + problem + ".";
    }
}
