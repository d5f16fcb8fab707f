package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.ClusterMembership;
import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.MembershipChange;
import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.verification.support.TestCa;
import dev.concordat.verification.support.TlsIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests mutual TLS among three nodes, and the rejection of outsiders. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class MutualTlsTest {

    private static final TestCa AUTHORITY = TestCa.named("cluster");

    /** Has the real CA's name, so that clients present its certificates to a server that requests the real CA's. */
    private static final TestCa IMPOSTOR = TestCa.named("cluster");

    @TempDir
    Path directory = Path.of("");

    private final AtomicReference<TestCa> authority = new AtomicReference<>(AUTHORITY);
    private final Map<String, SSLContext> contexts = new ConcurrentHashMap<>();
    private @Nullable InProcessCluster running;

    @BeforeEach
    void start() {
        running = new InProcessCluster(directory, 3);
        nodes().nodes().forEach(this::certify);
        nodes().startAll();
        AppendLoad.appendRange(nodes().log(nodes().leader()), 0, 1);
    }

    private void certify(String node) {
        SSLContext context = authority.get().issue(node).sslContext(authority.get());
        contexts.put(node, context);
        nodes().tls.put(node, () -> Objects.requireNonNull(contexts.get(node)));
    }

    private InProcessCluster nodes() {
        return Objects.requireNonNull(running);
    }

    @AfterEach
    void stop() {
        nodes().close();
    }

    @SequentialInClass
    void nodesCommitOverTlsAndSurviveALeaderFailure() {
        AppendLoad.appendRange(nodes().log(nodes().follower()), 1, 2);

        nodes().crash(nodes().leader());

        AppendLoad.appendRange(nodes().log(nodes().leader()), 2, 3);
        assertThat(transactions(nodes().leader())).isEqualTo(3);
        assertThat(nodes().halts).isEmpty();
    }

    /** The kinds of outsider that connect to the Raft port. */
    private enum UntrustedClient {
        OF_ANOTHER_AUTHORITY,
        EXPIRED,
        WITHOUT_CERTIFICATE,
        WITHOUT_TLS;

        @Nullable
        SSLContext context() {
            return switch (this) {
                case OF_ANOTHER_AUTHORITY -> IMPOSTOR.issue("n1").sslContext(AUTHORITY);
                case EXPIRED -> AUTHORITY.issueExpired("n1").sslContext(AUTHORITY);
                case WITHOUT_CERTIFICATE -> TlsIdentity.anonymousSslContext(AUTHORITY);
                case WITHOUT_TLS -> null;
            };
        }
    }

    @SequentialInClass
    void outsidersCanNeitherQueryNorAppend() throws IOException {
        String leader = nodes().leader();
        SSLContext member = AUTHORITY.issue("n1").sslContext(AUTHORITY);
        assertThat(query(leader, member)).isPresent();
        assertThat(append(leader, member, 1).isSuccess()).isTrue();

        assertThat(UntrustedClient.values()).allSatisfy(untrustedClient -> {
            assertThatThrownBy(() -> query(leader, untrustedClient.context())).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> append(leader, untrustedClient.context(), 2))
                    .isInstanceOf(IOException.class);
        });
        assertThat(transactions(leader)).isEqualTo(2);
    }

    @SequentialInClass
    void nodeCanJoinOnlyWithACertificateOfTheClusterCa() {
        SSLContext foreign = IMPOSTOR.issue("n4").sslContext(AUTHORITY);
        nodes().tls.put("n4", () -> foreign);
        nodes().join("n4");
        ClusterMembership members = nodes().log(nodes().leader()).membership();

        assertThat(members.addOrUpdate(nodes().memberSpec("n4", true), () -> {}))
                .isInstanceOf(MembershipChange.Unfinished.class);
        assertThat(nodes().log("n4").applied().table().byId()).isEmpty();

        nodes().stop("n4");
        certify("n4");
        nodes().start("n4");
        assertThat(members.addOrUpdate(nodes().memberSpec("n4", true), () -> {}))
                .isEqualTo(new MembershipChange.Done(true));
    }

    /** Simulates a CA rotation: nodes that keep running accept the new CA and reject the old one. */
    @SequentialInClass
    void certificatesChangeWithoutARestart() {
        SSLContext old = AUTHORITY.issue("n1").sslContext(AUTHORITY, IMPOSTOR);
        String back = nodes().follower();
        authority.set(IMPOSTOR);
        nodes().nodes().forEach(this::certify);

        nodes().stop(back);
        String leader = nodes().leader();
        AppendLoad.appendRange(nodes().log(leader), 1, 5);
        nodes().start(back);

        Awaitility.await().atMost(InProcessCluster.TIMEOUT).until(() -> transactions(back) == 5);
        assertThatThrownBy(() -> query(leader, old)).isInstanceOf(IOException.class);
    }

    private int transactions(String node) {
        return nodes().log(node).applied().table().byId().size();
    }

    private Optional<MembershipView> query(String node, @Nullable SSLContext context) throws IOException {
        try (RaftAdminClient stranger = new RaftAdminClient(group(node), wire(node, context), Duration.ofSeconds(5))) {
            return stranger.queryMembership(peer(node));
        }
    }

    private RaftClientReply append(String node, @Nullable SSLContext context, int number) throws IOException {
        LogEntry entry = new LogEntry(
                "stranger",
                1,
                1,
                nodes().log(node).applied().nodes().level(),
                LogTime.ZERO,
                List.of(new Command.Begin(Samples.id(number), null, Duration.ofMinutes(1), null)));
        ClientId client = ClientId.randomId();
        try (RaftClientRpc rpc = wire(node, context).client(client)) {
            rpc.addRaftPeers(List.of(peer(node)));
            return rpc.sendRequest(RaftClientRequest.newBuilder()
                    .setClientId(client)
                    .setServerId(peer(node).getId())
                    .setGroupId(group(node))
                    .setCallId(EntrySender.newCallId())
                    .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(EntryCodec.encode(entry))))
                    .setType(RaftClientRequest.writeRequestType())
                    .setTimeoutMs(5_000)
                    .build());
        }
    }

    private RaftTransport wire(String node, @Nullable SSLContext context) {
        return RaftTransport.of(nodes().options(node).withTls(context == null ? null : () -> context));
    }

    private RaftPeer peer(String node) {
        return RaftSettings.peer(nodes().options(node).self());
    }

    private RaftGroupId group(String node) {
        return RaftSettings.group(nodes().options(node)).getGroupId();
    }
}
