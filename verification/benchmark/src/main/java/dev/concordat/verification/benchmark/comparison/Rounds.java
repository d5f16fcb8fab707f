package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.comparison.Deployment.Slice;
import dev.concordat.verification.support.CpuUsage;
import dev.concordat.verification.support.WarmUp;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/** Runs one load on deployments that take turns, so that a change of the machine's speed affects all of them. */
final class Rounds {

    /** The factor by which a rate must exceed all earlier ones to count as rising. */
    private static final double RISING = 1.05;

    private static final double MAX_JIT_SHARE = 0.05;
    private static final int MAX_WARM_UP_SLICES = 20;
    private static final PrintStream OUT = System.out;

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

    /** Warms up the deployments again, since they have been idle or have run another load. A discarded round follows. */
    void warmUp() {
        deployments.forEach(this::runUntilLevel);
        runRound((deployment, slice) -> {});
    }

    private void runUntilLevel(Deployment deployment) {
        double best = 0;
        for (int slice = 0; slice < MAX_WARM_UP_SLICES; slice++) {
            List<CpuUsage> before = WarmUp.usages(deployment.jvms());
            double rate = deployment
                    .run(load, settings.slice(), System.nanoTime())
                    .result()
                    .perSecond();
            double jitShare = WarmUp.jitShare(before, WarmUp.usages(deployment.jvms()));
            OUT.printf("%s: %.1f a second, compilers take %.0f %%%n", deployment.variant().title, rate, 100 * jitShare);
            if (rate <= RISING * best && jitShare < MAX_JIT_SHARE) {
                return;
            }
            best = Math.max(best, rate);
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
