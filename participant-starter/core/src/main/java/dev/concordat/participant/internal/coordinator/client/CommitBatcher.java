package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.CommitBatchPlan;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.CommitsRequest;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.internal.OriginHeader;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Batches the commit requests to one node according to {@link CommitBatchPlan}. Each commit shares the fate of its batch
 * (rejected, lost, delayed or duplicated), as if it had been sent alone at that moment. Thread-safe.
 */
final class CommitBatcher {

    private final LongSupplier nanos;
    private final Sender sender;
    private final Scheduler scheduler;
    private final AtomicBoolean sendScheduled = new AtomicBoolean();

    /** Guarded by its own monitor. */
    private final CommitBatchPlan<QueuedCommit> plan;

    /** Sends a batch to the node. */
    interface Sender {

        /** Posts a batch. The future never completes exceptionally; canceling it abandons the request. */
        CompletableFuture<RequestResult> post(String path, String body, Map<String, String> headers, Duration timeout);
    }

    /**
     * The request that sends a commit without batching.
     *
     * @param origin the value of its {@link OriginHeader}; empty if it has none
     */
    record SingleRequest(
            int length, String origin, Duration timeout, Supplier<CompletableFuture<RequestResult>> request) {}

    private record QueuedCommit(GroupedCommit commit, SingleRequest single, CompletableFuture<RequestResult> reply)
            implements CommitBatchPlan.Item {

        @Override
        public int length() {
            // Escaping at most doubles the receipts, which a single request has in a header.
            return single.length()
                    + (commit.receipts() == null ? 0 : 2 * commit.receipts().length());
        }

        @Override
        public String origin() {
            return single.origin();
        }

        @Override
        public boolean isAwaited() {
            return !reply.isDone();
        }
    }

    /** Runs a task after a delay in nanoseconds, on any thread. */
    interface Scheduler {

        void schedule(Runnable task, long delay);
    }

    CommitBatcher(int maxInFlight, LongSupplier nanos, Sender sender, Scheduler scheduler) {
        this.plan = new CommitBatchPlan<>(maxInFlight);
        this.nanos = nanos;
        this.sender = sender;
        this.scheduler = scheduler;
    }

    /**
     * Queues a commit. The future never completes exceptionally; canceling it removes the commit if it has not been
     * sent yet.
     */
    CompletableFuture<RequestResult> submit(GroupedCommit commit, SingleRequest single) {
        QueuedCommit queued = new QueuedCommit(commit, single, new CompletableFuture<>());
        synchronized (plan) {
            plan.add(queued);
        }
        sendQueued();
        return queued.reply();
    }

    private void sendQueued() {
        for (List<QueuedCommit> batch = next(); !batch.isEmpty(); batch = next()) {
            send(batch);
        }
        scheduleSend();
    }

    /** Schedules the next attempt to send. One timer serves all waiting commits. */
    private void scheduleSend() {
        long delay;
        synchronized (plan) {
            delay = plan.nextCheckDelay(nanos.getAsLong());
        }
        if (delay > 0 && sendScheduled.compareAndSet(false, true)) {
            scheduler.schedule(
                    () -> {
                        sendScheduled.set(false);
                        sendQueued();
                    },
                    delay);
        }
    }

    private List<QueuedCommit> next() {
        synchronized (plan) {
            return plan.next(nanos.getAsLong());
        }
    }

    private void send(List<QueuedCommit> batch) {
        CompletableFuture<RequestResult> request = startRequest(batch);
        AtomicInteger waiters = new AtomicInteger(batch.size());
        for (QueuedCommit queued : batch) {
            var unused = queued.reply().whenComplete((reply, failure) -> {
                if (waiters.decrementAndGet() == 0) {
                    request.cancel(true);
                }
            });
        }
        var unused = request.whenComplete((reply, failure) ->
                onResult(batch, reply == null ? new RequestResult.Lost("given up: " + failure) : reply));
    }

    private CompletableFuture<RequestResult> startRequest(List<QueuedCommit> batch) {
        try {
            if (batch.size() == 1) {
                return batch.get(0).single().request().get();
            }
            List<GroupedCommit> commits =
                    batch.stream().map(QueuedCommit::commit).toList();
            Duration maxTimeout = batch.stream()
                    .map(queued -> queued.single().timeout())
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            Map<String, String> headers = OriginHeader.ofBatch(
                    batch.stream().map(QueuedCommit::origin).toList());
            return sender.post("/v1/commits", Json.wire().write(CommitsRequest.of(commits)), headers, maxTimeout);
        } catch (RuntimeException e) {
            // Do not throw: other commits may be in this batch or waiting for it, and this may be a background thread.
            return CompletableFuture.completedFuture(new RequestResult.NotDelivered("not sent: " + e));
        }
    }

    private void onResult(List<QueuedCommit> batch, RequestResult reply) {
        CommitBatchPlan.Disposition disposition;
        synchronized (plan) {
            disposition = plan.onResult(batch, reply, nanos.getAsLong());
        }
        sendQueued();
        if (disposition == CommitBatchPlan.Disposition.SHARED_RESULT) {
            batch.forEach(queued -> queued.reply().complete(reply));
        } else if (disposition == CommitBatchPlan.Disposition.RESULT_PER_COMMIT
                && reply instanceof RequestResult.Responded response) {
            completeEach(batch, response.body());
        }
    }

    private void completeEach(List<QueuedCommit> batch, String body) {
        JsonValue responses = ResponseBodies.tree(body).path("answers");
        for (int i = 0; i < batch.size(); i++) {
            QueuedCommit queued = batch.get(i);
            RequestResult result = read(queued.commit(), responses.path(i));
            if (CommitBatchPlan.needsOwnRequest(result)) {
                sendAlone(queued);
            } else {
                queued.reply().complete(result);
            }
        }
    }

    /** The batch has decided nothing about this commit, so the result of its own request is that of the attempt. */
    private void sendAlone(QueuedCommit queued) {
        if (queued.isAwaited()) {
            CompletableFuture<RequestResult> request = startRequest(List.of(queued));
            var unused = queued.reply().whenComplete((reply, failure) -> request.cancel(true));
            var unusedResult = request.thenAccept(queued.reply()::complete);
        }
    }

    private static RequestResult read(GroupedCommit commit, JsonValue response) {
        JsonValue body = response.path("body");
        return CommitBatchPlan.resultFor(
                commit.transaction(),
                response.path("transaction").asString(""),
                response.path("status").asInt(0),
                body.path("type").asString(""),
                body.toString());
    }
}
