package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import java.util.LinkedHashSet;
import java.util.Set;

/** The calls in which any of the recorded calls is directly or indirectly nested. Not thread-safe. */
public final class EnclosingCalls {

    private final Set<String> ids = new LinkedHashSet<>();

    /** Adds the calls that enclose this one. */
    public void addFor(BranchId nested) {
        String id = nested.value();
        for (int dot = id.indexOf('.'); dot >= 0; dot = id.indexOf('.', dot + 1)) {
            ids.add(id.substring(0, dot));
        }
    }

    public boolean contains(BranchId call) {
        return ids.contains(call.value());
    }
}
