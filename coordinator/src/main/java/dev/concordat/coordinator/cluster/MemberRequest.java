package dev.concordat.coordinator.cluster;

/**
 * The body of a request to add a node or change its role.
 *
 * @param raftAddress host:port of its Raft server
 * @param url its URL for clients
 * @param role {@code voter} or {@code standby}
 */
public record MemberRequest(String raftAddress, String url, String role) {

    public boolean votes() {
        return role.equals("voter");
    }
}
