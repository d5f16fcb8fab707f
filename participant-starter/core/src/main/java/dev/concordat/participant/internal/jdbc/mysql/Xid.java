package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The name of an XA transaction, unique within the server. A {@link Gid} does not fit its 64 + 64 bytes, so the owner is
 * hashed. The format is durable: it must never change.
 *
 * @param gtrid {@code transaction:branch}
 * @param bqual {@code concordat:}, a hash of participant and schema, a hash of the cluster id, a colon, and for
 *     operators the start of the participant's name
 * @param format the timeout in milliseconds. The server ignores it when it checks that a name is unique
 */
record Xid(String gtrid, String bqual, long format) {

    private static final Duration LONGEST = Duration.ofMillis(Integer.MAX_VALUE);

    private static final int HASH_BYTES = 8;
    private static final int NAME_LENGTH = 21;

    static Xid of(Gid gid, String schema) {
        String name = gid.owner().participant().value();
        return new Xid(
                gid.key().transaction() + ":" + gid.key().branch(),
                prefix(gid.owner(), schema) + hash(gid.owner().clusterOf(gid.key())) + ":"
                        + name.substring(0, Math.min(name.length(), NAME_LENGTH)),
                Math.min(gid.timeout().toMillis(), LONGEST.toMillis()));
    }

    /** Returns how the bqual of this participant's branches in this schema begins, for all clusters. */
    static String prefix(Gid.Owner owner, String schema) {
        return Gid.PREFIX + hash(owner.participant() + ":" + schema);
    }

    /** Returns the first 64 bits of the SHA-256 digest, in hexadecimal. */
    static String hash(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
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
