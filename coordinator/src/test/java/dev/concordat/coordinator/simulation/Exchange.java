package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.rest.ServedAnswer;
import dev.concordat.participant.internal.request.CommitReply;
import dev.concordat.participant.internal.request.DecisionAnswer;
import dev.concordat.participant.internal.request.RequestPlan;
import dev.concordat.participant.internal.request.RequestPlan.Step;
import dev.concordat.participant.internal.request.RequestResult;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request to the coordinators, including its retries. It runs the starter's {@link RequestPlan} by events, as the
 * starter's exchange does by blocking. A refused or failed connection counts as not delivered, a timeout as a lost
 * response, and any other response is mapped as by the API.
 *
 * @param <T> the content of a response
 */
final class Exchange<T> {

    private static final long LONGEST_OVERRUN = 1_001;

    /**
     * The result of the exchange.
     *
     * @param answer the final response; null if there was no usable one
     */
    record Result<T>(RequestResult reply, Node.@Nullable Answer<T> answer) {

        /** Returns the value of a node's final response; null for a problem or if there was no response. */
        @Nullable
        T value() {
            return answer == null ? null : answer.value();
        }

        boolean isAnswered() {
            return answer != null;
        }

        /** Returns the result as the sender of a commit or abort interprets it. */
        CommitReply read() {
            return CommitReply.of(
                    reply, ignored -> understood(Objects.requireNonNull(answer).served()));
        }

        private static DecisionAnswer understood(ServedAnswer served) {
            return new DecisionAnswer(served.status(), served.type(), served.phase(), served.reason(), served.detail());
        }
    }

    /** A request that any node can handle. */
    interface Request<T> {
        void at(Node node, Consumer<Node.Answer<T>> reply);
    }

    /** Transports a request to one node and maps the response to its HTTP form. */
    interface Way<T> {
        void to(Node node, long timeout, BooleanSupplier isWanted, Heard<T> heard);
    }

    /** Receives the result of an attempt. It is not called for an attempt that never ends. */
    interface Heard<T> {
        void ended(RequestResult reply, Node.@Nullable Answer<T> answer);
    }

    private final World world;
    private final BooleanSupplier isAlive;
    private final Way<T> way;
    private final Consumer<Result<T>> then;
    private final RequestPlan plan;
    private final long end;
    private int waits;
    private boolean over;

    Exchange(
            World world,
            Client client,
            BooleanSupplier isAlive,
            Request<T> request,
            long budget,
            Consumer<Result<T>> then) {
        this(
                world,
                client,
                isAlive,
                (node, timeout, isWanted, heard) -> client.send(node, timeout, request, heard),
                budget,
                then);
    }

    Exchange(World world, Client client, BooleanSupplier isAlive, Way<T> way, long budget, Consumer<Result<T>> then) {
        this.world = world;
        this.isAlive = isAlive;
        this.way = way;
        this.then = then;
        this.end = world.agenda.now() + budget;
        this.plan = new RequestPlan(
                Client.PATIENCE, client.hedges, world.random, client::prefer, client.preferred(), end * 1_000_000);
    }

    void start() {
        follow(plan.begin(world.agenda.nanos()), null);
    }

    /**
     * Executes a step of the plan.
     *
     * @param heard the response that led to this step, if any
     */
    private void follow(Step step, Node.@Nullable Answer<T> heard) {
        if (step instanceof Step.Ask ask) {
            ask(ask);
            follow(plan.asked(world.agenda.nanos()), null);
        } else if (step instanceof Step.Await await) {
            int mine = ++waits;
            later(await.nanos() / 1_000_000, () -> {
                if (waits == mine) {
                    follow(plan.silence(world.agenda.nanos()), null);
                }
            });
        } else if (step instanceof Step.Rest rest) {
            waits++;
            long millis = world.is(Mutation.ASKS_AGAIN_WITHOUT_A_REST) ? 0 : rest.millis();
            later(millis, () -> follow(plan.rested(world.agenda.nanos()), null));
        } else if (step instanceof Step.End ending) {
            over = true;
            Checks.require(world.agenda.now() <= end + LONGEST_OVERRUN, () -> "a request took longer than its budget");
            then.accept(new Result<>(ending.reply(), ending.reply() instanceof RequestResult.Answered ? heard : null));
        }
    }

    private void later(long millis, Runnable action) {
        world.agenda.after(millis, () -> {
            if (!over && isAlive.getAsBoolean()) {
                action.run();
            }
        });
    }

    private void ask(Step.Ask ask) {
        way.to(
                world.nodes[ask.node()],
                ask.timeout().toMillis(),
                () -> !over && isAlive.getAsBoolean(),
                (reply, answer) -> ended(ask.node(), reply, answer));
    }

    private void ended(int node, RequestResult reply, Node.@Nullable Answer<T> answer) {
        if (over || !isAlive.getAsBoolean()) {
            return;
        }
        RequestResult told = reply instanceof RequestResult.Lost && world.is(Mutation.TAKES_A_LOST_COMMIT_FOR_UNDECIDED)
                ? new RequestResult.NotDelivered("lost")
                : reply;
        Step step = plan.ended(node, told, world.agenda.nanos());
        follow(world.is(Mutation.TAKES_A_LATER_REFUSAL_FOR_CERTAIN) ? hasty(step, reply) : step, answer);
    }

    /** Ends the exchange on the last result alone, ignoring earlier attempts. */
    private static Step hasty(Step step, RequestResult last) {
        boolean lost = step instanceof Step.End ending && ending.reply() instanceof RequestResult.Lost;
        return last instanceof RequestResult.Answered || (lost && last instanceof RequestResult.NotDelivered)
                ? new Step.End(last)
                : step;
    }
}
