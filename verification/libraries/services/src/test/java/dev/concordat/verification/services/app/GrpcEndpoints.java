package dev.concordat.verification.services.app;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.propagation.GrpcServerPropagation;
import dev.concordat.verification.services.client.GrpcCalls;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Callable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;

/** Serves the paths of {@link Endpoints} over gRPC. */
public final class GrpcEndpoints implements SmartLifecycle {

    private final Endpoints endpoints;
    private final Handler handler;
    private final Server server;
    private volatile boolean running;

    static class Handler {
        @GlobalTransactional
        public void handle(Callable<String> body, StreamObserver<String> response) throws Exception {
            response.onNext(body.call());
            response.onCompleted();
        }
    }

    GrpcEndpoints(Endpoints endpoints, Handler handler, ObjectProvider<GrpcServerPropagation> propagation) {
        this.endpoints = endpoints;
        this.handler = handler;
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder("Shop")
                        .addMethod(GrpcCalls.METHOD, ServerCalls.asyncUnaryCall(this::route))
                        .build());
        propagation.ifAvailable(builder::intercept);
        server = builder.build();
    }

    private void route(String path, StreamObserver<String> response) {
        String[] parts = path.split("/", -1);
        if (parts[1].equals("requests")) {
            begin(Integer.parseInt(parts[2]), response);
        } else if (parts[1].equals("handlers")) {
            handle(Integer.parseInt(parts[2]), response);
        } else {
            response.onNext(
                    parts[2].equals("ping")
                            ? endpoints.ping()
                            : endpoints.step(Integer.parseInt(parts[2]), Integer.parseInt(parts[3])));
            response.onCompleted();
        }
    }

    private void handle(int id, StreamObserver<String> response) {
        try {
            response.onNext(endpoints.surroundings().handler(id).call());
            response.onCompleted();
        } catch (Exception e) {
            response.onError(
                    Status.FAILED_PRECONDITION.withDescription(e.toString()).asException());
        }
    }

    private void begin(int id, StreamObserver<String> response) {
        Request request = endpoints.surroundings().request(id);
        Actions actions = endpoints.actions();
        try {
            handler.handle(() -> actions.render(endpoints.interpreter().run(id, actions.argument(request))), response);
        } catch (Exception e) {
            request.failure().complete(e);
            throw new IllegalStateException(e);
        }
    }

    public int port() {
        return server.getPort();
    }

    @Override
    public void start() {
        try {
            server.start();
            running = true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void stop() {
        running = false;
        server.shutdownNow();
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
