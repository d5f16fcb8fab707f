package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;

/** Starts the Ratis server on the log in the node's data directory. */
final class RaftServerStarter {

    private RaftServerStarter() {}

    /**
     * Builds and starts the server.
     *
     * @throws LogStartException if the other members know this node at another address
     */
    static RaftServer start(
            RaftOptions options, RaftTransport transport, AppendPipeline pipeline, CoordinatorStateMachine machine)
            throws IOException {
        RaftGroup group = RaftSettings.group(options);
        Path directory = options.raftDir().resolve(options.groupUuid().toString());
        new SnapshotDirectories(directory).recover();
        forgetInitialMembers(directory);
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(options.node()))
                .setStateMachineRegistry(id -> machine)
                .setProperties(transport.properties())
                .setParameters(transport.parameters(pipeline))
                .setGroup(group)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        try {
            server.start();
            requireKnownAddress(options, server.getDivision(group.getGroupId()).getRaftConf());
            return server;
        } catch (IOException | RuntimeException e) {
            machine.markStopping();
            server.close();
            throw e;
        }
    }

    /**
     * Lets the settings supply the members until the log has them. Ratis stores those of the first start and rejects any
     * others, so an operator could not correct a mistyped member.
     */
    private static void forgetInitialMembers(Path directory) throws IOException {
        Files.deleteIfExists(
                directory.resolve(RaftStorageDirectory.CURRENT_DIR_NAME).resolve("raft-meta.bootstrap"));
    }

    /** Rejects a changed address, because the other nodes would silently keep calling the old one. */
    private static void requireKnownAddress(RaftOptions options, RaftConfiguration members) {
        RaftPeer self =
                members.getPeer(RaftPeerId.valueOf(options.node()), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
        String localAddress = options.self().address();
        if (self != null && !self.getAddress().equals(localAddress) && hasOtherMembers(members)) {
            throw new LogStartException("the members of cluster " + options.cluster() + " look for node "
                    + options.node() + " at " + self.getAddress() + ", and it would listen at " + localAddress
                    + ". Set concordat.raft.address, or its entry in concordat.raft.members, to " + self.getAddress()
                    + "; if the node cannot be there any more, remove it from the cluster and add it under a new"
                    + " concordat.node-id with an empty concordat.data-dir.");
        }
    }

    private static boolean hasOtherMembers(RaftConfiguration members) {
        return members.getAllPeers(RaftPeerRole.FOLLOWER).size()
                        + members.getAllPeers(RaftPeerRole.LISTENER).size()
                > 1;
    }
}
