package dev.concordat.coordinator.log.raft;

import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.client.GrpcClientRpc;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * The transport configuration between nodes: the Ratis settings, and TLS on all connections or on none.
 *
 * @param tls supplies the context for each new connection, incoming or outgoing, or null for no TLS
 */
record Wire(RaftProperties properties, @Nullable Supplier<SSLContext> tls) {

    private static final String PARAMETER = "concordat.wire";
    private static final String PASSAGE = "concordat.passage";

    static Wire of(RaftOptions options) {
        return new Wire(RaftSettings.properties(options), options.tls());
    }

    /** Returns a copy with other settings. */
    Wire with(RaftProperties other) {
        return new Wire(other, tls);
    }

    /** Creates a client for calling other nodes. */
    RaftClientRpc client(ClientId id) {
        @Nullable LiveSslContext calls = calling();
        return GrpcClientRpc.create(id, properties, calls, calls);
    }

    /** Creates the server side, which serves all requests of other nodes on one port and also calls those nodes. */
    GrpcServices server(RaftServer server) {
        return GrpcServicesImpl.newBuilder()
                .setServer(server)
                .setCustomizer(null)
                .setServerSslContextForServer(tls == null ? null : LiveSslContext.answering(tls))
                .setServerSslContextForClient(calling())
                .build();
    }

    private @Nullable LiveSslContext calling() {
        return tls == null ? null : LiveSslContext.calling(tls);
    }

    /** Returns the parameters that pass this object to Ratis, which creates the server side itself. */
    Parameters parameters(Passage passage) {
        Parameters parameters = new Parameters();
        parameters.put(PASSAGE, passage, Passage.class);
        parameters.put(PARAMETER, this, Wire.class);
        return parameters;
    }

    static Passage passage(Parameters parameters) {
        return parameters.get(PASSAGE, Passage.class);
    }

    static Wire of(Parameters parameters) {
        return parameters.get(PARAMETER, Wire.class);
    }
}
