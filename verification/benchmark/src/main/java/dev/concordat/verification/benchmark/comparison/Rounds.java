package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.comparison.Deployment.Slice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/** Runs one load on deployments that take turns, so that a change of the machine's speed affects all of them. */
final class Rounds {

    /** The factor by which a rate must exceed all earlier ones to count as rising. */
    private static final double RISING = 1.05;

    private final List<Deployment> deployments;
    private final List<Deployment> turns;
    private final Load load;
    private final Settings settings;

    Rounds(List<Deployment> deployments, Load load, Settings settings) {
        this.deployments = deployments;
        this.turns = new ArrayList<>(deployments);
        this.load = load;
        this.settings = settings;
    }

    /** Runs rounds until each rate has stopped rising. The deployments have been idle, or have run another load. */
    void warmUp() {
        Map<Deployment, Double> best = new HashMap<>();
        Set<Deployment> level = new HashSet<>();
        while (!level.containsAll(deployments)) {
            runRound((deployment, slice) -> {
                double rate = slice.result().perSecond();
                if (rate <= RISING * best.getOrDefault(deployment, 0.0)) {
                    level.add(deployment);
                }
                best.merge(deployment, rate, Math::max);
            });
        }
    }

    List<Measurement> measure() {
        Map<Deployment, Long> before = deployments.stream()
                .collect(Collectors.toMap(each -> each, each -> each.audit().inconsistent()));
        MultiValueMap<Deployment, Slice> slices = new LinkedMultiValueMap<>();
        for (int round = 0; round < settings.rounds(); round++) {
            runRound(slices::add);
        }
        return deployments.stream()
                .map(each -> {
                    Audit.Findings after = each.audit();
                    return new Measurement(
                            each.variant(),
                            slices.getOrDefault(each, List.of()),
                            Math.abs(after.inconsistent() - before.getOrDefault(each, 0L)),
                            after.violated());
                })
                .toList();
    }

    /** Gives each deployment the same input. */
    private void runRound(BiConsumer<Deployment, Slice> results) {
        long seed = System.nanoTime();
        turns.forEach(each -> results.accept(each, each.run(load, settings.slice(), seed)));
        Collections.rotate(turns, 1);
    }
}
