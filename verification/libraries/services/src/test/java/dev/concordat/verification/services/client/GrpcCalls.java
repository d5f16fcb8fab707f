package dev.concordat.verification.services.client;

import dev.concordat.verification.support.TextMethods;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Sends the path of a URL as the message. */
public final class GrpcCalls implements Calls, AutoCloseable {

    public static final MethodDescriptor<String, String> METHOD =
            TextMethods.of(MethodDescriptor.MethodType.UNARY, "Shop/Post");

    private final List<ClientInterceptor> interceptors;
    private final Map<Integer, ManagedChannel> channels = new ConcurrentHashMap<>();

    public GrpcCalls(List<ClientInterceptor> interceptors) {
        this.interceptors = interceptors;
    }

    @Override
    public String call(URI url) {
        return ClientCalls.blockingUnaryCall(channel(url), METHOD, CallOptions.DEFAULT, url.getPath());
    }

    @Override
    public String chain(URI first, URI second) {
        return start(first).thenCompose(response -> start(second)).join();
    }

    private CompletableFuture<String> start(URI url) {
        CompletableFuture<String> result = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(
                channel(url).newCall(METHOD, CallOptions.DEFAULT), url.getPath(), new StreamObserver<>() {
                    private String response;

                    @Override
                    public void onNext(String value) {
                        response = value;
                    }

                    @Override
                    public void onError(Throwable failure) {
                        result.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        result.complete(response);
                    }
                });
        return result;
    }

    private ManagedChannel channel(URI url) {
        return channels.computeIfAbsent(
                url.getPort(),
                port -> ManagedChannelBuilder.forAddress(url.getHost(), port)
                        .usePlaintext()
                        .intercept(interceptors)
                        .build());
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
