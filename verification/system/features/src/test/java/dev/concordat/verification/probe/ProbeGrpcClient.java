package dev.concordat.verification.probe;

import dev.concordat.participant.propagation.GrpcClientPropagation;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Calls a {@link ProbeGrpcServer}. Each attempt selects an instance, as a round-robin channel does. */
class ProbeGrpcClient implements AutoCloseable {

    private final GrpcClientPropagation propagation;
    private final Map<Integer, ManagedChannel> channels = new ConcurrentHashMap<>();

    ProbeGrpcClient(GrpcClientPropagation propagation) {
        this.propagation = propagation;
    }

    /** Every fault but an unreachable service loses the response. */
    void call(Step.NetworkFault fault, Supplier<URI> instances, String run, int unit) {
        Channel balanced = new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                int port = fault == Step.NetworkFault.UNREACHABLE
                        ? FaultInjectingProxy.CLOSED_PORT
                        : portOf(instances.get());
                return channel(port).newCall(method, options.withDeadlineAfter(ProbeApplication.READ_TIMEOUT));
            }

            @Override
            public String authority() {
                return "127.0.0.1";
            }
        };
        ClientCalls.blockingUnaryCall(
                ClientInterceptors.intercept(balanced, propagation),
                fault == Step.NetworkFault.DIRECT ? ProbeGrpcServer.RUN : ProbeGrpcServer.RUN_AND_LOSE,
                CallOptions.DEFAULT,
                unit + " " + run);
    }

    /** Loads gRPC's classes with one call, which would otherwise use up much of the first plan's timeout. */
    void warmUp(int port) {
        ClientCalls.blockingUnaryCall(
                channel(port), ProbeGrpcServer.PING, CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMinutes(1)), "");
    }

    private Channel channel(int port) {
        return channels.computeIfAbsent(
                port,
                key -> ManagedChannelBuilder.forAddress("127.0.0.1", key)
                        .usePlaintext()
                        .build());
    }

    private static int portOf(URI instance) {
        try {
            URLConnection connection =
                    URI.create(instance + "/grpc-port").toURL().openConnection(Proxy.NO_PROXY);
            connection.setReadTimeout((int) ProbeApplication.READ_TIMEOUT.toMillis());
            try (InputStream body = connection.getInputStream()) {
                return Integer.parseInt(new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
