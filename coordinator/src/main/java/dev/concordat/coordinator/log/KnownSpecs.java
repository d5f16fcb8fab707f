package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.BranchSpecRecord;
import dev.concordat.coordinator.transaction.BranchSpec;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A cache of recently decoded branch specs. An application's branches are alike in all of its transactions, so each is
 * decoded and stored once, and a million transactions may share it. Thread-safe.
 */
final class KnownSpecs {

    /** Number of slots. A power of two, so that the low bits of a hash select the slot. */
    private static final int PLACES = 1_024;

    private static final AtomicReferenceArray<@Nullable Known> KNOWN = new AtomicReferenceArray<>(PLACES);

    private KnownSpecs() {}

    private record Known(BranchSpecRecord read, BranchSpec spec) {}

    /**
     * Decodes a branch spec, or returns the cached one.
     *
     * @throws UnreadableLogException if it contains an enum value unknown to this version
     */
    static BranchSpec decode(BranchSpecRecord from) {
        int hash = from.hashCode();
        int place = (hash ^ hash >>> 16) & (PLACES - 1);
        Known known = KNOWN.get(place);
        if (known != null && known.read().equals(from)) {
            return known.spec();
        }
        BranchSpec spec = ValueCodec.decode(from);
        KNOWN.set(place, new Known(from, spec));
        return spec;
    }
}
