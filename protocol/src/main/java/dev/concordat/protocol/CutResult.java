package dev.concordat.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: an instance's result of a {@link CutOrder}.
 *
 * @param id the {@link CutOrder#id()}
 * @param clusters the ids of all clusters whose transactions the instance participates in
 * @param error why the order failed; absent if {@code snapshots} has every database of the instance
 */
public record CutResult(
        String id,
        String participant,
        List<DatabaseSnapshot> snapshots,
        List<String> clusters,
        @Nullable String error) {

    /** Path of the request. */
    public static final String PATH = "/v1/cut-results";

    /**
     * The response.
     *
     * @param needed false if the cut has failed or ended, so that the instance can release its snapshots
     */
    public record Receipt(boolean needed) {}

    public CutResult {
        snapshots = List.copyOf(snapshots);
        clusters = List.copyOf(clusters);
    }
}
