package dev.concordat.protocol;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: the response to a {@link CutRequest}.
 *
 * @param cut identifies this reader's use of the snapshots; readers that share snapshots get different ids
 * @param participants all that are in the cut, including those without a database
 * @param timeout how long the snapshots stay open, which may be less than requested
 * @param restorePoint the requested name with a unique suffix, because a failed attempt may have left restore points too
 */
public record CutView(
        String cut,
        List<String> participants,
        List<DatabaseSnapshot> snapshots,
        Duration timeout,
        @Nullable String restorePoint) {

    public CutView {
        participants = List.copyOf(participants);
        snapshots = List.copyOf(snapshots);
    }
}
