package dev.concordat.verification.probe;

import dev.concordat.participant.propagation.GrpcServerPropagation;
import dev.concordat.verification.support.TextMethods;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves the calls of {@link ProbeController} over gRPC too. A request is the unit and the run. */
@RestController
class ProbeGrpcServer implements SmartLifecycle {

    static final MethodDescriptor<String, String> RUN = TextMethods.of(MethodType.UNARY, "Probe/Run");

    /** Like {@link #RUN}, behind a simulated proxy that replaces the status and the trailers with its own error. */
    static final MethodDescriptor<String, String> RUN_AND_LOSE = TextMethods.of(MethodType.UNARY, "Probe/RunAndLose");

    static final MethodDescriptor<String, String> PING = TextMethods.of(MethodType.UNARY, "Probe/Ping");

    private final ProbeGrpcClient client;
    private final ProbeController controller;
    private final AsyncTaskExecutor executor;
    private final Server server;
    private volatile boolean running;

    ProbeGrpcServer(
            ProbeController controller,
            AsyncTaskExecutor executor,
            GrpcServerPropagation propagation,
            ProbeGrpcClient client) {
        this.client = client;
        this.controller = controller;
        this.executor = executor;
        this.server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder("Probe")
                        .addMethod(PING, ServerCalls.asyncUnaryCall((request, response) -> {
                            response.onNext(request);
                            response.onCompleted();
                        }))
                        .addMethod(RUN, ServerCalls.asyncUnaryCall(this::handle))
                        .addMethod(RUN_AND_LOSE, ServerCalls.asyncUnaryCall(this::handle))
                        .build())
                .intercept(propagation)
                .intercept(ProbeGrpcServer::loseResponse)
                .build();
    }

    @GetMapping("/grpc-port")
    String port() {
        return Integer.toString(server.getPort());
    }

    private void handle(String request, StreamObserver<String> response) {
        String[] parts = request.split(" ", 2);
        int unit = Integer.parseInt(parts[0]);
        RunRecorder recorder = Runs.of(parts[1]);
        Step.Call call = recorder.callOf(unit);
        Runnable work = () -> {
            try {
                controller.work(recorder, call, unit, false, URI.create("/seen"));
                response.onNext("done");
                response.onCompleted();
            } catch (RuntimeException e) {
                response.onError(e);
            }
        };
        if (call.handler() == Step.Handler.PLAIN) {
            work.run();
        } else {
            executor.execute(work);
        }
    }

    private static <Q, R> ServerCall.Listener<Q> loseResponse(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!call.getMethodDescriptor().getFullMethodName().equals(RUN_AND_LOSE.getFullMethodName())) {
            return next.startCall(call, headers);
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        super.close(Status.UNAVAILABLE, new Metadata());
                    }
                },
                headers);
    }

    @Override
    public void start() {
        try {
            server.start();
            running = true;
            client.warmUp(server.getPort());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void stop() {
        running = false;
        try {
            server.shutdown().awaitTermination(ProbeApplication.READ_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Starts before the web server, which reports readiness and the port. */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 2049;
    }
}
