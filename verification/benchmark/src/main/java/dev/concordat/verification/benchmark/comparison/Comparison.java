package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.comparison.Case.Environment;
import dev.concordat.verification.support.WarmUp;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares Concordat with Seata, Narayana and no atomicity. It runs in a new network namespace. */
final class Comparison {

    private final Settings settings = Settings.ofSystem();
    private final Report report = new Report("comparison");
    private final Map<Case, List<Measurement>> results = new LinkedHashMap<>();
    private final Namespace network;
    private final List<Variant> variants;

    private Comparison(Namespace network, List<Variant> variants) {
        this.network = network;
        this.variants = variants;
    }

    public static void main(String[] arguments) throws IOException, SQLException, InterruptedException {
        List<Variant> variants =
                select("benchmark.variants", List.of(Variant.values()), Variant.PUBLISHED, Variant::id);
        Map<Environment, List<Case>> cases = select("benchmark.cases", Case.ALL, Case.PUBLISHED, Case::name).stream()
                .filter(each -> variants.stream().anyMatch(variant -> variant.supports(each)))
                .collect(Collectors.groupingBy(Case::environment, LinkedHashMap::new, Collectors.toList()));
        if (cases.isEmpty()) {
            throw new IllegalArgumentException("No variant in benchmark.variants can run a case in benchmark.cases");
        }
        try (Namespace network = new Namespace()) {
            Comparison comparison = new Comparison(network, variants);
            for (List<Case> group : cases.values()) {
                comparison.deployAndMeasure(group);
            }
        }
    }

    /** Returns the choices that a comma-separated property names, in its order, or the defaults if it is not set. */
    private static <T> List<T> select(String property, List<T> choices, List<T> defaults, Function<T, String> nameOf) {
        String selected = System.getProperty(property, "");
        if (selected.isBlank()) {
            return defaults;
        }
        List<String> names = choices.stream().map(nameOf).toList();
        return Stream.of(selected.split(","))
                .map(String::strip)
                .distinct()
                .map(name -> {
                    if (!names.contains(name)) {
                        throw new IllegalArgumentException(property + " has '" + name + "'. Choose from " + names);
                    }
                    return choices.get(names.indexOf(name));
                })
                .toList();
    }

    private void deployAndMeasure(List<Case> cases) throws IOException, SQLException, InterruptedException {
        List<Deployment> all = new ArrayList<>();
        try {
            for (Variant variant : variants) {
                if (cases.stream().anyMatch(variant::supports)) {
                    all.add(new Deployment(variant, cases, network));
                }
            }
            Set<Class<?>> warmLoads = new HashSet<>();
            for (Case measured : cases) {
                report.add("### " + measured.fullTitle() + "\n");
                List<Deployment> supported = all.stream()
                        .filter(each -> each.variant().supports(measured))
                        .toList();
                if (warmLoads.add(measured.load().getClass())) {
                    for (Deployment each : supported) {
                        warmUp(each, measured.load().busiest());
                    }
                }
                measure(measured, supported);
            }
            all.forEach(each -> report.add("%s, warm-up included: %d failed, %d inconsistent%n"
                    .formatted(each.variant().title, each.failed(), each.audit().inconsistent())));
        } finally {
            all.forEach(Deployment::close);
            summarize();
        }
    }

    /** Runs the load until the JVMs have compiled its code, and reports the rates along the way. */
    private void warmUp(Deployment deployment, Load load) throws InterruptedException {
        List<Double> rates = new ArrayList<>();
        String title = deployment.variant().title;
        boolean warm = new WarmUp(settings.warmUp()).run(title, deployment.jvms(), () -> {
            rates.add(deployment
                    .run(load, settings.slice().multipliedBy(2), System.nanoTime())
                    .result()
                    .perSecond());
            return rates.getLast();
        });
        if (Collections.max(rates) == 0) {
            throw new IllegalStateException(
                    "No transaction of " + title + " committed; see the logs in " + Settings.TARGET);
        }
        report.add((warm ? "Warm-up of " : "**Incomplete** warm-up of ") + title + ": " + Table.rates(rates) + "\n");
    }

    private void measure(Case measured, List<Deployment> deployments) throws SQLException {
        network.setDelayed(measured.kind() == Case.Kind.DELAYED_RATE);
        Rounds rounds = new Rounds(deployments, measured.load(), settings);
        rounds.warmUp();
        report.add(
                switch (measured.kind()) {
                    case RATE, DELAYED_RATE ->
                        Table.details(results.computeIfAbsent(measured, key -> rounds.measure()));
                    case MORE_CALLS, MORE_SESSIONS ->
                        new Scaling(settings, measured.kind(), (Load.Transfer) measured.load()).measure(deployments);
                });
        network.setDelayed(false);
    }

    /** Writes the results so far, so that a later failure does not lose them. */
    private void summarize() throws IOException {
        new Report("summary").add(Table.summary(results));
        if (variants.size() > 1) {
            new Chart(variants.get(0), variants.get(1)).write(results, Settings.TARGET.resolve("performance.png"));
        }
    }
}
