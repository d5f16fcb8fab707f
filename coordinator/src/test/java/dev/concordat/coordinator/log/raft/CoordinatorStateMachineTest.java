package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.Halt;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CoordinatorStateMachineTest {

    private static final Instant NOW = Instant.ofEpochMilli(1_790_000_000_000L);
    private static final RaftOptions OPTIONS = RaftOptions.of(
            "n1", "test", Path.of("data"), List.of(new RaftOptions.Member("n1", "localhost", 24001)), false);

    private final List<String> halts = new CopyOnWriteArrayList<>();
    private final NodeVitals vitals = new NodeVitals();
    private final ForwardingTracker forwardingTracker = new ForwardingTracker(System::nanoTime);
    private final Halt halt = (reason, cause) -> halts.add(reason);
    private final MembershipCheck membershipCheck =
            new MembershipCheck(new NodeIdentity(OPTIONS), RaftTransport.of(OPTIONS), halt);
    private final Replica replica = new Replica("n1", 5, List.of());
    private final CoordinatorStateMachine machine = machine(replica);

    @Test
    void aLogThatCannotBeWrittenHaltsTheNode() {
        machine.event().notifyLogFailed(new IOException("Input/output error"), null);

        assertThat(halts).containsExactly("the log cannot be written");
    }

    @Test
    void aLogThatClosesItselfHaltsTheNode() throws IOException {
        machine.close();

        await().untilAsserted(() -> assertThat(halts).containsExactly("the log closed itself"));
    }

    @Test
    void gracefulShutdownDoesNotHaltTheNode() throws IOException {
        machine.markStopping();

        machine.close();

        assertThat(membershipCheck.isHandlingClose()).isFalse();
        assertThat(halts).isEmpty();
    }

    @Test
    void theLeaderStampsItsClockIntoTheEntry() throws IOException {
        TransactionContext transaction = machine.startTransaction(request(entry()));

        ByteBuffer logged = transaction.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
        assertThat(EntryCodec.decode(logged).leaderTime()).isEqualTo(new LogTime(NOW.toEpochMilli()));
    }

    @Test
    @Tag("slow")
    void leaderIsNotReadyUntilAMajorityHasConfirmedItsTime() {
        ClusterClock clock = new ClusterClock(InstantSource.fixed(NOW));
        EntryPreprocessor leader = new EntryPreprocessor(clock, vitals, replica, forwardingTracker);

        Exception rejection = leader.process(request(entry()), machine).getException();

        RaftGroupMemberId member = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n1"), RaftGroupId.randomId());
        assertThat(rejection).isNotNull();
        assertThat(AppendAttempt.of(new StateMachineException(member, rejection), true))
                .isInstanceOfSatisfying(
                        AppendAttempt.Refused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(LogRefusedException.Reason.NOT_READY));

        clock.setOffset(NOW.toEpochMilli() - ClusterClock.monotonicMillis());

        assertThat(leader.process(request(entry()), machine).getException()).isNull();
    }

    @Test
    void leaderRejectsEntriesThatItCannotDecode() throws IOException {
        TransactionContext transaction = machine.startTransaction(request(new byte[] {1, 2, 3}));

        assertThat(transaction.getException()).isNotNull();
    }

    @Test
    void lowMemoryAllowsCommitsOfBegunTransactionsOnly() throws IOException {
        TransactionId begun = TransactionId.of(NOW.toEpochMilli(), new byte[TransactionId.RANDOM_BYTES]);
        TransactionId other = TransactionId.of(NOW.toEpochMilli() + 1, new byte[TransactionId.RANDOM_BYTES]);
        replica.apply(0, entry(new Command.Begin(begun, null, Duration.ofMinutes(1), null)));
        vitals.setHeap(new NodeVitals.Heap(1, 2, true));

        assertThat(refusalOf(new Command.DecideCommit(begun, List.of()))).isNull();
        assertThat(refusalOf(new Command.DecideCommit(other, List.of()))).isInstanceOf(NoSpaceException.class);

        vitals.setDisk(new NodeVitals.Disk(Path.of("data"), 1, 2, true));

        assertThat(refusalOf(new Command.DecideCommit(begun, List.of()))).isInstanceOf(NoSpaceException.class);
    }

    private @Nullable Exception refusalOf(Command command) throws IOException {
        return machine.startTransaction(request(EntryCodec.encode(entry(command))))
                .getException();
    }

    @Test
    void appendCountsAsInTheLogFromPreAppendOn() throws IOException {
        Replica.PendingAppend pending = replica.registerAppend();
        LogEntry entry = replica.entry(pending, List.of(new Command.AdvanceTime()));
        TransactionContext transaction = machine.startTransaction(request(EntryCodec.encode(entry)));
        assertThat(pending.reachedLog()).isFalse();

        machine.preAppendTransaction(transaction);

        assertThat(pending.reachedLog()).isTrue();
    }

    @Test
    void entryOfAnEarlierIncarnationDoesNotCountAsTheAppend() throws IOException {
        Replica.PendingAppend pending = replica.registerAppend();
        LogEntry earlier =
                new LogEntry("n1", 4, pending.sequence(), 1, LogTime.ZERO, List.of(new Command.AdvanceTime()));

        machine.preAppendTransaction(machine.startTransaction(request(EntryCodec.encode(earlier))));

        assertThat(pending.reachedLog()).isFalse();
    }

    @Test
    void aLeaderThatCannotTakeOverHaltsTheNode() throws Exception {
        CoordinatorStateMachine leader = leaderWhoseObserversFail();

        assertThatThrownBy(() -> leader.notifyLeaderReady()).hasMessage("closed already");

        assertThat(halts).containsExactly("leadership cannot be taken over");
    }

    @Test
    void lateLeadershipDoesNotHaltANodeThatIsShuttingDown() throws Exception {
        CoordinatorStateMachine leader = leaderWhoseObserversFail();
        leader.markStopping();

        assertThatThrownBy(() -> leader.notifyLeaderReady()).hasMessage("closed already");

        assertThat(halts).isEmpty();
    }

    private CoordinatorStateMachine machine(Replica driven) {
        EntryPreprocessor preprocessor =
                new EntryPreprocessor(InstantSource.fixed(NOW), vitals, driven, forwardingTracker);
        return new CoordinatorStateMachine(driven, preprocessor, membershipCheck, halt);
    }

    private CoordinatorStateMachine leaderWhoseObserversFail() throws Exception {
        LogObserver closed = stub(LogObserver.class, Map.of());
        CoordinatorStateMachine leader = machine(new Replica("n1", 5, List.of(closed)));
        DivisionInfo info = stub(DivisionInfo.class, Map.of("isLeader", true, "getCurrentTerm", 3L));
        RaftServer.Division division = stub(RaftServer.Division.class, Map.of("getInfo", info));
        RaftServer server = stub(RaftServer.class, Map.of("getDivision", division));
        try {
            leader.initialize(server, RaftGroupId.randomId(), stub(RaftStorage.class, Map.of()));
        } catch (IllegalStateException noStorage) {
            // The state machine has its server by now, and this test stores nothing.
        }
        return leader;
    }

    private static <T> T stub(Class<T> type, Map<String, Object> responses) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    Object response = responses.get(method.getName());
                    if (response == null) {
                        throw new IllegalStateException("closed already");
                    }
                    return response;
                }));
    }

    private static byte[] entry() {
        return EntryCodec.encode(entry(new Command.AdvanceTime()));
    }

    private static LogEntry entry(Command command) {
        return new LogEntry("n1", 5, 9, 1, new LogTime(NOW.toEpochMilli()), List.of(command));
    }

    private static RaftClientRequest request(byte[] content) {
        return RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(RaftPeerId.valueOf("n1"))
                .setGroupId(RaftGroupId.randomId())
                .setCallId(1)
                .setMessage(Message.valueOf(ByteString.copyFrom(content)))
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }
}
