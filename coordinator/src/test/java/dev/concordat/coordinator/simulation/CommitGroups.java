package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.rest.ServedResponse;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.participant.internal.coordinator.request.CommitBatchPlan;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Groups one process's commits for one node. It runs the starter's {@link CommitBatchPlan} by events, as the starter's class
 * of the same name does with futures.
 */
final class CommitGroups {

    /** The interval for checking whether any caller still waits for a response; longer than in the starter. */
    private static final long CHECK_INTERVAL = 100;

    /** The length assumed for one commit in a request. Unit tests cover the limit on the body size. */
    private static final int LENGTH = 200;

    private final SimulationContext context;
    private final SimulatedClient client;
    private final CommitBatchPlan<QueuedCommit> plan;

    /** One transaction's part of a group. */
    record Commit(TransactionId id, List<BranchSpec> branches) {

        boolean needsVotes() {
            return branches.stream().anyMatch(branch -> branch.vote() == null);
        }
    }

    /** The response for one transaction of a group. */
    record Part(TransactionId id, SimulatedNode.Response<Reply> answer) {}

    private record QueuedCommit(
            Commit commit,
            SimulatedNode node,
            long timeout,
            BooleanSupplier wanted,
            RetryingRequest.ResultListener<Reply> heard)
            implements CommitBatchPlan.Item {

        @Override
        public int length() {
            return LENGTH;
        }

        @Override
        public boolean isAwaited() {
            return wanted.getAsBoolean();
        }
    }

    CommitGroups(SimulationContext context, SimulatedClient client, int maxInFlight) {
        this.context = context;
        this.client = client;
        this.plan = new CommitBatchPlan<>(maxInFlight);
    }

    void submit(
            Commit commit,
            SimulatedNode node,
            long timeout,
            BooleanSupplier isWanted,
            RetryingRequest.ResultListener<Reply> received) {
        plan.add(new QueuedCommit(commit, node, timeout, isWanted, received));
        if (commit.needsVotes()) {
            // As if a request were in flight for a moment, so that simultaneous commits share their prepare orders.
            context.eventQueue.after(1, this::sendWaiting);
        } else {
            sendWaiting();
        }
    }

    private void sendWaiting() {
        for (List<QueuedCommit> group = plan.next(context.eventQueue.nanos());
                !group.isEmpty();
                group = plan.next(context.eventQueue.nanos())) {
            new Request(group).send();
        }
    }

    /** Sends a commit whose votes its group did not obtain. The result of this request is that of the attempt. */
    private void sendAlone(QueuedCommit queued) {
        if (queued.isAwaited()) {
            client.send(
                    queued.node(),
                    queued.timeout(),
                    (RetryingRequest.Request<Reply>) (node, reply) -> node.commit(queued.commit(), reply),
                    (reply, response) -> {
                        if (response != null && response.served().phase().startsWith("commit")) {
                            context.cover(CoverageGoal.COMMITTED_ALONE_AFTER_VOTES_PENDING);
                        }
                        queued.heard().ended(reply, response);
                    });
        }
    }

    /** A request in flight. */
    private final class Request {

        private final List<QueuedCommit> group;
        private boolean done;

        Request(List<QueuedCommit> group) {
            this.group = group;
        }

        void send() {
            QueuedCommit first = group.getFirst();
            long longest = group.stream().mapToLong(QueuedCommit::timeout).max().orElseThrow();
            if (group.size() == 1) {
                client.send(
                        first.node(),
                        longest,
                        (RetryingRequest.Request<Reply>) (node, reply) -> node.commit(first.commit(), reply),
                        (reply, response) -> {
                            if (!done) {
                                finish(reply);
                                first.heard().ended(reply, response);
                            }
                        });
            } else {
                context.cover(CoverageGoal.COMMITS_GROUPED);
                List<Commit> commits = group.stream().map(QueuedCommit::commit).toList();
                commits.forEach(commit ->
                        context.log(commit.id(), () -> "goes to " + first.node().name() + " in " + commits));
                client.send(
                        first.node(),
                        longest,
                        (RetryingRequest.Request<List<Part>>) (node, reply) -> node.commits(commits, reply),
                        this::ended);
            }
            context.eventQueue.after(longest + CHECK_INTERVAL, this::check);
        }

        /** Abandons an unfinished response once no caller waits for it. */
        private void check() {
            if (!done && group.stream().noneMatch(QueuedCommit::isAwaited)) {
                finish(new RequestResult.Lost("given up"));
            } else if (!done) {
                context.eventQueue.after(CHECK_INTERVAL, this::check);
            }
        }

        private CommitBatchPlan.Disposition finish(RequestResult reply) {
            done = true;
            CommitBatchPlan.Disposition disposition = plan.onResult(group, reply, context.eventQueue.nanos());
            sendWaiting();
            return disposition;
        }

        private void ended(RequestResult reply, SimulatedNode.@Nullable Response<List<Part>> response) {
            if (done) {
                return;
            }
            switch (finish(reply)) {
                case SHARED_RESULT -> {
                    context.cover(
                            reply instanceof RequestResult.Lost
                                    ? CoverageGoal.GROUP_LOST
                                    : CoverageGoal.GROUP_NOT_DELIVERED);
                    group.forEach(each -> each.heard().ended(reply, null));
                }
                case RESULT_PER_COMMIT ->
                    onResponse(Objects.requireNonNull(
                            Objects.requireNonNull(response).value()));
                case RETRY_INDIVIDUALLY -> context.cover(CoverageGoal.GROUP_SENT_ONE_BY_ONE);
            }
        }

        private void onResponse(List<Part> parts) {
            boolean refused = false;
            for (int i = 0; i < group.size(); i++) {
                QueuedCommit each = group.get(i);
                Part part = parts.get(i);
                ServedResponse served = part.answer().served();
                RequestResult reply = CommitBatchPlan.resultFor(
                        each.commit().id().value(), part.id().value(), served.status(), served.type(), "");
                if (CommitBatchPlan.needsOwnRequest(reply)) {
                    sendAlone(each);
                    continue;
                }
                if (refused && context.is(Mutation.APPLIES_ONE_REFUSAL_TO_GROUP)) {
                    reply = new RequestResult.NotDelivered("as another one");
                }
                refused |= reply instanceof RequestResult.NotDelivered;
                each.heard().ended(reply, part.answer());
            }
            if (refused) {
                context.cover(CoverageGoal.GROUP_REFUSED_IN_PART);
            }
        }
    }
}
