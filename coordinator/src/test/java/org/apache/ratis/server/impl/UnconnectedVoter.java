package org.apache.ratis.server.impl;

import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;

/** Adds a voter to a leader's members in memory only, so that the leader has no appender for it. */
public final class UnconnectedVoter {

    private UnconnectedVoter() {}

    public static void add(RaftServer.Division leader, String node) {
        ServerState state = ((RaftServerImpl) leader).getState();
        RaftConfigurationImpl members = state.getRaftConf();
        RaftPeer voter = RaftPeer.newBuilder().setId(node).build();
        state.truncate(members.getLogEntryIndex());
        state.setRaftConf(RaftConfigurationImpl.newBuilder()
                .setConf(Stream.concat(members.getCurrentPeers().stream(), Stream.of(voter))
                        .toList())
                .setLogEntryIndex(members.getLogEntryIndex())
                .build());
    }
}
