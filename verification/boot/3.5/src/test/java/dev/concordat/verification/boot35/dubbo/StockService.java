package dev.concordat.verification.boot35.dubbo;

import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.transaction.context.RemoteCaller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.dubbo.common.stream.StreamObserver;
import org.apache.dubbo.config.annotation.DubboService;
import org.apache.dubbo.rpc.AsyncContext;
import org.apache.dubbo.rpc.RpcContext;
import org.slf4j.MDC;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;

@DubboService(executes = StockService.EXECUTES)
public class StockService implements Stock {

    static final int EXECUTES = 100;

    /** The first call of {@code "slow"} takes the permit, and waits for {@link #resume}. */
    final Semaphore stall = new Semaphore(0);

    final Semaphore resume = new Semaphore(0);
    volatile Stock next;

    private final JdbcClient jdbc;
    private final TransactionTemplate local;
    private final AsyncTaskExecutor executor;

    StockService(JdbcClient jdbc, TransactionTemplate local, AsyncTaskExecutor executor) {
        this.jdbc = jdbc;
        this.local = local;
        this.executor = executor;
    }

    @Override
    public String add(String request) {
        if (request.startsWith("nested ")) {
            return next.add(request.substring("nested ".length()));
        }
        switch (request) {
            case "count" -> {
                return local.execute(status -> jdbc.sql("select count(*) from items")
                        .query(String.class)
                        .single());
            }
            case "remote" -> {
                return String.valueOf(RemoteCaller.isPresent());
            }
            case "logged-id" -> {
                return String.valueOf(MDC.get("globalTransactionId"));
            }
            case "context" -> {
                return GlobalTransactionContext.current().isPresent() + " "
                        + RpcContext.getServerAttachment().getObjectAttachments().keySet().stream()
                                .anyMatch(name -> name.startsWith("concordat-"));
            }
            case "outside" ->
                GlobalTransactionContext.outside((Runnable) () -> next.add("independent"))
                        .run();
            case "async-context" -> {
                AsyncContext response = RpcContext.startAsync();
                // The response precedes the local commit.
                executor.execute(() -> local.executeWithoutResult(status -> {
                    response.write("added");
                    insert(request);
                }));
            }
            case "sell" -> jdbc.sql("update items set name = name || '+'").update();
            case "deadlock" ->
                jdbc.sql("do 'begin raise deadlock_detected; end'").update();
            case "version" -> throw new OptimisticLockingFailureException("planned");
            case "refused" -> jdbc.sql("commit").update();
            case "thrown", "hidden" -> {
                insert(request);
                throw new IllegalStateException("planned");
            }
            case "wrapped" -> {
                insert(request);
                throw new DataIntegrityViolationException("planned");
            }
            case "slow" -> {
                insert(request);
                if (stall.tryAcquire()) {
                    resume.acquireUninterruptibly();
                }
            }
            default -> insert(request);
        }
        return "added";
    }

    @Override
    public CompletableFuture<String> addLater(String request) {
        if (request.equals("unseen")) {
            // Pending until Dubbo's filters have returned and attached their stages.
            CompletableFuture<String> response = new CompletableFuture<>();
            Thread handler = Thread.currentThread();
            new Thread(() -> {
                        await().until(() ->
                                handler.getState() != Thread.State.RUNNABLE && response.getNumberOfDependents() > 0);
                        response.complete("unseen");
                    })
                    .start();
            return response;
        }
        return CompletableFuture.supplyAsync(() -> add(request), executor);
    }

    @Override
    public String addUnique(String request) {
        return add(request);
    }

    @Override
    public void watch(String request, StreamObserver<String> response) {
        response.onNext(add(request));
        response.onCompleted();
    }

    private void insert(String item) {
        local.executeWithoutResult(
                status -> jdbc.sql("insert into items values (?)").param(item).update());
    }
}
