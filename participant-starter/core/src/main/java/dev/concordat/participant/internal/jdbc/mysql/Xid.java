package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.XaNames;
import java.time.Duration;
import java.util.Optional;

/**
 * The name of an XA transaction, unique within the server. A {@link Gid} does not fit its 64 + 64 bytes, so the owner is
 * hashed. The format is durable: it must never change.
 *
 * @param gtrid {@code transaction:branch}
 * @param bqual {@code concordat:}, a hash of participant and schema, a hash of the cluster id, a colon, and for
 *     operators the start of the participant's name
 * @param format {@link XaNames#FORMAT_ID}, or the timeout in milliseconds if a starter up to 0.6 has prepared the branch. The
 *     branch's {@link Gid} has it in place of the timeout. The server ignores it when it checks that a name is unique
 */
record Xid(String gtrid, String bqual, long format) {

    /** What the gid of a new branch has in place of its timeout. */
    static final Duration GID_TIMEOUT = Duration.ofMillis(XaNames.FORMAT_ID);

    static Xid of(Gid gid, String schema) {

        return new Xid(
                gid.key().transaction() + ":" + gid.key().branch(),
                XaNames.qualifier(
                        gid.owner().participant().value(), schema, gid.owner().clusterOf(gid.key())),
                gid.timeout().toMillis());
    }

    /** Returns how the bqual of this participant's branches in this schema begins, for all clusters. */
    static String prefix(Gid.Owner owner, String schema) {
        return XaNames.prefix(owner.participant().value(), schema);
    }

    /** Returns the gid that this name stands for if it is a branch of this owner, cluster and schema. */
    Optional<Gid> gid(Gid.Owner owner, String cluster, String schema) {
        String[] parts = gtrid.split(":", -1);
        if (parts.length != 2) {
            return Optional.empty();
        }
        try {
            BranchKey key = owner.key(cluster, new TransactionId(parts[0]), new BranchId(parts[1]));
            return Optional.of(new Gid(owner, key, Duration.ofMillis(format))).filter(gid -> equals(of(gid, schema)));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the name as XA statements take it. Only for names made by {@link #of}, which need no escaping. */
    String sql() {
        return "'" + gtrid + "','" + bqual + "'," + format;
    }
}
