package dev.concordat.verification.services.plan;

import dev.concordat.verification.pools.JdbcProxy;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.plan.Plan.Option;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Plan.Style;
import dev.concordat.verification.services.plan.Plan.Threading;
import dev.concordat.verification.services.plan.Plan.ValueKind;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.plan.Step.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One plan on one service. */
public record Example(Service service, Plan plan) {

    /** Returns a failing example of which no single simplification fails. */
    public Example shrink(Predicate<Example> fails) {
        return Stream.concat(
                        simplerPlans().map(simpler -> new Example(service, simpler)),
                        simplerServices().map(simpler -> new Example(simpler, plan)))
                .filter(simpler -> !simpler.equals(this) && new Grammar(simpler.service, simpler.plan).isValid())
                .filter(fails)
                .findFirst()
                .map(simpler -> simpler.shrink(fails))
                .orElse(this);
    }

    private Stream<Service> simplerServices() {
        Service s = service;
        return Stream.concat(
                subsets(s.settings())
                        .map(fewer -> new Service(s.server(), s.pool(), s.proxy(), s.access(), s.client(), fewer)),
                Stream.of(
                        new Service(Server.POSTGRESQL, s.pool(), s.proxy(), s.access(), s.client(), s.settings()),
                        new Service(s.server(), Pool.HIKARI, s.proxy(), s.access(), s.client(), s.settings()),
                        new Service(s.server(), s.pool(), JdbcProxy.NONE, s.access(), s.client(), s.settings()),
                        new Service(s.server(), s.pool(), s.proxy(), Access.JDBC_CLIENT, s.client(), s.settings()),
                        new Service(s.server(), s.pool(), s.proxy(), s.access(), Client.REST_CLIENT, s.settings())));
    }

    private Stream<Plan> simplerPlans() {
        Plan p = plan;
        List<Plan> plans = new ArrayList<>(List.of(
                p.withoutFault(),
                with(ValueKind.RECORD, p.style(), p.repeat(), p.options()),
                with(p.values(), Style.TEMPLATE, p.repeat(), p.options()),
                with(p.values(), p.style(), Repeat.NONE, p.options())));
        subsets(p.options()).forEach(fewer -> plans.add(with(p.values(), p.style(), p.repeat(), fewer)));
        for (List<Step> steps : sameOrSimplerSteps()) {
            Threading threading = steps.stream().anyMatch(Step::offThread) ? p.threading() : Threading.CALLER;
            Stream.concat(subsets(p.features()), Stream.of(p.features()))
                    .forEach(features -> plans.add(new Plan(
                            features, threading, p.values(), p.ending(), p.style(), p.repeat(), p.options(), steps)));
        }
        return plans.stream().distinct();
    }

    private Plan with(ValueKind values, Style style, Repeat repeat, Set<Option> options) {
        return new Plan(plan.features(), plan.threading(), values, plan.ending(), style, repeat, options, plan.steps());
    }

    private List<List<Step>> sameOrSimplerSteps() {
        List<List<Step>> lists = new ArrayList<>(List.of(plan.steps()));
        for (int i = 0; i < plan.steps().size(); i++) {
            List<Step> others = new ArrayList<>(plan.steps());
            Step step = others.remove(i);
            lists.add(others);
            Route shorter = step.route() == Route.CHAINED_CALL ? Route.CALL : Route.LOCAL;
            for (Step simpler : List.of(
                    new Step(step.action(), step.route(), step.customer(), false),
                    new Step(step.action(), shorter, step.customer(), step.offThread()))) {
                lists.add(new ArrayList<>(others));
                lists.getLast().add(i, simpler);
            }
        }
        return lists;
    }

    /** Returns the empty set, and each subset that lacks one element. */
    private static <T> Stream<Set<T>> subsets(Set<T> all) {
        return Stream.concat(
                        Stream.of(Set.<T>of()),
                        all.stream()
                                .map(removed -> all.stream()
                                        .filter(kept -> !kept.equals(removed))
                                        .collect(Collectors.toSet())))
                .distinct();
    }

    @Override
    public String toString() {
        return "\n  " + service + "\n  " + plan;
    }
}
