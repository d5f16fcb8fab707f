package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;

/**
 * Tests that a leader rejects reads until it has applied an entry of its own term. Until then, Ratis would not confirm
 * that it still leads.
 */
class UnreadyLeaderTest {

    private static final CompletableFuture<ReadIndexReplyProto> RESPONSE =
            CompletableFuture.completedFuture(ReadIndexReplyProto.getDefaultInstance());

    /** Ratis would log the stack trace of a failed future. */
    @Test
    void aLeaderThatIsNotReadyRefusesTheReadsOfOthersWithAReply() throws IOException {
        assertThat(read(true, false))
                .isNotSameAs(RESPONSE)
                .isCompletedWithValueMatching(reply -> !reply.getServerReply().getSuccess());
    }

    @Test
    void readyLeaderServesReads() throws IOException {
        assertThat(read(true, true)).isSameAs(RESPONSE);
    }

    @Test
    void nonLeaderReturnsItsOwnResponse() throws IOException {
        assertThat(read(false, false)).isSameAs(RESPONSE);
    }

    private static CompletableFuture<ReadIndexReplyProto> read(boolean leads, boolean ready) throws IOException {
        DivisionInfo info = stub(DivisionInfo.class, Map.of("isLeader", leads, "isLeaderReady", ready));
        RaftServer.Division division = stub(RaftServer.Division.class, Map.of("getInfo", info));
        RaftServer server = stub(RaftServer.class, Map.of("getDivision", division, "readIndexAsync", RESPONSE));
        return DurableRpc.wrap(
                        server,
                        new AppendBatcher(() -> 1, () -> false, Duration.ofSeconds(1), Runnable::run),
                        new DurableAppends(Duration.ofSeconds(5)))
                .readIndexAsync(ReadIndexRequestProto.newBuilder()
                        .setServerRequest(RaftRpcRequestProto.newBuilder()
                                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                        .setId(RaftGroupId.randomId().toByteString())))
                        .build());
    }

    private static <T> T stub(Class<T> type, Map<String, Object> responses) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> responses.get(method.getName())));
    }
}
