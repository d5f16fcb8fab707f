package dev.concordat.verification.services.plan;

import dev.concordat.verification.services.plan.Service.Setting;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Selects the fixed suites that cover every pair of values. */
public final class Pairwise {

    private static final int SEEDS = 10 * Generator.CYCLE;
    private static final int FIRST_PLANS = 4;

    private Pairwise() {}

    /** Repeatedly takes the seed with the most new pairs: its first plans, and each further one that adds a pair. */
    public static List<Suite> suites() {
        Map<Long, Set<Set<Object>>> uncovered = new TreeMap<>();
        LongStream.range(0, SEEDS).forEach(seed -> uncovered.put(seed, pairs(Generator.suite(seed))));
        Set<Set<Object>> covered = new HashSet<>();
        List<Suite> suites = new ArrayList<>();
        while (!uncovered.isEmpty()) {
            Suite best = Generator.suite(Collections.max(
                    uncovered.keySet(),
                    Comparator.comparingInt(seed -> uncovered.get(seed).size())));
            List<Plan> plans = new ArrayList<>();
            for (Plan plan : best.plans()) {
                if (covered.addAll(pairs(best.service(), plan)) || plans.size() < FIRST_PLANS) {
                    plans.add(plan);
                }
            }
            suites.add(new Suite(best.seed(), best.service(), plans));
            uncovered.values().forEach(pairs -> pairs.removeAll(covered));
            uncovered.values().removeIf(Set::isEmpty);
        }
        return suites;
    }

    static Set<Set<Object>> pairs(Suite suite) {
        Set<Set<Object>> pairs = new HashSet<>();
        suite.plans().forEach(plan -> pairs.addAll(pairs(suite.service(), plan)));
        return pairs;
    }

    /** The client counts only in a plan that makes a call. */
    private static List<Set<Object>> pairs(Service service, Plan plan) {
        List<Object> values = new ArrayList<>(List.of(
                service.server(),
                service.pool(),
                service.proxy(),
                service.access(),
                plan.threading(),
                plan.values(),
                plan.ending()));
        values.addAll(plan.features());
        if (plan.hasStep(Step::isRemote)) {
            values.add(service.client());
        }
        for (Setting setting : Setting.independent()) {
            values.add(Map.entry(setting, service.has(setting)));
        }
        List<Set<Object>> pairs = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            for (int j = 0; j < i; j++) {
                pairs.add(Set.of(values.get(i), values.get(j)));
            }
        }
        if (plan.features().size() == 1) {
            pairs.add(Set.copyOf(plan.features()));
        }
        return pairs;
    }
}
