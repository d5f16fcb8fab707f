package dev.concordat.verification.deployments;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.propagation.GrpcClientPropagation;
import dev.concordat.participant.propagation.GrpcServerPropagation;
import dev.concordat.verification.counter.Counter;
import dev.concordat.verification.site.SecurityConfiguration;
import dev.concordat.verification.support.TextMethods;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A counter service that also begins conversations and relays their calls, over HTTP and gRPC. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({
    Counter.class,
    CounterApplication.Readiness.class,
    RelayApplication.Conversations.class,
    RelayApplication.Relay.class
})
class RelayApplication {

    /** Property: the port of the gRPC server; 0 for any. */
    static final String GRPC_PORT = "relay.grpc-port";

    /** Property: whether this instance fails every call after its work, so that a proxy repeats it. */
    static final String FAILS = "relay.fails";

    private static final MethodDescriptor<String, String> RELAY =
            TextMethods.of(MethodDescriptor.MethodType.UNARY, "Relay/Relay");

    public static void main(String[] arguments) {
        SpringApplication.run(RelayApplication.class, arguments);
    }

    private static RestClient client(RestClient.Builder builder) {
        return builder.defaultHeaders(headers -> headers.setAll(SecurityConfiguration.CREDENTIALS))
                .build();
    }

    @RestController
    static class Conversations {

        private final RestClient http;
        private final GrpcClientPropagation propagation;

        Conversations(RestClient.Builder builder, GrpcClientPropagation propagation) {
            this.http = client(builder);
            this.propagation = propagation;
        }

        /** Calls the first service, and then the second, a relay. The failing or the other instance calls the first again. */
        @PostMapping("/relayed")
        @GlobalTransactional(prepare = Prepare.ON_REQUEST)
        public void relayed(
                @RequestBody List<URI> services,
                @RequestParam("grpc") boolean grpc,
                @RequestParam("failing") boolean failing) {
            http.post().uri(services.getFirst() + "/increment").retrieve().toBodilessEntity();
            URI relay = services.getLast();
            String request = failing + " " + services.getFirst();
            if (!grpc) {
                http.put().uri(relay + "/relay").body(request).retrieve().toBodilessEntity();
                return;
            }
            ManagedChannel channel = ManagedChannelBuilder.forAddress(relay.getHost(), relay.getPort())
                    .usePlaintext()
                    .intercept(propagation)
                    .build();
            try {
                ClientCalls.blockingUnaryCall(channel, RELAY, CallOptions.DEFAULT, request);
            } finally {
                channel.shutdownNow();
            }
        }

        /** Returns 409 only for a mismatch of receipts. */
        @ExceptionHandler
        public ResponseEntity<Void> aborted(GlobalTransactionAbortedException e) {
            boolean mismatch = e.reason().equals("lost-call")
                    && String.valueOf(e.getMessage()).contains("receipts");
            return new ResponseEntity<>(mismatch ? HttpStatus.CONFLICT : HttpStatus.UNPROCESSABLE_CONTENT);
        }
    }

    @RestController
    static class Relay {

        private final RestClient http;
        private final boolean fails;
        private final Server server;

        Relay(RestClient.Builder builder, GrpcServerPropagation propagation, Environment environment)
                throws IOException {
            this.http = client(builder);
            this.fails = environment.getProperty(FAILS, Boolean.class, false);
            int port = environment.getProperty(GRPC_PORT, Integer.class, 0);
            this.server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                    .addService(ServerServiceDefinition.builder("Relay")
                            .addMethod(RELAY, ServerCalls.asyncUnaryCall(this::relayGrpc))
                            .build())
                    .intercept(propagation)
                    .build()
                    .start();
        }

        @PutMapping("/relay")
        ResponseEntity<Void> relay(@RequestBody String request) {
            work(request);
            return new ResponseEntity<>(fails ? HttpStatus.SERVICE_UNAVAILABLE : HttpStatus.OK);
        }

        /** A proxy does not read the status of a gRPC response, so the failure is a broken connection. */
        private void relayGrpc(String request, StreamObserver<String> response) {
            work(request);
            if (fails) {
                server.shutdownNow();
            } else {
                response.onNext("done");
                response.onCompleted();
            }
        }

        private void work(String request) {
            String[] parts = request.split(" ", 2);
            if (Boolean.parseBoolean(parts[0]) == fails) {
                http.post().uri(parts[1] + "/increment").retrieve().toBodilessEntity();
            }
        }
    }
}
