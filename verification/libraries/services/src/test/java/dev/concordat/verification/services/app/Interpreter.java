package dev.concordat.verification.services.app;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.verification.services.client.Calls;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Ending;
import dev.concordat.verification.services.plan.Plan.Option;
import dev.concordat.verification.services.plan.Plan.Threading;
import dev.concordat.verification.services.plan.Step;
import dev.concordat.verification.services.plan.Step.Route;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** The body of the transactional method: executes a plan's steps and its ending. */
record Interpreter(Surroundings surroundings, Actions actions, Threads threads, Calls calls) {

    Receipt run(int id, Value argument) throws Request.PlannedCheckedException {
        Request request = surroundings.request(id);
        Plan plan = request.plan();
        List<String> results = new ArrayList<>();
        Runnable steps = () -> IntStream.range(0, plan.steps().size())
                .forEach(index -> results.add(threads.run(
                        plan.steps().get(index).offThread() ? plan.threading() : Threading.CALLER,
                        () -> step(id, index))));
        request.hooks().beforeSteps();
        if (plan.has(Option.ENCLOSED)) {
            actions.write(plan, steps);
        } else {
            steps.run();
        }
        request.hooks().afterSteps();
        switch (plan.ending()) {
            case UNCHECKED_EXCEPTION -> throw new Request.PlannedException();
            case CHECKED_EXCEPTION -> throw new Request.PlannedCheckedException();
            case TIMEOUT -> awaitDeadline(GlobalTransactionContext.current().orElseThrow());
            default -> {}
        }
        return new Receipt(results, plan.has(Option.RETURNS_ARGUMENT) ? argument : null);
    }

    private String step(int id, int index) {
        Request request = surroundings.request(id);
        Step step = request.plan().steps().get(index);
        if (!step.isRemote()) {
            return actions.execute(request, step);
        }
        URI ping = surroundings.callee("/steps/ping");
        URI url = surroundings.callee("/steps/" + id + "/" + index);
        Ending fault = index == request.plan().lastCall() ? request.plan().ending() : Ending.RETURN;
        if (fault == Ending.LOST_RESPONSE) {
            // A transaction may commit without a failed gRPC call to a server that has never responded.
            calls.call(ping);
        }
        try {
            return step.route() == Route.CHAINED_CALL ? calls.chain(ping, url) : calls.call(url);
        } catch (RuntimeException failure) {
            return switch (fault) {
                case RETRIED_CALL -> calls.call(url);
                case LOST_RESPONSE -> "lost";
                default -> throw failure;
            };
        }
    }

    private static void awaitDeadline(GlobalTransaction transaction) {
        while (transaction.timeLeft().isPositive()) {
            LockSupport.parkNanos(transaction.timeLeft().toNanos());
        }
    }
}
