package dev.concordat.verification.boot42;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.transaction.context.RemoteCaller;
import dev.concordat.verification.support.TextMethods;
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
import org.slf4j.MDC;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;

/** A gRPC service that stores each request as a row. The request also selects how it responds. */
class Stock implements BindableService {

    static final MethodDescriptor<String, String> ADD = TextMethods.of(MethodType.UNARY, "Stock/Add");
    static final MethodDescriptor<String, String> STREAM = TextMethods.of(MethodType.SERVER_STREAMING, "Stock/Stream");
    static final MethodDescriptor<String, String> UPLOAD = TextMethods.of(MethodType.CLIENT_STREAMING, "Stock/Upload");
    static final MethodDescriptor<String, String> CHAT = TextMethods.of(MethodType.BIDI_STREAMING, "Stock/Chat");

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
                .addMethod(UPLOAD, ServerCalls.asyncClientStreamingCall(this::upload))
                .addMethod(CHAT, ServerCalls.asyncBidiStreamingCall(this::chat))
                .build();
    }

    private StreamObserver<String> upload(StreamObserver<String> response) {
        return new Messages() {
            @Override
            public void onCompleted() {
                handle(take(), response);
            }
        };
    }

    /** Acknowledges each message, even if it could not be stored. */
    private StreamObserver<String> chat(StreamObserver<String> response) {
        return new Messages() {
            @Override
            public void onNext(String item) {
                try {
                    insert(item);
                    response.onNext("added");
                } catch (RuntimeException e) {
                    response.onNext("skipped");
                }
            }

            @Override
            public void onCompleted() {
                response.onCompleted();
            }
        };
    }

    private void handle(String request, StreamObserver<String> response) {
        // As in a @Transactional handler, the response precedes the local commit.
        Runnable add = () -> local.executeWithoutResult(status -> {
            respond(response, "added");
            insert(request);
        });
        switch (request) {
            case "count" ->
                respond(
                        response,
                        local.execute(status -> jdbc.sql("select count(*) from items")
                                .query(String.class)
                                .single()));
            case "sell" -> {
                jdbc.sql("update items set name = name || '+'").update();
                respond(response, "sold");
            }
            case "deadlock" ->
                jdbc.sql("do 'begin raise deadlock_detected; end'").update();
            case "version" ->
                response.onError(Status.ABORTED
                        .withCause(new OptimisticLockingFailureException("planned"))
                        .asException());
            case "async" -> executor.execute(add);
            case "remote" -> respond(response, String.valueOf(RemoteCaller.isPresent()));
            case "ping" -> respond(response, "pong");
            case "endless" -> response.onNext("first");
            case "rolled-back" ->
                local.executeWithoutResult(status -> {
                    add.run();
                    throw new IllegalStateException("planned");
                });
            case "unseen" -> new Thread(() -> respond(response, "unseen")).start();
            case "logged-id" -> respond(response, String.valueOf(MDC.get("globalTransactionId")));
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
