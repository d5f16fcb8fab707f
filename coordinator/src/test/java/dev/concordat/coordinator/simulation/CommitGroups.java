package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.rest.ServedAnswer;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.participant.internal.request.GroupPlan;
import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Groups one process's commits for one node. It runs the starter's {@link GroupPlan} by events, as the starter's class
 * of the same name does with futures.
 */
final class CommitGroups {

    /** The interval for checking whether any caller still waits for a response; longer than in the starter. */
    private static final long LOOK = 100;

    /** The length assumed for one commit in a request. Unit tests cover the limit on the body size. */
    private static final int LENGTH = 200;

    /** The starter sends more requests concurrently only if one hangs. */
    private static final int MOST_UNDER_WAY = 1;

    private final World world;
    private final Client client;
    private final GroupPlan<Waiting> plan;

    /** One transaction's part of a group. */
    record Commit(TransactionId id, List<BranchSpec> branches) {}

    /** The response for one transaction of a group. */
    record Part(TransactionId id, Node.Answer<Reply> answer) {}

    private record Waiting(Commit commit, Node node, long timeout, BooleanSupplier wanted, Exchange.Heard<Reply> heard)
            implements GroupPlan.Member {

        @Override
        public int length() {
            return LENGTH;
        }

        @Override
        public boolean isWanted() {
            return wanted.getAsBoolean();
        }
    }

    CommitGroups(World world, Client client) {
        this.world = world;
        this.client = client;
        this.plan = new GroupPlan<>(MOST_UNDER_WAY);
    }

    void ask(Commit commit, Node node, long timeout, BooleanSupplier isWanted, Exchange.Heard<Reply> heard) {
        plan.add(new Waiting(commit, node, timeout, isWanted, heard));
        sendWaiting();
    }

    private void sendWaiting() {
        for (List<Waiting> group = plan.next(world.agenda.nanos());
                !group.isEmpty();
                group = plan.next(world.agenda.nanos())) {
            new Request(group).send();
        }
    }

    /** A request in flight. */
    private final class Request {

        private final List<Waiting> group;
        private boolean over;

        Request(List<Waiting> group) {
            this.group = group;
        }

        void send() {
            Waiting first = group.getFirst();
            long longest = group.stream().mapToLong(Waiting::timeout).max().orElseThrow();
            if (group.size() == 1) {
                client.send(
                        first.node(),
                        longest,
                        (Exchange.Request<Reply>) (node, reply) -> node.commit(first.commit(), reply),
                        (reply, answer) -> {
                            if (!over) {
                                over(reply);
                                first.heard().ended(reply, answer);
                            }
                        });
            } else {
                world.saw(CoverageGoal.COMMITS_WENT_TOGETHER);
                List<Commit> commits = group.stream().map(Waiting::commit).toList();
                commits.forEach(commit ->
                        world.tell(commit.id(), () -> "goes to " + first.node().name() + " in " + commits));
                client.send(
                        first.node(),
                        longest,
                        (Exchange.Request<List<Part>>) (node, reply) -> node.commits(commits, reply),
                        this::ended);
            }
            world.agenda.after(longest + LOOK, this::look);
        }

        /** Abandons an unfinished response once no caller waits for it. */
        private void look() {
            if (!over && group.stream().noneMatch(Waiting::isWanted)) {
                over(new RequestResult.Lost("given up"));
            } else if (!over) {
                world.agenda.after(LOOK, this::look);
            }
        }

        private GroupPlan.Verdict over(RequestResult reply) {
            over = true;
            GroupPlan.Verdict verdict = plan.ended(group, reply, world.agenda.nanos());
            sendWaiting();
            return verdict;
        }

        private void ended(RequestResult reply, Node.@Nullable Answer<List<Part>> answer) {
            if (over) {
                return;
            }
            switch (over(reply)) {
                case SAME_FOR_EACH -> {
                    world.saw(
                            reply instanceof RequestResult.Lost
                                    ? CoverageGoal.GROUP_LOST
                                    : CoverageGoal.GROUP_NOT_DELIVERED);
                    group.forEach(each -> each.heard().ended(reply, null));
                }
                case ONE_FOR_EACH ->
                    answered(Objects.requireNonNull(
                            Objects.requireNonNull(answer).value()));
                case SENT_ALONE -> world.saw(CoverageGoal.GROUP_SENT_ONE_BY_ONE);
            }
        }

        private void answered(List<Part> parts) {
            boolean refused = false;
            for (int i = 0; i < group.size(); i++) {
                Waiting each = group.get(i);
                Part part = parts.get(i);
                ServedAnswer served = part.answer().served();
                RequestResult reply = GroupPlan.told(
                        each.commit().id().value(), part.id().value(), served.status(), served.type(), "");
                if (refused && world.is(Mutation.TAKES_ONE_REFUSAL_FOR_THE_WHOLE_GROUP)) {
                    reply = new RequestResult.NotDelivered("as another one");
                }
                refused |= reply instanceof RequestResult.NotDelivered;
                each.heard().ended(reply, part.answer());
            }
            if (refused) {
                world.saw(CoverageGoal.GROUP_REFUSED_IN_PART);
            }
        }
    }
}
