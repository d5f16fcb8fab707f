package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests votes through a channel that is built like those of Ratis. Each server votes with its port as the term. */
@Tag("slow")
class PeerBalancerTest {

    private final int first = Ports.free();
    private final int second = Ports.free();
    private final List<Server> servers = new ArrayList<>();
    private final Dns dns = new Dns("dns" + first);
    private final ManagedChannel channel;

    PeerBalancerTest() {
        PeerBalancer.install();
        NameResolverRegistry.getDefaultRegistry().register(dns);
        dns.port = first;
        channel = NettyChannelBuilder.forTarget(dns.getDefaultScheme() + ":///node")
                .usePlaintext()
                .disableRetry()
                .build();
    }

    @AfterEach
    void stop() {
        GrpcUtil.shutdownManagedChannel(channel);
        servers.forEach(Server::shutdownNow);
        NameResolverRegistry.getDefaultRegistry().deregister(dns);
    }

    @Test
    void followsANewAddressAlthoughTheOldConnectionNeverFails() throws IOException {
        serve(first);
        serve(second);
        assertThat(vote()).isEqualTo(first);

        dns.port = second;
        awaitLookup();

        assertThat(vote()).isEqualTo(second);
    }

    @Test
    void firstCallAfterAnOutageMakesItsOwnAttempt() throws IOException {
        channel.getState(true);
        awaitState(ConnectivityState.TRANSIENT_FAILURE);
        awaitState(ConnectivityState.IDLE);

        serve(first);

        assertThat(vote()).isEqualTo(first);
    }

    @Test
    void keepsTheAddressWhileTheNameDoesNotResolve() throws IOException {
        serve(first);
        assertThat(vote()).isEqualTo(first);

        dns.port = null;
        awaitLookup();

        assertThat(vote()).isEqualTo(first);
    }

    @Test
    void findsANodeWhoseNameDidNotResolveAtFirst() throws IOException {
        dns.port = null;
        channel.getState(true);
        awaitState(ConnectivityState.TRANSIENT_FAILURE);
        serve(first);

        dns.port = first;
        awaitLookup();

        assertThat(vote()).isEqualTo(first);
    }

    private long vote() {
        return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .requestVote(RequestVoteRequestProto.getDefaultInstance())
                .getTerm();
    }

    private void awaitState(ConnectivityState state) {
        Awaitility.await().atMost(InProcessCluster.TIMEOUT).until(() -> channel.getState(false) == state);
    }

    /** Waits for two, because the first may have read the previous record. */
    private void awaitLookup() {
        int before = dns.lookups.get();
        Awaitility.await().atMost(InProcessCluster.TIMEOUT).until(() -> dns.lookups.get() >= before + 2);
    }

    private void serve(int port) throws IOException {
        servers.add(NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .addService(new RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase() {
                    @Override
                    public void requestVote(
                            RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
                        reply.onNext(
                                RequestVoteReplyProto.newBuilder().setTerm(port).build());
                        reply.onCompleted();
                    }
                })
                .build()
                .start());
    }

    /** Like DNS, reports a record only when it is queried. */
    private static final class Dns extends NameResolverProvider {

        final AtomicInteger lookups = new AtomicInteger();
        volatile @Nullable Integer port;
        private final String scheme;

        Dns(String scheme) {
            this.scheme = scheme;
        }

        @Override
        public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
            return !scheme.equals(target.getScheme())
                    ? null
                    : new NameResolver() {
                        private @Nullable Listener2 listener;

                        @Override
                        public void start(Listener2 started) {
                            listener = started;
                            refresh();
                        }

                        @Override
                        public void refresh() {
                            if (listener != null) {
                                listener.onResult2(ResolutionResult.newBuilder()
                                        .setAddressesOrError(record())
                                        .build());
                                lookups.incrementAndGet();
                            }
                        }

                        @Override
                        public String getServiceAuthority() {
                            return "node";
                        }

                        @Override
                        public void shutdown() {}
                    };
        }

        private StatusOr<List<EquivalentAddressGroup>> record() {
            Integer current = port;
            return current == null
                    ? StatusOr.fromStatus(Status.UNAVAILABLE)
                    : StatusOr.fromValue(List.of(new EquivalentAddressGroup(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), current))));
        }

        @Override
        public String getDefaultScheme() {
            return scheme;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return 0;
        }
    }
}
