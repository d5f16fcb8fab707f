package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.BranchSpecRecord;
import dev.concordat.coordinator.transaction.BranchSpec;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A cache of recently decoded branch specs. An application's branches are alike in all of its transactions, so each is
 * decoded and stored once, and a million transactions may share it. Thread-safe.
 */
final class BranchSpecCache {

    /** Number of slots. A power of two, so that the low bits of a hash select the slot. */
    private static final int SLOTS = 1_024;

    private static final AtomicReferenceArray<@Nullable CacheEntry> CACHE = new AtomicReferenceArray<>(SLOTS);

    private BranchSpecCache() {}

    private record CacheEntry(BranchSpecRecord encoded, BranchSpec spec) {}

    /**
     * Decodes a branch spec, or returns the cached one.
     *
     * @throws UnreadableLogException if it contains an enum value unknown to this version
     */
    static BranchSpec decode(BranchSpecRecord from) {
        // The generated hashCode() would load all of Protobuf's descriptors during the first commit.
        int hash = from.toByteString().hashCode();
        int slot = (hash ^ hash >>> 16) & (SLOTS - 1);
        CacheEntry cached = CACHE.get(slot);
        if (cached != null && cached.encoded().equals(from)) {
            return cached.spec();
        }
        BranchSpec spec = ValueCodec.decode(from);
        CACHE.set(slot, new CacheEntry(from, spec));
        return spec;
    }
}
