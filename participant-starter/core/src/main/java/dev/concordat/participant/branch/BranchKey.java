package dev.concordat.participant.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.ClusterIds;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a branch across all global transactions. A resource must store the whole key, for example as its {@link #toString()}:
 * recovery sends the inquiry about a branch to the cluster that its key names.
 *
 * @param cluster the coordinator cluster that decides the transaction; null for this service's default cluster. The key of a custom
 *     resource names a default cluster too, unless that has the standard id {@code concordat}
 */
public record BranchKey(
        TransactionId transaction,
        BranchId branch,
        @Nullable String cluster) {

    public BranchKey {
        if (cluster != null) {
            ClusterIds.check(cluster);
        }
    }

    /** Creates the key of a branch of the default cluster. */
    public BranchKey(TransactionId transaction, BranchId branch) {
        this(transaction, branch, null);
    }

    /** Returns the key of another branch of the same transaction. */
    public BranchKey withBranch(BranchId other) {
        return new BranchKey(transaction, other, cluster);
    }

    /**
     * Parses the result of {@link #toString()}.
     *
     * @throws IllegalArgumentException if the text is not a key
     */
    public static BranchKey parse(String text) {
        int slash = text.indexOf('/');
        int at = text.indexOf('@', slash);
        if (slash < 0) {
            throw new IllegalArgumentException("a branch key is transaction/branch, optionally followed by @cluster");
        }
        return new BranchKey(
                TransactionId.parse(text.substring(0, slash)),
                new BranchId(text.substring(slash + 1, at < 0 ? text.length() : at)),
                at < 0 ? null : text.substring(at + 1));
    }

    /** Returns {@code transaction/branch}, followed by {@code @cluster} if the key names one: at most 123 characters. */
    @Override
    public String toString() {
        return transaction + "/" + branch + (cluster == null ? "" : "@" + cluster);
    }
}
