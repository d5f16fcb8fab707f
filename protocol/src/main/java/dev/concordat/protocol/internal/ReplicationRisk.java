package dev.concordat.protocol.internal;

/**
 * A setting of a database with which a failover can lose a prepared or committed branch.
 *
 * @param problem a clause that describes the setting
 * @param remedy sentences that describe the fix
 */
public record ReplicationRisk(String problem, String remedy) {

    /** Returns a sentence with the problem and its effect. */
    public String describe() {
        return "A failover can leave a global transaction half committed: " + problem + ".";
    }
}
