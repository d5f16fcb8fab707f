package dev.concordat.verification.services;

import static dev.concordat.verification.services.Violation.requireEqual;

import dev.concordat.verification.services.Violation.Rule;
import dev.concordat.verification.services.app.Request;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Option;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Plan.Threading;
import dev.concordat.verification.services.plan.Step;
import dev.concordat.verification.services.plan.Step.Action;
import dev.concordat.verification.services.plan.Step.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs one plan, and throws a {@link Violation} at the first broken rule. */
final class Trial {

    private final Deployment deployment;
    private final Plan plan;
    private final Plan reads;
    private final int firstCustomer;
    private final List<Outcome> outcomes = new ArrayList<>();

    /** The reference's response to the last request that committed; null if none did. */
    private String committedResponse;

    Trial(Deployment deployment, Plan plan) {
        this.deployment = deployment;
        this.plan = plan;
        reads = plan.onItsRows(Action.READ);
        firstCustomer = deployment.addCustomers();
    }

    /** Returns whether a request has committed. */
    boolean run() throws IOException {
        String initialRows = expectedReads(deployment.reference.effects(firstCustomer));
        if (plan.has(Option.WARM_CACHES)) {
            requireEqual(Rule.CLEAN, "plain reads before the plan", initialRows, deployment.sendPlain(reads));
        }
        Disturbances disturbances = new Disturbances(deployment, plan);
        Outcome first = await(deployment.send(plan, Repeat.NONE, disturbances));
        disturbances.repair();
        Outcome overlapping = disturbances.overlapping == null ? null : await(disturbances.overlapping);
        String immediateReads = outcomes.getLast().returned() ? deployment.sendPlain(reads) : null;

        verifyOutcome(plan, Repeat.NONE, first);
        if (overlapping != null) {
            verifyOutcome(plan.withoutFault(), Repeat.OVERLAPPING, overlapping);
        }
        if (disturbances.bystanderWrote) {
            deployment.reference.run(plan.onItsRows(Action.DEPOSIT), firstCustomer, Repeat.NONE);
        }
        Effects effects = verifyEffects();
        if (disturbances.bystanderRead != null) {
            requireEqual(Rule.ATOMIC, "plain reads before the decision", initialRows, disturbances.bystanderRead);
        }
        if (immediateReads != null) {
            requireEqual(
                    Rule.TRANSPARENT, "plain reads directly after the commit", expectedReads(effects), immediateReads);
        }
        if (plan.repeat() != Repeat.NONE && overlapping == null) {
            verifyRepeat(first, await(deployment.send(plan.withoutFault(), plan.repeat(), Request.Hooks.NONE)));
            effects = verifyEffects();
        }
        verifyClean(effects);
        return committedResponse != null;
    }

    private Outcome await(CompletableFuture<Outcome> request) {
        outcomes.add(Background.await("the request", request));
        return outcomes.getLast();
    }

    private void verifyOutcome(Plan executed, Repeat variant, Outcome outcome) {
        Manual manual = new Manual(deployment.service, executed);
        if (!manual.allows(outcome)) {
            throw new Violation(Rule.NO_SURPRISE, "the requests ended with " + outcomes, outcome.failure());
        }
        if (manual.isCommit(outcome)) {
            committedResponse = deployment.reference.run(plan, firstCustomer, variant);
        }
        if (outcome.returned()) {
            requireEqual(Rule.TRANSPARENT, "the response", committedResponse, outcome.response());
        }
    }

    private void verifyRepeat(Outcome first, Outcome repeat) {
        Manual manual = new Manual(deployment.service, plan);
        if (!manual.findsKeyUsed(first)) {
            verifyOutcome(plan.withoutFault(), plan.repeat(), repeat);
        } else if (manual.repeatsStoredResult()) {
            requireEqual(Rule.TRANSPARENT, "the stored result", committedResponse, repeat.toString());
        } else if (!manual.rejectsUsedKey(repeat)) {
            throw new Violation(Rule.NO_SURPRISE, "a request with a used key ended with " + repeat, repeat.failure());
        }
    }

    private Effects verifyEffects() {
        deployment.settle();
        Effects effects = deployment.effects();
        requireEqual(
                committedResponse == null ? Rule.ATOMIC : Rule.TRANSPARENT,
                "the effects after " + outcomes,
                deployment.reference.effects(firstCustomer),
                effects);
        return effects;
    }

    /** Uses the plan's connections, caches and kind of thread again, without a transaction. */
    private void verifyClean(Effects effects) {
        deployment.assertConnectionsClean("the plan");
        requireEqual(Rule.CLEAN, "plain reads after the plan", expectedReads(effects), deployment.sendPlain(reads));
        Plan writes = Plan.of(
                plan.threading() == Threading.COMMON_POOL ? Threading.WRAPPED_COMMON_POOL : plan.threading(),
                List.of(new Step(Action.DEPOSIT, Route.LOCAL, 0, true), new Step(Action.DEPOSIT, Route.CALL, 0, true)));
        deployment.sendPlain(writes);
        deployment.reference.run(writes, firstCustomer, Repeat.NONE);
        requireEqual(
                Rule.CLEAN,
                "plain writes after the plan",
                deployment.reference.effects(firstCustomer),
                deployment.effects());
    }

    private String expectedReads(Effects effects) {
        return reads.steps().stream()
                .map(step -> effects.rows().get(step.row()))
                .toList()
                .toString();
    }
}
