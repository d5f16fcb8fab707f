package dev.concordat.participant.internal.saga;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.SagaNotSuspendedException.State;
import dev.concordat.participant.internal.branch.OwningCluster;
import dev.concordat.participant.internal.client.SagaClient;
import dev.concordat.participant.internal.cluster.Cluster;
import dev.concordat.participant.internal.cluster.Clusters;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.SagaContext.EarlierBranches;
import dev.concordat.participant.internal.lock.LockGuards;
import dev.concordat.participant.internal.request.CommitReply;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets one request at a time run in a saga (ADR 82). Otherwise a commit could cancel the steps of a request that has not stored its
 * votes yet. The n-th suspension ends with the read-only branch {@code suspended.n}, and the one request that enlists {@code resumed.n}
 * continues. Thread-safe.
 */
record Suspensions(Clusters clusters, ParticipantName participant) {

    private static final String SUSPENDED = "suspended.";
    private static final String RESUMED = "resumed.";

    /** A callback may arrive before the request that caused it has suspended the saga. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    private static final long PAUSE_MILLIS = 50;
    private static final Duration ABORT_BUDGET = Duration.ofSeconds(10);

    /** The instance name of a claim: its expiry in epoch milliseconds, and a random part. */
    private static final Pattern CLAIM_NAME = Pattern.compile("(\\d{1,18}):.+");

    /** The right to continue a saga, with branch ids below {@code prefix}. */
    record Claim(OwningCluster cluster, Instant deadline, BranchId prefix, EarlierBranches earlier) {}

    private record Found(Cluster cluster, JsonValue view) {}

    Optional<CommitReply> suspend(BranchScope scope, List<BranchRequest> branches) {
        SagaClient coordinators = clusters.get(scope.cluster()).client().sagas();
        Optional<SagaClient.Reply> rejected = branches.stream()
                .map(branch -> coordinators.enlist(scope.transaction(), branch))
                .filter(reply -> !reply.isOk())
                .findFirst();
        SagaClient.Reply view =
                rejected.filter(SagaClient.Reply::isLost).orElseGet(() -> coordinators.find(scope.transaction()));
        if (view.isOk() && view.body().hasNonNull("reason")) {
            return Optional.of(
                    new CommitReply.Aborted(view.body().path("reason").asString("")));
        }
        if (rejected.isPresent() || !view.isOk()) {
            SagaClient.Reply failure = rejected.orElse(view);
            return notSuspended(failure.abortReason(), failure.detail());
        }
        if (view.body().path("branches").valueStream().count() + 2 > Limits.MAX_BRANCHES) {
            return notSuspended(
                    AbortHeader.TOO_LARGE,
                    "suspending and resuming need two of its " + Limits.MAX_BRANCHES + " branches");
        }
        SagaClient.Reply marked =
                coordinators.enlist(scope.transaction(), marker(SUSPENDED + (count(view.body(), RESUMED) + 1), null));
        // Despite a rejection, an earlier attempt may have succeeded, after which another request could commit.
        return marked.isOk()
                ? Optional.empty()
                : Optional.of(new CommitReply.Unknown("the saga's suspension was not confirmed: " + marked.detail()));
    }

    private static Optional<CommitReply> notSuspended(String reason, String cause) {
        return Optional.of(new CommitReply.NothingDecided(reason, "the saga could not be suspended: " + cause));
    }

    Claim claim(TransactionId id, Duration timeout) {
        long start = System.nanoTime();
        Found found;
        do {
            found = findActive(id);
            long number = count(found.view(), SUSPENDED);
            if (number > count(found.view(), RESUMED) && tryClaim(id, found.cluster(), number, timeout)) {
                return new Claim(
                        clusters.hasMultiple() ? found.cluster().asOwner(true) : clusters.defaultOwner(),
                        Instant.parse(found.view().path("deadline").asString("")),
                        new BranchId("r" + number),
                        earlierBranches(found.view()));
            }
        } while (System.nanoTime() - start < MAX_WAIT.toNanos() && pause());
        abortIfTimedOut(id, found);
        throw notResumed(id, State.RUNNING, "another request is running in it. Retry later");
    }

