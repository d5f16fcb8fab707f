package dev.concordat.participant.internal.jdbc;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.TcpRelay;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** One address for whichever server is the primary, like a host name. Open connections stay with their server. */
public final class MovingHost implements AutoCloseable {

    private final Set<InetSocketAddress> dropped = ConcurrentHashMap.newKeySet();
    private final TcpRelay relay;
    private volatile InetSocketAddress target;

    public MovingHost(int port) {
        target = TcpRelay.loopback(port);
        relay = new TcpRelay(TcpRelay.ANY_PORT, () -> target, connection -> new TcpRelay.Hook() {
            @Override
            public boolean onRequest(byte[] chunk) {
                return !dropped.contains(connection.target());
            }

            @Override
            public boolean onResponse(byte[] chunk) {
                return !dropped.contains(connection.target());
            }
        });
    }

    public Database route(Database database) {
        return relay.route(database);
    }

    /** Drops all further traffic of the current server. Its connections stay open while that server runs. */
    public void drop() {
        dropped.add(target);
    }

    public void moveTo(int port) {
        target = TcpRelay.loopback(port);
    }

    @Override
    public void close() {
        relay.close();
    }
}
