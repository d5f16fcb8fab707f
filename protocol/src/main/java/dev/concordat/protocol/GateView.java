package dev.concordat.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: a closed gate. All earlier commits of its participants are visible in their databases.
 *
 * @param cluster the cluster id
 * @param participants those of the request that are registered in this cluster
 * @param token the query parameter with which {@code DELETE} validates the gate. It differs for a duplicate of the request
 */
public record GateView(
        String cluster, List<String> participants, @Nullable String token) {

    public GateView {
        participants = List.copyOf(participants);
    }
}
