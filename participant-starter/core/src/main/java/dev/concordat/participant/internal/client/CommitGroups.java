package dev.concordat.participant.internal.client;

import dev.concordat.participant.internal.request.GroupPlan;
import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.CommitsRequest;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Batches the commit requests to one node according to {@link GroupPlan}. Each commit shares the fate of its batch
 * (rejected, lost, delayed or duplicated), as if it had been sent alone at that moment. Thread-safe.
 */
final class CommitGroups {

    /**
     * The limit on concurrent requests. A batch gets its response when its slowest commit is complete, so the limit
     * covers all requests that can start within {@link AwaitHeader#LONGEST}, one per {@link GroupPlan#PATIENCE}. A
     * hanging participant then cannot block commits that do not involve it.
     */
    static final int MOST_UNDER_WAY = 10;

    private final LongSupplier nanos;
    private final Sender groups;
    private final Later later;
    private final AtomicBoolean looksAgain = new AtomicBoolean();

    /** Guarded by its own monitor. */
    private final GroupPlan<Waiting> plan = new GroupPlan<>(MOST_UNDER_WAY);

    /** Sends a batch to the node. */
    interface Sender {

        /** Posts a batch. The future never completes exceptionally; canceling it abandons the request. */
        CompletableFuture<RequestResult> post(String path, String body, Duration timeout);
    }

    /** The request that sends a commit without batching. */
    record Alone(int length, Duration timeout, Supplier<CompletableFuture<RequestResult>> request) {}

    private record Waiting(GroupedCommit commit, Alone alone, CompletableFuture<RequestResult> reply)
            implements GroupPlan.Member {

        @Override
        public int length() {
            return alone.length();
        }

        @Override
        public boolean isWanted() {
            return !reply.isDone();
        }
    }

    /** Runs a task after a delay in nanoseconds, on any thread. */
    interface Later {

        void run(Runnable task, long delay);
    }

    CommitGroups(LongSupplier nanos, Sender groups, Later later) {
        this.nanos = nanos;
        this.groups = groups;
        this.later = later;
    }

    /**
     * Queues a commit. The future never completes exceptionally; canceling it removes the commit if it has not been
     * sent yet.
     */
    CompletableFuture<RequestResult> ask(GroupedCommit commit, Alone alone) {
        Waiting asked = new Waiting(commit, alone, new CompletableFuture<>());
        synchronized (plan) {
            plan.add(asked);
        }
        sendWaiting();
        return asked.reply();
    }

    private void sendWaiting() {
        for (List<Waiting> group = next(); !group.isEmpty(); group = next()) {
            send(group);
        }
        lookAgain();
    }

    /** Schedules the next attempt to send. One timer serves all waiting commits. */
    private void lookAgain() {
        long delay;
        synchronized (plan) {
            delay = plan.lookAgainIn(nanos.getAsLong());
        }
        if (delay > 0 && looksAgain.compareAndSet(false, true)) {
            later.run(
                    () -> {
                        looksAgain.set(false);
                        sendWaiting();
                    },
                    delay);
        }
    }

    private List<Waiting> next() {
        synchronized (plan) {
            return plan.next(nanos.getAsLong());
        }
    }

    private void send(List<Waiting> group) {
        CompletableFuture<RequestResult> request = begun(group);
        AtomicInteger wanted = new AtomicInteger(group.size());
        for (Waiting each : group) {
            var unused = each.reply().whenComplete((reply, failure) -> {
                if (wanted.decrementAndGet() == 0) {
                    request.cancel(true);
                }
            });
        }
        var unused = request.whenComplete((reply, failure) ->
                ended(group, reply == null ? new RequestResult.Lost("given up: " + failure) : reply));
    }

    private CompletableFuture<RequestResult> begun(List<Waiting> group) {
        try {
            if (group.size() == 1) {
                return group.get(0).alone().request().get();
            }
            List<GroupedCommit> commits = group.stream().map(Waiting::commit).toList();
            Duration longest = group.stream()
                    .map(each -> each.alone().timeout())
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            return groups.post("/v1/commits", Json.wire().write(new CommitsRequest(commits)), longest);
        } catch (RuntimeException e) {
            // Do not throw: other commits may be in this batch or waiting for it, and this may be a background thread.
            return CompletableFuture.completedFuture(new RequestResult.NotDelivered("not sent: " + e));
        }
    }

    private void ended(List<Waiting> group, RequestResult reply) {
        GroupPlan.Verdict verdict;
        synchronized (plan) {
            verdict = plan.ended(group, reply, nanos.getAsLong());
        }
        sendWaiting();
        if (verdict == GroupPlan.Verdict.SAME_FOR_EACH) {
            group.forEach(each -> each.reply().complete(reply));
        } else if (verdict == GroupPlan.Verdict.ONE_FOR_EACH && reply instanceof RequestResult.Answered answered) {
            answerEach(group, answered.body());
        }
    }

    private void answerEach(List<Waiting> group, String body) {
        JsonValue answers;
        try {
            answers = Json.wire().tree(body).path("answers");
        } catch (JsonException malformed) {
            answers = JsonValue.MISSING;
        }
        for (int i = 0; i < group.size(); i++) {
            Waiting each = group.get(i);
            each.reply().complete(read(each.commit(), answers.path(i)));
        }
    }

    private static RequestResult read(GroupedCommit commit, JsonValue answer) {
        JsonValue body = answer.path("body");
        return GroupPlan.told(
                commit.transaction(),
                answer.path("transaction").asString(""),
                answer.path("status").asInt(0),
                body.path("type").asString(""),
                body.toString());
    }
}
