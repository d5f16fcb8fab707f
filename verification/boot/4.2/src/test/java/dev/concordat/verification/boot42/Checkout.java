package dev.concordat.verification.boot42;

import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.verification.support.TextMethods;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;

/** A gRPC service whose handlers begin a global transaction and respond inside it, as {@code @GlobalTransactional} ones do. */
class Checkout implements BindableService {

    static final MethodDescriptor<String, String> BUY = TextMethods.of(MethodType.UNARY, "Checkout/Buy");
    static final MethodDescriptor<String, String> TRACK = TextMethods.of(MethodType.SERVER_STREAMING, "Checkout/Track");

    /** Released when a transaction has written, and again when it has ended. */
    final Semaphore progress = new Semaphore(0);

    private final GlobalTransactionTemplate global;
    private final TransactionTemplate local;
    private final JdbcClient jdbc;

    Checkout(GlobalTransactionTemplate global, TransactionTemplate local, JdbcClient jdbc) {
        this.global = global;
        this.local = local;
        this.jdbc = jdbc;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder("Checkout")
                .addMethod(BUY, ServerCalls.asyncUnaryCall(this::handle))
                .addMethod(TRACK, ServerCalls.asyncServerStreamingCall(this::handle))
                .build();
    }

    private void handle(String request, StreamObserver<String> response) {
        switch (request) {
            case "async" -> {
                var unused = CompletableFuture.runAsync(() -> buy(request, response), task -> new Thread(task).start());
            }
            case "caught" -> {
                var unused = catchThrowable(() -> buy(request, response));
            }
            default -> buy(request, response);
        }
    }

    private void buy(String request, StreamObserver<String> response) {
        try {
            global.execute(transaction -> {
                local.executeWithoutResult(status ->
                        jdbc.sql("insert into items values (?)").param(request).update());
                progress.release();
                if (request.equals("canceled")) {
                    await().pollInSameThread().pollDelay(Duration.ZERO).until(Context.current()::isCancelled);
                }
                if (request.equals("error")) {
                    response.onError(Status.NOT_FOUND.asException());
                } else {
                    Stock.respond(response, "bought");
                }
                return true;
            });
        } finally {
            progress.release();
        }
    }
}
