package dev.concordat.verification.probe;

import dev.concordat.verification.probe.Step.Client;
import dev.concordat.verification.probe.Step.End;
import dev.concordat.verification.probe.Step.Handler;
import dev.concordat.verification.probe.Step.NetworkFault;
import dev.concordat.verification.probe.Step.Response;
import dev.concordat.verification.probe.Step.WriteMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Minimizes a failing plan by simplifying it while it still fails. Pure, except for the given test predicate. */
final class PlanShrinker {

    private final Predicate<Plan> fails;
    private int trials;

    /**
     * Creates a shrinker with the given test predicate.
     *
     * @param trials how often the predicate may be evaluated
     */
    PlanShrinker(Predicate<Plan> fails, int trials) {
        this.fails = fails;
        this.trials = trials;
    }

    /** Returns the smallest failing plan that was found. */
    Plan smallest(Plan plan) {
        Plan best = plan;
        Optional<Plan> smaller = Optional.of(plan);
        while (smaller.isPresent()) {
            best = smaller.get();
            smaller = candidates(best).stream().filter(this::stillFails).findFirst();
        }
        return best;
    }

    private boolean stillFails(Plan candidate) {
        if (trials == 0) {
            return false;
        }
        trials--;
        return fails.test(candidate);
    }

    /** Returns every plan that is simpler by one change. */
    static List<Plan> candidates(Plan plan) {
        List<Plan> plans = new ArrayList<>();
        if (plan.end() != End.RETURN) {
            plans.add(new Plan(plan.seed(), plan.steps(), plan.toleratesLostCalls(), plan.converses(), End.RETURN));
        }
        if (plan.toleratesLostCalls()) {
            plans.add(new Plan(plan.seed(), plan.steps(), false, plan.converses(), plan.end()));
        }
        if (plan.converses()) {
            plans.add(new Plan(plan.seed(), plan.steps(), plan.toleratesLostCalls(), false, plan.end()));
        }
        lists(plan.steps())
                .forEach(steps -> plans.add(
                        new Plan(plan.seed(), steps, plan.toleratesLostCalls(), plan.converses(), plan.end())));
        return plans;
    }

    /** Returns the variants with one step removed, replaced by its children, or simplified. */
    private static List<List<Step>> lists(List<Step> steps) {
        List<List<Step>> lists = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            lists.add(replaced(steps, i, List.of()));
        }
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            if (!(step instanceof Step.Local)) {
                lists.add(replaced(steps, i, step.steps()));
            }
            for (Step simpler : simpler(step)) {
                lists.add(replaced(steps, i, List.of(simpler)));
            }
        }
        return lists.stream().filter(list -> !list.equals(steps)).toList();
    }

    private static List<Step> replaced(List<Step> steps, int index, List<Step> by) {
        List<Step> list = new ArrayList<>(steps.subList(0, index));
        list.addAll(by);
        list.addAll(steps.subList(index + 1, steps.size()));
        return list;
    }

    private static List<Step> simpler(Step step) {
        return switch (step) {
            case Step.Write write ->
                isPlain(write.means()) ? List.of() : List.of(new Step.Write(write.store(), WriteMethod.JDBC));
            case Step.Local local -> simplerLocals(local);
            case Step.Call call -> simplerCalls(call);
            case Step.Parallel parallel ->
                within(parallel.steps(), steps -> new Step.Parallel(parallel.threads(), steps));
            case Step.Ticketing ticketing ->
                within(ticketing.steps(), steps -> new Step.Ticketing(ticketing.operation(), ticketing.draft(), steps));
            case Step.Retry repeated ->
                simpler(repeated.step()).stream().<Step>map(Step.Retry::new).toList();
            case Step.SeparateScope separateScope ->
                within(
                        separateScope.steps(),
                        steps -> new Step.SeparateScope(separateScope.scope(), steps, separateScope.fails()));
        };
    }

    /**
     * Whether the means cannot be simplified. A write outside a local transaction would behave differently
     * with other means.
     */
    private static boolean isPlain(WriteMethod writeMethod) {
        return writeMethod == WriteMethod.JDBC || writeMethod.isOutside() || writeMethod.isTcc();
    }

    private static List<Step> simplerLocals(Step.Local local) {
        List<Step> simpler = new ArrayList<>();
        if (local.end() != End.RETURN) {
            simpler.add(local.ending(End.RETURN));
        }
        simpler.addAll(within(
                local.steps(),
                steps -> new Step.Local(local.store(), local.boundary(), steps, local.end(), local.caught())));
        return simpler;
    }

    private static List<Step> simplerCalls(Step.Call call) {
        List<Step> simpler = new ArrayList<>();
        if (call.response() != Response.DONE) {
            simpler.add(call.withResponse(Response.DONE));
        }
        if (call.networkFault() != NetworkFault.DIRECT
                || call.handler() != Handler.PLAIN
                || call.client() != Client.REST_CLIENT) {
            simpler.add(call(call, Client.REST_CLIENT, NetworkFault.DIRECT, Handler.PLAIN));
            simpler.add(call(call, Client.REST_CLIENT, call.networkFault(), Handler.PLAIN));
        }
        simpler.addAll(within(
                call.steps(),
                steps -> new Step.Call(
                        call.service(),
                        call.client(),
                        call.networkFault(),
                        call.handler(),
                        steps,
                        call.response(),
                        call.caught())));
        return simpler.stream().filter(other -> !other.equals(call)).toList();
    }

    private static Step.Call call(Step.Call call, Client client, NetworkFault networkFault, Handler handler) {
        return new Step.Call(
                call.service(), client, networkFault, handler, call.steps(), call.response(), call.caught());
    }

    private static List<Step> within(List<Step> steps, Function<List<Step>, Step> around) {
        return lists(steps).stream().map(around).toList();
    }
}
