package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class AppendBatcherTest {

    private static final RaftGroupId GROUP = RaftGroupId.randomId();

    /** The requests that have reached the log, and their replies, in order. */
    private final List<RaftClientRequest> sent = new CopyOnWriteArrayList<>();

    private final List<CompletableFuture<RaftClientReply>> responses = new ArrayList<>();
    private final AtomicInteger level = new AtomicInteger(FeatureLevels.FLOOR);
    private final AtomicBoolean others = new AtomicBoolean();
    private final AppendBatcher appends = appends(InProcessCluster.TIMEOUT);
    private long calls;

    @Test
    void appendsBeyondTheInFlightLimitShareTheNextEntry() throws IOException {
        List<CompletableFuture<RaftClientReply>> first = List.of(append("n1"), append("n2"));
        List<CompletableFuture<RaftClientReply>> later = List.of(append("n3"), append("n1"), append("n2"));

        assertThat(origins()).containsExactly(List.of("n1"), List.of("n2"));

        succeed(0);

        assertThat(origins()).containsExactly(List.of("n1"), List.of("n2"), List.of("n3", "n1", "n2"));
        assertThat(first.getFirst()).isCompleted();
        assertThat(later).noneMatch(CompletableFuture::isDone);

        succeed(2);

        assertThat(later).allSatisfy(each -> assertThat(each.join().isSuccess()).isTrue());
        assertThat(later).extracting(each -> each.join().getCallId()).containsExactly(3L, 4L, 5L);
    }

    @Test
    void keepsOneEntryInFlightWhileOtherNodesAppend() throws IOException {
        others.set(true);

        send("n1");
        send("n2");
        send("n3");
        succeed(0);

        assertThat(origins()).containsExactly(List.of("n1"), List.of("n2", "n3"));
    }

    @Test
    void entryWithoutAReplyDelaysLaterAppendsOnlyBriefly() throws IOException {
        AppendBatcher withShortTimeout = appends(Duration.ofMillis(20));
        others.set(true);

        CompletableFuture<RaftClientReply> unreachable = withShortTimeout.append(this::submit, request("n1"));
        var unused = withShortTimeout.append(this::submit, request("n2"));

        await().until(() -> sent.size() == 2);
        assertThat(unreachable).failsWithin(InProcessCluster.TIMEOUT);
    }

    private AppendBatcher appends(Duration timeout) {
        return new AppendBatcher(level::get, others::get, timeout, Runnable::run);
    }

    @Test
    void rejectedPartDoesNotFailTheRestOfAJointEntry() throws IOException {
        send("n1");
        send("n2");
        CompletableFuture<RaftClientReply> large = append("n3");
        CompletableFuture<RaftClientReply> other = append("n1");
        succeed(0);

        refuse(2);

        assertThat(origins()).endsWith(List.of("n3"), List.of("n1"));

        refuse(3);
        succeed(4);

        assertThat(large.join().getException()).isInstanceOf(StateMachineException.class);
        assertThat(other.join().isSuccess()).isTrue();
    }

    @Test
    void logFailureFailsAllPartsWithoutResending() throws IOException {
        send("n1");
        send("n2");
        List<CompletableFuture<RaftClientReply>> batcher = List.of(append("n3"), append("n1"));
        succeed(0);

        responses.get(2).completeExceptionally(new IOException("closed"));

        assertThat(batcher).allSatisfy(each -> assertThatThrownBy(each::join).hasMessageContaining("closed"));
        assertThat(sent).as("nothing is sent again that may be in the log").hasSize(3);
    }

    @Test
    void jointEntryStaysWithinTheSizeLimit() throws IOException {
        send("n1");
        send("n2");
        String name = "x".repeat(EntryCodec.MAX_BYTES / 3);
        send(name);
        send(name);
        send("n3");

        succeed(0);
        succeed(1);

        assertThat(origins()).endsWith(List.of(name), List.of(name, "n3"));
    }

    @Test
    void doesNotJoinEntriesBelowTheFloor() throws IOException {
        level.decrementAndGet();

        for (int i = 0; i < 5; i++) {
            send("n" + i);
        }

        assertThat(sent).hasSize(5);
    }

    private void send(String origin) throws IOException {
        var unused = append(origin);
    }

    private CompletableFuture<RaftClientReply> append(String origin) throws IOException {
        return appends.append(this::submit, request(origin));
    }

    private RaftClientRequest request(String origin) {
        LogEntry entry = new LogEntry(origin, 1, 1, 1, LogTime.ZERO, List.of(new Command.AdvanceTime()));
        return RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(RaftPeerId.valueOf("n1"))
                .setGroupId(GROUP)
                .setCallId(++calls)
                .setMessage(Message.valueOf(ByteString.copyFrom(EntryCodec.encode(entry))))
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }

    private CompletableFuture<RaftClientReply> submit(RaftClientRequest request) {
        sent.add(request);
        responses.add(new CompletableFuture<>());
        return responses.getLast();
    }

    private void succeed(int index) {
        responses
                .get(index)
                .complete(RaftClientReply.newBuilder()
                        .setRequest(sent.get(index))
                        .setSuccess()
                        .build());
    }

    private void refuse(int index) {
        responses
                .get(index)
                .complete(RaftClientReply.newBuilder()
                        .setRequest(sent.get(index))
                        .setException(new StateMachineException("no room"))
                        .build());
    }

    private List<List<String>> origins() {
        return sent.stream()
                .map(request ->
                        EntryCodec.decode(request.getMessage().getContent().asReadOnlyByteBuffer()).parts().stream()
                                .map(LogEntry::origin)
                                .toList())
                .toList();
    }
}
