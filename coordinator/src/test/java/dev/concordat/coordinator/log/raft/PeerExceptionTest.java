package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.LogRefusedException;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.Serializable;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.proto.RaftProtos.TransferLeadershipRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc.AdminProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotReplicatedException;
import org.apache.ratis.protocol.exceptions.ReadIndexException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what the node n1 deserializes when another node, played by the test, responds with an exception. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the tests
class PeerExceptionTest {

    private final AtomicReference<Throwable> response = new AtomicReference<>();
    private InProcessCluster cluster;
    private Server peer;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = new InProcessCluster(directory, 2);
        cluster.election.put("n1", Duration.ofMinutes(10));
        RaftOptions.Member address = cluster.options("n2").self();
        peer = NettyServerBuilder.forAddress(new InetSocketAddress(address.host(), address.port()))
                .addService(new AdminProtocolServiceImplBase() {
                    @Override
                    public void transferLeadership(
                            TransferLeadershipRequestProto request, StreamObserver<RaftClientReplyProto> reply) {
                        reply.onError(GrpcUtil.wrapException(response.get()));
                    }
                })
                .build()
                .start();
        cluster.start("n1");
    }

    @AfterAll
    void stop() {
        cluster.close();
        peer.shutdownNow();
    }

    @Test
    void nodeCreatesNoOtherObjectsAndKeepsTheMessage() {
        Throwable received = receive(new CarrierException("from n2"));

        assertThat(received).isNotInstanceOf(CarrierException.class).hasMessageContaining("from n2");
        assertThat(received)
                .cause()
                .satisfies(cause ->
                        assertThat(cause.getSuppressed()[0]).hasRootCauseInstanceOf(InvalidClassException.class));
    }

    @Test
    void nodeCreatesNoOtherObjectsFromTheCauseInAReply() {
        var reply = ProtoUtils.toThrowableProto(new ReadIndexException("read", new CarrierException("from n2")));

        assertThatThrownBy(() -> ProtoUtils.toThrowable(reply, ReadIndexException.class))
                .hasRootCauseInstanceOf(InvalidClassException.class);
    }

    @ParameterizedTest
    @MethodSource
    void exceptionArrivesWhole(IOException sent) {
        Throwable received = receive(sent);

        assertThat(received).hasSameClassAs(sent).hasMessage(sent.getMessage());
        assertThat(received.getCause()).hasSameClassAs(sent.getCause());
    }

    Stream<IOException> exceptionArrivesWhole() {
        RaftGroupMemberId member = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n2"), RaftGroupId.randomId());
        return Stream.of(
                        new GroupMismatchException("another cluster"),
                        new ServerNotReadyException("starting"),
                        new LeaderNotReadyException(member),
                        new NotReplicatedException(1, ReplicationLevel.MAJORITY, 2),
                        new StateMachineException(member, new NoSpaceException("disk", false)),
                        new LogRefusedException(LogRefusedException.Reason.OVERLOADED, "busy"),
                        new CompletionException(new IllegalStateException("not durable")))
                .map(PeerExceptionTest::wrap);
    }

    private static IOException wrap(Exception cause) {
        IOException failure = new ReadIndexException(cause.getClass().getSimpleName(), cause);
        failure.addSuppressed(new IOException("closed"));
        // The headers of a response are limited in size.
        for (Throwable each = failure; each != null; each = each.getCause()) {
            each.setStackTrace(new StackTraceElement[] {cause.getStackTrace()[0]});
        }
        failure.getSuppressed()[0].setStackTrace(new StackTraceElement[0]);
        return failure;
    }

    private Throwable receive(Throwable sent) {
        response.set(sent);
        RaftOptions options = cluster.options("n1");
        try (RaftAdminClient admin = new RaftAdminClient(
                RaftSettings.group(options).getGroupId(), RaftTransport.of(options), InProcessCluster.TIMEOUT)) {
            admin.transferLeadership(RaftSettings.peer(cluster.options("n2").self()), "n1", Duration.ofSeconds(1));
        } catch (IOException received) {
            return received;
        }
        throw new AssertionError("the request succeeded");
    }

    /** A class that no node has a reason to deserialize. */
    record Marker() implements Serializable {}

    static final class CarrierException extends IOException {

        private static final long serialVersionUID = 1;

        final Marker marker = new Marker();

        CarrierException(String message) {
            super(message);
            setStackTrace(new StackTraceElement[0]);
        }
    }
}
