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
import dev.concordat.verification.support.Authority;
import dev.concordat.verification.support.Certified;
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
@Tag("long")
class MutualTlsTest {

    private static final Authority AUTHORITY = Authority.named("cluster");

    /** Has the real CA's name, so that clients present its certificates to a server that requests the real CA's. */
    private static final Authority IMPOSTOR = Authority.named("cluster");

    @TempDir
    Path directory = Path.of("");

    private final AtomicReference<Authority> authority = new AtomicReference<>(AUTHORITY);
    private final Map<String, SSLContext> contexts = new ConcurrentHashMap<>();
    private @Nullable Cluster running;

    @BeforeEach
    void start() {
        running = new Cluster(directory, 3);
        nodes().nodes().forEach(this::certify);
        nodes().startAll();
        Appends.some(nodes().log(nodes().leader()), 0, 1);
    }

    private void certify(String node) {
        SSLContext context = authority.get().certify(node).trusting(authority.get());
        contexts.put(node, context);
        nodes().tls.put(node, () -> Objects.requireNonNull(contexts.get(node)));
    }

    private Cluster nodes() {
        return Objects.requireNonNull(running);
    }

    @AfterEach
    void stop() {
        nodes().close();
    }

    @InTurn
    void nodesCommitOverTlsAndSurviveALeaderFailure() {
        Appends.some(nodes().log(nodes().follower()), 1, 2);

        nodes().crash(nodes().leader());

        Appends.some(nodes().log(nodes().leader()), 2, 3);
        assertThat(transactions(nodes().leader())).isEqualTo(3);
        assertThat(nodes().halts).isEmpty();
    }

    /** The kinds of outsider that connect to the Raft port. */
    private enum Stranger {
        OF_ANOTHER_AUTHORITY,
        EXPIRED,
        WITHOUT_CERTIFICATE,
        WITHOUT_TLS;

        @Nullable
        SSLContext context() {
            return switch (this) {
                case OF_ANOTHER_AUTHORITY -> IMPOSTOR.certify("n1").trusting(AUTHORITY);
                case EXPIRED -> AUTHORITY.expired("n1").trusting(AUTHORITY);
                case WITHOUT_CERTIFICATE -> Certified.nobodyTrusting(AUTHORITY);
                case WITHOUT_TLS -> null;
            };
        }
    }

    @InTurn
    void outsidersCanNeitherQueryNorAppend() throws IOException {
        String leader = nodes().leader();
        SSLContext member = AUTHORITY.certify("n1").trusting(AUTHORITY);
        assertThat(ask(leader, member)).isPresent();
        assertThat(append(leader, member, 1).isSuccess()).isTrue();

        assertThat(Stranger.values()).allSatisfy(stranger -> {
            assertThatThrownBy(() -> ask(leader, stranger.context())).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> append(leader, stranger.context(), 2)).isInstanceOf(IOException.class);
        });
        assertThat(transactions(leader)).isEqualTo(2);
    }

    @InTurn
    void nodeCanJoinOnlyWithACertificateOfTheClusterCa() {
        SSLContext foreign = IMPOSTOR.certify("n4").trusting(AUTHORITY);
        nodes().tls.put("n4", () -> foreign);
        nodes().join("n4");
        ClusterMembership members = nodes().log(nodes().leader()).membership();

        assertThat(members.seat(nodes().seat("n4", true), () -> {})).isInstanceOf(MembershipChange.Unfinished.class);
        assertThat(nodes().log("n4").applied().table().byId()).isEmpty();

        nodes().stop("n4");
        certify("n4");
        nodes().start("n4");
        assertThat(members.seat(nodes().seat("n4", true), () -> {})).isEqualTo(new MembershipChange.Done(true));
    }

    /** Simulates a CA rotation: nodes that keep running accept the new CA and reject the old one. */
    @InTurn
    void certificatesChangeWithoutARestart() {
        SSLContext old = AUTHORITY.certify("n1").trusting(AUTHORITY, IMPOSTOR);
        String back = nodes().follower();
        authority.set(IMPOSTOR);
        nodes().nodes().forEach(this::certify);

        nodes().stop(back);
        String leader = nodes().leader();
        Appends.some(nodes().log(leader), 1, 5);
        nodes().start(back);

        Awaitility.await().atMost(Cluster.BOUND).until(() -> transactions(back) == 5);
        assertThatThrownBy(() -> ask(leader, old)).isInstanceOf(IOException.class);
    }

    private int transactions(String node) {
        return nodes().log(node).applied().table().byId().size();
    }

    private Optional<MembershipView> ask(String node, @Nullable SSLContext context) throws IOException {
        try (Administration stranger = new Administration(group(node), wire(node, context), Duration.ofSeconds(5))) {
            return stranger.ask(peer(node));
        }
    }

    private RaftClientReply append(String node, @Nullable SSLContext context, int number) throws IOException {
        LogEntry entry = new LogEntry(
                "stranger",
                1,
                1,
                nodes().log(node).applied().nodes().level(),
                LogTime.ZERO,
                List.of(new Command.Begin(Samples.id(number), null, Duration.ofMinutes(1))));
        ClientId client = ClientId.randomId();
        try (RaftClientRpc rpc = wire(node, context).client(client)) {
            rpc.addRaftPeers(List.of(peer(node)));
            return rpc.sendRequest(RaftClientRequest.newBuilder()
                    .setClientId(client)
                    .setServerId(peer(node).getId())
                    .setGroupId(group(node))
                    .setCallId(EntrySender.newCall())
                    .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(EntryCodec.encode(entry))))
                    .setType(RaftClientRequest.writeRequestType())
                    .setTimeoutMs(5_000)
                    .build());
        }
    }

    private Wire wire(String node, @Nullable SSLContext context) {
        return Wire.of(nodes().options(node).withTls(context == null ? null : () -> context));
    }

    private RaftPeer peer(String node) {
        return RaftSettings.peer(nodes().options(node).self());
    }

    private RaftGroupId group(String node) {
        return RaftSettings.group(nodes().options(node)).getGroupId();
    }
}
