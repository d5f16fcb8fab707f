package dev.concordat.participant.internal.branch;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The name of a prepared transaction, unique within the database server. It consists of a fixed prefix, the cluster,
 * the branch, the participant and the timeout. The timeout is part of the name because it must survive a restart, and
 * the fence row of a prepared branch is not visible.
 *
 * @param timeout time after PREPARE at which the branch counts as expired
 */
public record Gid(Owner owner, BranchKey key, Duration timeout) {

    /** Longest name that PostgreSQL accepts, in bytes. */
    public static final int MAX_LENGTH = 199;

    private static final int PARTS = 6;
    private static final int MAX_DIGITS = 11;
    private static final String SCHEME = "concordat";
    private static final Pattern CLUSTER = Pattern.compile("[A-Za-z0-9_-]{1,63}");

    /** The characters of {@link #MAX_LENGTH} left for cluster id and participant when all other parts are longest. */
    private static final int MAX_OWNER_LENGTH = 116;

    public Gid {
        if (timeout.isNegative() || Long.toString(timeout.toMillis()).length() > MAX_DIGITS) {
            throw new IllegalArgumentException("a branch waits between zero and 99,999,999,999 milliseconds");
        }
    }

    /** The cluster and participant that own a prepared transaction. A service never touches those of another owner. */
    public record Owner(String cluster, ParticipantName participant) {
        public Owner {
            if (!CLUSTER.matcher(cluster).matches()) {
                throw new IllegalArgumentException("a cluster id is 1 to 63 letters, digits, hyphens and underscores");
            }
            if (cluster.length() + participant.value().length() > MAX_OWNER_LENGTH) {
                throw new IllegalArgumentException("with this cluster id, concordat.participant.name can have at most "
                        + (MAX_OWNER_LENGTH - cluster.length()) + " characters");
            }
        }
    }

    /** Returns the prefix shared by all gids of this cluster. */
    public static String prefix(Owner owner) {
        return SCHEME + ":" + owner.cluster() + ":";
    }

    /** Returns the prefix of this branch's gid, which omits the timeout. */
    public static String prefix(Owner owner, BranchKey key) {
        return prefix(owner) + key.transaction() + ":" + key.branch() + ":" + owner.participant() + ":";
    }

    /** Returns the gid as text. It has only letters, digits and {@code -_.:}, so it is safe in an SQL literal. */
    public String format() {
        return prefix(owner, key) + timeout.toMillis();
    }

    /** Extracts the branch from a gid of any owner; empty if the text is not a branch's gid. */
    public static Optional<BranchKey> branchOf(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != PARTS || !parts[0].equals(SCHEME)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BranchKey(new TransactionId(parts[2]), new BranchId(parts[3])));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Extracts the participant name without validation; the empty string if the text is not a Concordat gid. */
    static String participantOf(String text) {
        String[] parts = text.split(":", -1);
        return parts.length == PARTS && parts[0].equals(SCHEME) ? parts[4] : "";
    }

    /** Parses a gid; empty if it is malformed or does not belong to {@code owner}. */
    public static Optional<Gid> parse(Owner owner, String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != PARTS
                || !parts[0].equals(SCHEME)
                || !parts[1].equals(owner.cluster())
                || !parts[4].equals(owner.participant().value())) {
            return Optional.empty();
        }
        try {
            BranchKey key = new BranchKey(new TransactionId(parts[2]), new BranchId(parts[3]));
            return Optional.of(new Gid(owner, key, Duration.ofMillis(Long.parseLong(parts[5]))));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
