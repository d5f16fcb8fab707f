package dev.concordat.verification.boot42;

import dev.concordat.participant.GlobalTransactionContext;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;

/** A gRPC service that stores each request as a row. The request also selects how it responds. */
class Stock implements BindableService {

    static final MethodDescriptor<String, String> ADD = TextMethods.of(MethodType.UNARY, "Stock/Add");
    static final MethodDescriptor<String, String> STREAM = TextMethods.of(MethodType.SERVER_STREAMING, "Stock/Stream");

    final AtomicInteger attempts = new AtomicInteger();
    final Semaphore stalled = new Semaphore(0);
    private final JdbcClient jdbc;
    private final TransactionTemplate local;
    private final AsyncTaskExecutor executor;
    private final Channel self;

    Stock(
            JdbcClient jdbc,
            TransactionTemplate local,
            @Qualifier("applicationTaskExecutor") AsyncTaskExecutor executor,
            Channel self) {
        this.jdbc = jdbc;
        this.local = local;
        this.executor = executor;
        this.self = self;
    }

    static String call(Channel channel, String request) {
        return ClientCalls.blockingUnaryCall(channel, ADD, CallOptions.DEFAULT, request);
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder("Stock")
                .addMethod(ADD, ServerCalls.asyncUnaryCall(this::handle))
                .addMethod(STREAM, ServerCalls.asyncServerStreamingCall(this::handle))
                .build();
    }

    private void handle(String request, StreamObserver<String> response) {
        // As in a @Transactional handler, the response precedes the local commit.
        Runnable add = () -> local.executeWithoutResult(status -> {
            respond(response, "added");
            insert(request);
        });
        switch (request) {
            case "count" ->
                respond(response, local.execute(status -> jdbc.sql("select count(*) from items")
                        .query(String.class)
                        .single()));
            case "async" -> executor.execute(add);
            case "unseen" -> new Thread(() -> respond(response, "unseen")).start();
            case "nested" -> respond(response, call(self, "hedged"));
            case "locked" -> {
                GlobalTransactionContext.lock("shelf");
                add.run();
            }
            case "thrown" -> {
                add.run();
                throw new IllegalStateException("planned");
            }
            case "error" -> {
                insert(request);
                response.onError(Status.NOT_FOUND.asException());
            }
            case "stalled" -> {
                insert(request);
                stalled.release();
            }
            case "retried", "hedged" -> {
                insert(request);
                if (attempts.incrementAndGet() > 1) {
                    respond(response, "added");
                } else if (request.equals("retried")) {
                    response.onError(Status.UNAVAILABLE.asException());
                }
            }
            default -> add.run();
        }
    }

    private void insert(String item) {
        local.executeWithoutResult(
                status -> jdbc.sql("insert into items values (?)").param(item).update());
    }

    static void respond(StreamObserver<String> response, String text) {
        response.onNext(text);
        response.onCompleted();
    }
}
