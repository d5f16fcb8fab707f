package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Replaces this node's connections to another node, which also resolves its name again. Ratis sends no keep-alive and
 * keeps a connection until TCP reports an error, which a machine that has vanished never causes. Thread-safe.
 */
final class Reconnector {

    private final RaftServer.Division division;
    private final Set<RaftPeerId> inProgress = ConcurrentHashMap.newKeySet();

    Reconnector(RaftServer.Division division) {
        this.division = division;
    }

    /** Returns immediately: calls on the old connections get some seconds to complete, and are then cancelled. */
    void reconnect(RaftPeerId peer, Runnable onReconnected) {
        if (inProgress.add(peer)) {
            // Not a virtual thread, because it takes locks that appenders and elections need.
            Thread.ofPlatform().daemon().name("log-reconnect").start(() -> replace(peer, onReconnected));
        }
    }

    private void replace(RaftPeerId peer, Runnable onReconnected) {
        try {
            division.getRaftServer().getServerRpc().handleException(peer, new IOException("no progress"), true);
            onReconnected.run();
        } finally {
            inProgress.remove(peer);
        }
    }
}