    /**
     * Treats a request that has exceeded its timeout as failed. Another must not replace it: that one would see its steps, which a
     * commit then cancels.
     */
    private static void abortIfTimedOut(TransactionId id, Found found) {
        String current = RESUMED + count(found.view(), SUSPENDED);
        boolean timedOut = found.view()
                .path("branches")
                .valueStream()
                .filter(branch -> branch.path("branch").asString("").equals(current))
                .map(branch -> CLAIM_NAME.matcher(branch.path("instance").asString("")))
                .filter(Matcher::matches)
                .anyMatch(name -> Long.parseLong(name.group(1)) < System.currentTimeMillis());
        String cause = "the request that resumed the saga has died or exceeded its timeout";
        if (timedOut
                && found.cluster().client().abort(id, cause, List.of(), ABORT_BUDGET)
                        instanceof CommitReply.Aborted aborted) {
            throw new GlobalTransactionAbortedException(id, aborted.reason(), cause, null);
        }
    }

    /** A failed call leaves a step without a vote, or a guard whose branch is not enlisted. */
    private static EarlierBranches earlierBranches(JsonValue view) {
        List<String> listed = new ArrayList<>();
        Set<String> others = new HashSet<>();
        for (JsonValue branch : view.path("branches")) {
            String id = branch.path("branch").asString("");
            if (LockGuards.isGuard(id) || (branch.hasNonNull("kind") && !branch.hasNonNull("vote"))) {
                others.add(id);
            } else if (!Vote.READ_ONLY.wireName().equals(branch.path("vote").asString(""))) {
                listed.add(id);
            }
        }
        listed.forEach(id -> others.remove(LockGuards.idOf(new BranchId(id))));
        return new EarlierBranches(listed, !others.isEmpty());
    }

    /** The random instance name distinguishes a repetition of this request from another request's claim. */
    private boolean tryClaim(TransactionId id, Cluster cluster, long number, Duration timeout) {
        String name = Instant.now().plus(timeout).toEpochMilli() + ":" + UUID.randomUUID();
        SagaClient.Reply reply = cluster.client().sagas().enlist(id, marker(RESUMED + number, name));
        if (!reply.isOk() && !reply.isConflict()) {
            throw notResumed(id, State.UNAVAILABLE, reply.detail());
        }
        return reply.isOk();
    }

    private Found findActive(TransactionId id) {
        String failure = null;
        for (Cluster cluster : searchOrder(id)) {
            SagaClient.Reply reply = cluster.client().sagas().find(id);
            if (reply.isOk() && reply.body().path("saga").asBoolean(false)) {
                requireActive(id, reply.body());
                return new Found(cluster, reply.body());
            }
            failure = reply.isOk() || reply.isNotFound() ? failure : reply.detail();
        }
        throw failure == null
                ? notResumed(
                        id,
                        State.NOT_FOUND,
                        "the coordinators have no saga with this id. It may have finished and been forgotten")
                : notResumed(id, State.UNAVAILABLE, failure);
    }

    /** Begins with the likely owner, because each unreachable cluster delays the search. */
    private List<Cluster> searchOrder(TransactionId id) {
        Cluster likely = clusters.get(clusters.choose(id));
        return clusters.all().stream()
                .sorted(Comparator.comparing(cluster -> !cluster.equals(likely)))
                .toList();
    }

    private static void requireActive(TransactionId id, JsonValue view) {
        if (view.hasNonNull("reason")) {
            throw new GlobalTransactionAbortedException(
                    id, view.path("reason").asString(""), "the saga cannot be resumed", null);
        }
        if (view.hasNonNull("decision")) {
            throw notResumed(id, State.COMMITTED, "it has already committed");
        }
    }

    private BranchRequest marker(String id, @Nullable String instance) {
        return new BranchRequest(id, participant.value(), Vote.READ_ONLY.wireName(), null, instance);
    }

    private static long count(JsonValue view, String prefix) {
        return view.path("branches")
                .valueStream()
                .filter(branch -> branch.path("branch").asString("").startsWith(prefix))
                .count();
    }

    private static SagaNotSuspendedException notResumed(TransactionId id, State state, String cause) {
        return new SagaNotSuspendedException(id, state, "the saga was not resumed: " + cause);
    }

    private static boolean pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
