package dev.concordat.coordinator.log.raft;

import java.time.Duration;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.ratis.client.RaftClientConfigKeys;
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
record RaftTransport(RaftProperties properties, @Nullable Supplier<SSLContext> tls) {

    private static final String TRANSPORT_KEY = "concordat.wire";
    private static final String PIPELINE_KEY = "concordat.passage";

    static RaftTransport of(RaftOptions options) {
        PeerBalancer.install();
        return new RaftTransport(RaftSettings.properties(options), options.tls());
    }

    /** Creates a client for calling other nodes. */
    RaftClientRpc client(ClientId id) {
        @Nullable ReloadingNettySslContext sslContext = clientSslContext();
        return GrpcClientRpc.create(id, properties, sslContext, sslContext);
    }

    /** Creates a client with its own timeout for each request. */
    RaftClientRpc client(ClientId id, Duration requestTimeout) {
        RaftProperties copy = new RaftProperties(properties);
        RaftClientConfigKeys.Rpc.setRequestTimeout(copy, RaftSettings.time(requestTimeout));
        return new RaftTransport(copy, tls).client(id);
    }

    /** Creates the server side, which serves all requests of other nodes on one port and also calls those nodes. */
    GrpcServices server(RaftServer server) {
        return GrpcServicesImpl.newBuilder()
                .setServer(server)
                .setCustomizer(null)
                .setServerSslContextForServer(tls == null ? null : ReloadingNettySslContext.forServer(tls))
                .setServerSslContextForClient(clientSslContext())
                .build();
    }

    private @Nullable ReloadingNettySslContext clientSslContext() {
        return tls == null ? null : ReloadingNettySslContext.forClient(tls);
    }

    /** Returns the parameters that pass this object to Ratis, which creates the server side itself. */
    Parameters parameters(AppendPipeline pipeline) {
        Parameters parameters = new Parameters();
        parameters.put(PIPELINE_KEY, pipeline, AppendPipeline.class);
        parameters.put(TRANSPORT_KEY, this, RaftTransport.class);
        return parameters;
    }

    static AppendPipeline pipeline(Parameters parameters) {
        return parameters.get(PIPELINE_KEY, AppendPipeline.class);
    }

    static RaftTransport of(Parameters parameters) {
        return parameters.get(TRANSPORT_KEY, RaftTransport.class);
    }
}
