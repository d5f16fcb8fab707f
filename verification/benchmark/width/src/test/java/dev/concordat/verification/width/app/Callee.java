package dev.concordat.verification.width.app;

import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.TcpRelay;
import dev.concordat.verification.support.TextMethods;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Serves the same requests over HTTP, gRPC and Dubbo. A request is a command and a row's id, such as {@code write 7}. */
@RestController
public class Callee implements Dubbo.Work {

    static final MethodDescriptor<String, String> METHOD =
            TextMethods.of(MethodDescriptor.MethodType.UNARY, "Callee/Handle");

    private final Store store;
    private final Events events;
    private final Server grpc;
    private final int dubboPort = Ports.free();

    Callee(Store store, Events events, Dubbo dubbo, ObjectProvider<ServerInterceptor> interceptors) throws IOException {
        this.store = store;
        this.events = events;
        NettyServerBuilder builder = NettyServerBuilder.forAddress(TcpRelay.ANY_PORT)
                .addService(ServerServiceDefinition.builder("Callee")
                        .addMethod(METHOD, ServerCalls.asyncUnaryCall((request, response) -> {
                            response.onNext(handle(request));
                            response.onCompleted();
                        }))
                        .build());
        interceptors.forEach(builder::intercept);
        this.grpc = builder.build().start();
        dubbo.export(this, dubboPort);
    }

    /** Returns the request. */
    @Override
    @PostMapping("/work")
    public String handle(@RequestBody String request) {
        String[] words = request.split(" ", 3);
        int id = Integer.parseInt(words[1]);
        switch (words[0]) {
            case "echo" -> {}
            case "read" -> store.read(id);
            case "write" -> store.inTransaction(() -> store.write(id));
            case "entity" -> store.inTransaction(() -> store.writeEntity(id));
            case "event" ->
                store.inTransaction(() -> {
                    store.write(id);
                    events.publish(100_000);
                });
            default -> throw new IllegalArgumentException("Unknown command " + words[0]);
        }
        return request;
    }

    int grpcPort() {
        return grpc.getPort();
    }

    int dubboPort() {
        return dubboPort;
    }
}
