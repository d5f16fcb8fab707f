package dev.concordat.verification.services;

import dev.concordat.test.internal.coordinator.Faults;
import dev.concordat.verification.services.app.Request;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Ending;
import dev.concordat.verification.services.plan.Plan.Feature;
import dev.concordat.verification.services.plan.Plan.Option;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Step.Action;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Injects the faults and the concurrent requests of a plan into its first request. */
final class Disturbances implements Request.Hooks {

    private final Deployment deployment;
    private final Plan plan;
    private final AtomicBoolean callFailed = new AtomicBoolean();
    private volatile CompletableFuture<?> restart = CompletableFuture.completedFuture(true);

    // These stay unset if the request fails before their turn.
    volatile boolean bystanderWrote;
    volatile String bystanderRead;
    volatile CompletableFuture<Outcome> overlapping;

    Disturbances(Deployment deployment, Plan plan) {
        this.deployment = deployment;
        this.plan = plan;
    }

    @Override
    public void beforeSteps() {
        if (plan.has(Option.BYSTANDER) && plan.has(Feature.CONSISTENT_READ)) {
            deployment.sendPlain(plan.onItsRows(Action.DEPOSIT));
            bystanderWrote = true;
            if (plan.has(Option.WARM_CACHES)) {
                deployment.sendPlain(plan.onItsRows(Action.READ));
            }
        }
    }

    @Override
    public void afterRemoteStep(int index) {
        if (index != plan.lastCall() || callFailed.getAndSet(true)) {
            return;
        }
        if (plan.ending() == Ending.RETRIED_CALL) {
            throw new Request.PlannedException();
        }
        if (plan.ending() == Ending.LOST_RESPONSE) {
            deployment.callee.disconnect();
        }
    }

    @Override
    public void afterSteps() {
        if (plan.has(Option.BYSTANDER) && !plan.has(Feature.CONSISTENT_READ) && plan.ending() != Ending.LOST_RESPONSE) {
            bystanderRead = deployment.sendPlain(plan.onItsRows(Action.READ));
        }
        if (plan.repeat() == Repeat.OVERLAPPING) {
            overlap();
        }
        switch (plan.ending()) {
            case LOST_DECISION -> deployment.coordinator.faults().add(Faults.Commit.LOSE_RESPONSE);
            case REFUSED_COMMIT -> deployment.coordinator.faults().add(Faults.Commit.ABORT);
            case KILL -> Background.await("the restart", Background.supply(deployment.callee::kill));
            case STOP -> {
                CompletableFuture<?> begun = deployment.callee.instance().shutdownBegun();
                restart = Background.supply(deployment.callee::restart);
                // The in-memory coordinator would wait out the timeout for a vote that the shutdown overtakes.
                CompletableFuture<?> awaited = new Manual(deployment.service, plan).isConversation() ? restart : begun;
                Background.await("the stop", awaited);
            }
            default -> {}
        }
    }

    /** Sends the second request, and waits until it has reached the coordinator. */
    private void overlap() {
        int known = transactions();
        overlapping = deployment.send(plan.withoutFault(), Repeat.OVERLAPPING, NONE);
        Background.awaitNone(
                () -> overlapping.isDone() || transactions() > known ? List.of() : List.of("the request for the lock"));
    }

    private int transactions() {
        return deployment.coordinator.transactions().views().size();
    }

    /** Removes the faults. */
    void repair() throws IOException {
        deployment.coordinator.faults().reset();
        Background.await("the restart", restart);
        if (plan.ending() == Ending.LOST_RESPONSE) {
            deployment.callee.reconnect();
        }
    }
}
