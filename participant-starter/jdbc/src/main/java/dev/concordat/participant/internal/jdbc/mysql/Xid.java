package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.XaName;
import dev.concordat.protocol.internal.XaNames;
import java.time.Duration;
import java.util.Optional;

/**
 * Converts between a {@link Gid} and its {@link XaName}. A gid does not fit the 64 + 64 bytes, so the owner is hashed. In place
 * of its timeout, the gid has the name's format id, or a value that marks a padded name.
 */
final class Xid {

    /**
     * What the gid of a padded name has in place of its timeout. It exceeds every format id, because a stored unpadded name
     * may have the largest one.
     */
    static final Duration PADDED = Duration.ofMillis(Integer.MAX_VALUE + 1L);

    private Xid() {}

    static XaName of(Gid gid, String schema) {
        String gtrid = gid.key().transaction() + ":" + gid.key().branch();
        String bqual = XaNames.qualifier(
                gid.owner().participant().value(), schema, gid.owner().clusterOf(gid.key()));
        return gid.timeout().equals(PADDED)
                ? XaName.padded(gtrid, bqual)
                : new XaName(gtrid, bqual, gid.timeout().toMillis());
    }

    /** Returns how the qualifiers of this participant's branches in this schema begin, for all clusters. */
    static String prefix(Gid.Owner owner, String schema) {
        return XaNames.prefix(owner.participant().value(), schema);
    }

    /** Returns the gid that a name stands for if it is a branch of this owner, cluster and schema. */
    static Optional<Gid> gid(XaName name, Gid.Owner owner, String cluster, String schema) {
        String[] parts = name.key().split(":", -1);
        if (parts.length != 2) {
            return Optional.empty();
        }
        try {
            BranchKey key = owner.key(cluster, new TransactionId(parts[0]), new BranchId(parts[1]));
            Gid gid = new Gid(owner, key, name.isPadded() ? PADDED : Duration.ofMillis(name.format()));
            return name.equals(of(gid, schema)) ? Optional.of(gid) : Optional.empty();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
