package dev.concordat.participant.internal.client;

import dev.concordat.participant.internal.request.GroupPlan;
import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.CommitsRequest;
import dev.concordat.protocol.GroupedCommit;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The commits that one node is asked for, together as {@link GroupPlan} says. What becomes of a group becomes of each commit
 * in it, as if each had been sent by itself at that moment: refused, lost, late or doubled. Thread-safe.
 */
final class CommitGroups {

    /**
     * Requests on their way at once. Each is answered when its slowest commit is carried out, so as many as begin, one after the
     * patience of another, within {@link AwaitHeader#LONGEST}: then a participant that hangs keeps no commit without it from being sent.
     */
    static final int MOST_UNDER_WAY = 10;

    private final LongSupplier nanos;
    private final Sender groups;
    private final Later later;
    private final AtomicBoolean looksAgain = new AtomicBoolean();

    /** Read and changed with its own lock held. */
    private final GroupPlan<Waiting> plan = new GroupPlan<>(MOST_UNDER_WAY);

    /** How a group gets to the node. */
    interface Sender {

        /** The future ends with a reply and nothing else; whoever cancels it gives up the request. */
        CompletableFuture<RequestResult> post(String path, String body, Duration timeout);
    }

    /** How a commit gets there by itself. */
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

    /** Runs a task after some nanoseconds, on a thread of its own choice. */
    interface Later {

        void run(Runnable task, long delay);
    }

    CommitGroups(LongSupplier nanos, Sender groups, Later later) {
        this.nanos = nanos;
        this.groups = groups;
        this.later = later;
    }

    /** The future ends with a reply and nothing else; whoever cancels it takes the commit out if it is not on its way yet. */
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

    /** One look is enough for all who wait. */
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
            return groups.post("/v1/commits", WireJson.MAPPER.writeValueAsString(new CommitsRequest(commits)), longest);
        } catch (RuntimeException e) {
            // Others may be in the group, or wait for its end, and this thread may be nobody's.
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
        JsonNode answers;
        try {
            answers = WireJson.MAPPER.readTree(body).path("answers");
        } catch (JacksonException malformed) {
            answers = WireJson.MAPPER.createArrayNode();
        }
        for (int i = 0; i < group.size(); i++) {
            Waiting each = group.get(i);
            each.reply().complete(read(each.commit(), answers.path(i)));
        }
    }

    private static RequestResult read(GroupedCommit commit, JsonNode answer) {
        JsonNode body = answer.path("body");
        return GroupPlan.told(
                commit.transaction(),
                answer.path("transaction").asString(""),
                answer.path("status").asInt(0),
                body.path("type").asString(""),
                body.toString());
    }
}
