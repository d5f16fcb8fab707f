package dev.concordat.verification.benchmark.locks;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Empty;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet.Field;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;

/**
 * The lock API of etcd, with its default settings, over gRPC. All callers share one channel, as with etcd's own
 * clients, and each has one lease for all of its locks. Messages are built by field number, which needs no stubs.
 */
final class EtcdLocks implements LockServer {

    private static final int NODES = 3;
    private static final long LEASE_SECONDS = 60;
    private static final MethodDescriptor<Empty, Empty> STATUS = method("etcdserverpb.Maintenance/Status");
    private static final MethodDescriptor<Empty, Empty> GRANT = method("etcdserverpb.Lease/LeaseGrant");
    private static final MethodDescriptor<Empty, Empty> REVOKE = method("etcdserverpb.Lease/LeaseRevoke");
    private static final MethodDescriptor<Empty, Empty> LOCK = method("v3lockpb.Lock/Lock");
    private static final MethodDescriptor<Empty, Empty> UNLOCK = method("v3lockpb.Lock/Unlock");

    private final ProcessReaper reaper;
    private final List<ProcessHandle> nodes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Starts three nodes of the given executable. */
    EtcdLocks(String etcd) throws IOException {
        Path data = Files.createTempDirectory("concordat-benchmark-etcd-");
        reaper = ProcessReaper.start(data);
        List<String> peers = Stream.generate(() -> "http://127.0.0.1:" + Ports.free())
                .limit(NODES)
                .toList();
        String members = IntStream.range(0, NODES)
                .mapToObj(node -> "e" + node + "=" + peers.get(node))
                .collect(Collectors.joining(","));
        for (int node = 0; node < NODES; node++) {
            int port = Ports.free();
            Process process = new ProcessBuilder(
                            etcd,
                            "--name=e" + node,
                            "--data-dir=" + data.resolve("e" + node),
                            "--listen-peer-urls=" + peers.get(node),
                            "--initial-advertise-peer-urls=" + peers.get(node),
                            "--listen-client-urls=http://127.0.0.1:" + port,
                            "--advertise-client-urls=http://127.0.0.1:" + port,
                            "--initial-cluster=" + members)
                    .redirectErrorStream(true)
                    .redirectOutput(
                            Settings.TARGET.resolve("etcd-" + node + ".log").toFile())
                    .start();
            reaper.register(process);
            nodes.add(process.toHandle());
            channels.add(NettyChannelBuilder.forAddress("127.0.0.1", port)
                    .proxyDetector(target -> null)
                    .usePlaintext()
                    .directExecutor()
                    .build());
        }
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Client connect(int caller) {
        Channel leader = await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> channels.stream().filter(EtcdLocks::isLeader).findFirst(), Optional::isPresent)
                .orElseThrow();
        Field lease = call(
                        leader,
                        GRANT,
                        Field.newBuilder().addVarint(LEASE_SECONDS).build())
                .getField(2);
        return new Client() {
            @Override
            public void lockAndUnlock(String name) {
                Field lock = Field.newBuilder()
                        .addLengthDelimited(ByteString.copyFromUtf8(name))
                        .build();
                call(leader, UNLOCK, call(leader, LOCK, lock, lease).getField(2));
            }

            @Override
            public void close() {
                call(leader, REVOKE, lease);
            }
        };
    }

    /** Compares the member id in the status header with the leader's id. */
    private static boolean isLeader(Channel node) {
        UnknownFieldSet status = call(node, STATUS);
        try {
            UnknownFieldSet header = UnknownFieldSet.parseFrom(
                    status.getField(1).getLengthDelimitedList().getFirst());
            return header.getField(2).equals(status.getField(4));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a message with the given fields, numbered from 1. */
    private static UnknownFieldSet call(Channel channel, MethodDescriptor<Empty, Empty> method, Field... fields) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < fields.length; i++) {
            message.addField(i + 1, fields[i]);
        }
        Empty request = Empty.newBuilder().setUnknownFields(message.build()).build();
        return ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request)
                .getUnknownFields();
    }

    private static MethodDescriptor<Empty, Empty> method(String name) {
        MethodDescriptor.Marshaller<Empty> marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
    }

    @Override
    public Collection<ProcessHandle> processes() {
        return nodes;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        reaper.close();
    }
}
