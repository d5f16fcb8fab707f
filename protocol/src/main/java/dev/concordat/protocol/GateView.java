package dev.concordat.protocol;

import java.util.List;

/**
 * Wire record: a closed gate. All earlier commits of its participants are visible in their databases.
 *
 * @param cluster the cluster id
 * @param participants those of the request that are registered in this cluster
 */
public record GateView(String cluster, List<String> participants) {

    public GateView {
        participants = List.copyOf(participants);
    }
}
