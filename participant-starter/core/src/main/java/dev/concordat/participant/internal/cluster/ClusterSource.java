package dev.concordat.participant.internal.cluster;

import dev.concordat.participant.internal.client.CoordinatorClient;
import java.util.Map;

/** Lists the clusters that a service should use, and connects to them. */
public interface ClusterSource {

    /** Returns the current share of each cluster by its id, including the default cluster. May block, and may throw. */
    Map<String, ClusterShare> shares();

    /** Creates the client of a cluster that {@link #shares()} has returned, other than the default one. */
    CoordinatorClient connect(String id);

    /** Whether the list can change without notice, so that it must be read periodically. */
    boolean isPolled();
}
