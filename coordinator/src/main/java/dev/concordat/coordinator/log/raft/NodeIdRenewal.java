package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a node a new id for each new data directory, where its configured id and address cannot change, as in a
 * StatefulSet. The new id is the configured one with a random suffix, and {@link NodeIdentity} stores it.
 *
 * <p>An id is renewed only after the previous member at this address was removed. Ratis does not check whom a message
 * is for, so the new node would otherwise acknowledge entries as that member (S19).
 */
public final class NodeIdRenewal {

    private static final Logger LOGGER = LoggerFactory.getLogger(NodeIdRenewal.class);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /** Leaves space for the suffix within the 63 characters of an id. */
    private static final int MAX_PREFIX = 54;

    private final RaftOptions options;
    private final List<RaftPeer> others;
    private final String prefix;

    /**
     * Creates the renewal.
     *
     * @param options the options with the configured id
     * @param configured the configured members, of which only the addresses need to be current
     */
    public NodeIdRenewal(RaftOptions options, List<RaftOptions.Member> configured) {
        this.options = options;
        this.others = configured.stream()
                .filter(member -> !isAtThisAddress(member, options))
                .map(RaftSettings::peer)
                .toList();
        this.prefix = options.node().substring(0, Math.min(options.node().length(), MAX_PREFIX)) + "-";
    }

    /**
     * Returns the renewed id, from the data directory or newly generated; empty if the configured id applies.
     *
     * @throws LogStartException with the remedy, if the directory is empty and the node must not start yet
     */
    public Optional<String> renewedId() {
        try {
            NodeIdentity identity = new NodeIdentity(options);
            Optional<String> stored = identity.storedNode();
            if (stored.isPresent() || identity.hasParticipated()) {
                return stored.filter(node -> node.matches(Pattern.quote(prefix) + "[0-9a-f]{8}"));
            }
        } catch (IOException unreadable) {
            throw new LogStartException("the node id in " + options.dataDir() + " cannot be read (" + unreadable
                    + "). Give this user read permission there.");
        }
        try (RaftAdminClient admin = new RaftAdminClient(
                RaftSettings.group(options).getGroupId(), RaftTransport.of(options), REQUEST_TIMEOUT)) {
            return isAddressVacant(admin) ? Optional.of(generate()) : Optional.empty();
        }
    }

    /** Returns false if this is the first start of the configured id, as far as the other nodes can show. */
    private boolean isAddressVacant(RaftAdminClient admin) {
        MembershipView view = others.stream()
                .flatMap(peer -> admin.tryQueryMembership(peer).stream())
                .filter(MembershipView::stable)
                .findFirst()
                .orElse(null);
        if (view == null) {
            // A new cluster has no leader either, but there every node still lists this one.
            if (options.joining() || others.stream().anyMatch(peer -> admin.omitsVoter(peer, options.node()))) {
                throw refusal("no leader has confirmed that its address is vacant. Start it again when the cluster has"
                        + " a leader");
            }
            return false;
        }
        RaftOptions.Member previous = Stream.concat(view.voters().stream(), view.standbys().stream())
                .filter(member ->
                        isAtThisAddress(member, options) || member.node().equals(options.node()))
                .findFirst()
                .orElse(null);
        if (previous == null) {
            return true;
        }
        if (previous.node().equals(options.node())
                && others.stream().noneMatch(peer -> admin.knowsNode(peer, options.node()))) {
            return false;
        }
        throw refusal("member " + previous.node() + " has run at " + previous.address()
                + ". Restore its directory, or remove it with DELETE /v1/cluster/members/" + previous.node()
                + " and start this node again, which then takes a new id");
    }

    private String generate() {
        String node = prefix + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
        LOGGER.atWarn()
                .addKeyValue("node", node)
                .addKeyValue("raftAddress", options.self().address())
                .log("This node has a new id; add it to the cluster with PUT /v1/cluster/members/{node}");
        return node;
    }

    private LogStartException refusal(String reason) {
        return new LogStartException("the data directory " + options.dataDir() + " is empty, and " + reason + ".");
    }

    private static boolean isAtThisAddress(RaftOptions.Member member, RaftOptions options) {
        return member.address().equals(options.self().address());
    }
}
