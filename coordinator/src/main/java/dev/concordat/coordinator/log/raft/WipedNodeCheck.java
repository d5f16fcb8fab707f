package dev.concordat.coordinator.log.raft;

import java.time.Duration;
import java.util.List;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Rejects the start of a node that has an empty data directory but is known to other nodes. Such a node has lost its
 * directory, and with it its votes and acknowledged entries (S19).
 *
 * <p>Only a response from another node counts. No node responds at the first start of a cluster, so a missing response
 * does not prevent the start, and a wiped node goes undetected if no other node responds.
 */
final class WipedNodeCheck {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    private WipedNodeCheck() {}

    /**
     * Queries the other members about this node.
     *
     * @throws LogStartException with the remedy, if another node knows this one
     */
    static void refuseIfKnown(RaftOptions options, RaftTransport transport) {
        RaftGroup group = RaftSettings.group(options);
        List<RaftPeer> others = group.getPeers().stream()
                .filter(peer -> !peer.getId().toString().equals(options.node()))
                .toList();
        if (others.isEmpty()) {
            return;
        }
        try (RaftAdminClient admin = new RaftAdminClient(group.getGroupId(), transport, REQUEST_TIMEOUT)) {
            for (RaftPeer other : others) {
                if (admin.knowsNode(other, options.node())) {
                    throw new LogStartException("the data directory " + options.dataDir() + " is empty, but "
                            + other.getId() + " knows node " + options.node() + ", which has been a member of cluster "
                            + options.cluster()
                            + ". Without its log it could vote twice and lose entries that it acknowledged. Restore the"
                            + " directory as it was when the node stopped, or remove the node from the cluster and add"
                            + " it under a new concordat.node-id.");
                }
            }
        }
    }
}
