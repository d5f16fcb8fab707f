package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.log.ClusterMembership;
import dev.concordat.coordinator.log.MembershipChange;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.web.problem.Problem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Changes the cluster membership together with the members' entries in the replicated state. Every method returns once
 * the change is visible on this node, or else throws a problem.
 */
@Component
final class Members {

    private static final Logger LOGGER = LoggerFactory.getLogger(Members.class);

    private final ClusterMembership membership;
    private final NodeUrls urls;
    private final Coordinator coordinator;

    Members(ClusterMembership membership, NodeUrls urls, Coordinator coordinator) {
        this.membership = membership;
        this.urls = urls;
        this.coordinator = coordinator;
    }

    void seat(String node, MemberRequest wanted) {
        ClusterMembership.Seat seat = new ClusterMembership.Seat(node, wanted.raftAddress(), wanted.votes());
        done(node, membership.seat(seat, () -> refuseRemoved(node)));
        urls.set(node, wanted.url());
        LOGGER.atInfo()
                .addKeyValue("node", node)
                .addKeyValue("role", wanted.role())
                .log("Member has the requested role");
    }

    /** Rejects a removed node. Called after the node was found absent, because a removal bars the node first. */
    private void refuseRemoved(String node) {
        if (urls.isBarred(node)) {
            throw Problem.MEMBERSHIP_CONFLICT.because(
                    node + " was removed from this cluster, and a node id is never reused: its old log may still"
                            + " hold votes. Give the new node another concordat.node-id and an empty"
                            + " concordat.data-dir.");
        }
    }

    void remove(String node) {
        MembershipChange removed = membership.remove(node, () -> urls.bar(node));
        // An earlier request may have removed the member and failed before deleting its URL.
        boolean halfDone = removed instanceof MembershipChange.NotMember && urls.of(node) != null;
        done(node, halfDone ? new MembershipChange.Done(false) : removed);
        urls.forget(node);
        LOGGER.atInfo().addKeyValue("node", node).log("Member removed");
    }

    void handOver(String node) {
        done(node, membership.handOver(node));
        LOGGER.atInfo().addKeyValue("node", node).log("Leadership transferred");
    }

    private void done(String node, MembershipChange change) {
        switch (change) {
            case MembershipChange.Done done -> coordinator.read();
            case MembershipChange.NotMember absent ->
                throw Problem.NOT_FOUND.because(
                        node + " is not a member of this cluster: GET /v1/cluster lists the members.");
            case MembershipChange.Refused refused ->
                throw Problem.MEMBERSHIP_CONFLICT.because(
                        "Nothing was changed: " + refused.reason() + ". GET /v1/cluster shows the current membership.");
            case MembershipChange.Unfinished unfinished ->
                throw Problem.UNAVAILABLE.because("Not finished: " + unfinished.reason()
                        + ". Retry with the same body: the change resumes from the state that GET /v1/cluster shows.");
        }
    }
}
