package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.Build;
import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.app.Bank;
import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.comparison.Case.Environment;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares Concordat with Seata, Narayana and no atomicity. It runs in a new network namespace. */
final class Comparison {

    private static final int WARM_UP_CALLERS = 32;
    private static final int WARM_UP_SLICES = 10;

    private final Settings settings = Settings.ofSystem();
    private final Report report = new Report("comparison");
    private final Namespace network;
    private final List<Variant> variants;

    private Comparison(Namespace network, List<Variant> variants) {
        this.network = network;
        this.variants = variants;
    }

    public static void main(String[] arguments) throws IOException, SQLException {
        List<Variant> variants = select("benchmark.variants", List.of(Variant.values()), Variant::id);
        Map<Environment, List<Case>> cases = select("benchmark.cases", Case.ALL, Case::name).stream()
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

    /** Returns the choices that a comma-separated property names, in its order, or all of them if it is not set. */
    private static <T> List<T> select(String property, List<T> choices, Function<T, String> nameOf) {
        String selected = System.getProperty(property, "");
        if (selected.isBlank()) {
            return choices;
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

    private void deployAndMeasure(List<Case> cases) throws IOException, SQLException {
        List<Deployment> all = new ArrayList<>();
        try {
            for (Variant variant : variants) {
                if (cases.stream().anyMatch(variant::supports)) {
                    for (Build build : buildsOf(variant, cases)) {
                        all.add(new Deployment(variant, build, cases.getFirst().environment(), network));
                    }
                }
            }
            all.forEach(each -> warmUp(each, cases));
            for (Case each : cases) {
                measure(each, all);
            }
            report.add(all.stream()
                    .map(each -> each.name() + " " + each.failed())
                    .collect(Collectors.joining(
                            ", ", "The data matches. Failed transactions, warm-up included: ", ".\n")));
        } finally {
            all.forEach(Deployment::close);
        }
    }

    private static List<Build> buildsOf(Variant variant, List<Case> cases) {
        return variant.mode() == Bank.Mode.CONCORDAT
                        && cases.stream().anyMatch(each -> each.kind() != Case.Kind.REST_CALLER)
                ? Stream.concat(Build.baseline().stream(), Stream.of(Build.CURRENT))
                        .toList()
                : List.of(Build.CURRENT);
    }

    /** Reports the rates along the way, which show whether the warm-up was long enough. */
    private void warmUp(Deployment deployment, List<Case> cases) {
        Load first = cases.stream()
                .filter(deployment::supports)
                .findFirst()
                .orElseThrow()
                .load();
        Load load = new Load(first.flow(), WARM_UP_CALLERS, Databases.ROWS, 1);
        List<Long> rates = new ArrayList<>();
        for (int i = 0; i < WARM_UP_SLICES; i++) {
            rates.add(Math.round(deployment
                    .run(load, settings.warmUp().dividedBy(WARM_UP_SLICES))
                    .result()
                    .perSecond()));
        }
        report.add("Commits per second during the warm-up of " + deployment.name() + ": " + rates + "\n");
    }

    private void measure(Case measured, List<Deployment> all) throws SQLException {
        List<Deployment> able =
                all.stream().filter(each -> each.supports(measured)).toList();
        network.setDelayed(measured.kind() == Case.Kind.DELAYED_RATE);
        able.forEach(each -> each.run(measured.load(), settings.slice().multipliedBy(2)));
        String table =
                switch (measured.kind()) {
                    case RATE, DELAYED_RATE -> rates(measured.load(), able);
                    case REST_CALLER -> callers(measured.load(), able.getFirst());
                    case MORE_CALLS, MORE_SESSIONS -> new Scaling(settings, measured).measure(able);
                };
        network.setDelayed(false);
        report.add("### " + measured.name() + "\n\n" + table);
    }

    /** Both kinds of caller use the same processes, of which the REST caller's code is not warm yet. */
    private String callers(Load withStarter, Deployment deployment) {
        Load plain = new Load(Load.Flow.REST, withStarter.callers(), withStarter.rows(), withStarter.transfers());
        deployment.run(plain, settings.warmUp().dividedBy(4));
        Table table = new Table();
        for (int round = 0; round < settings.rounds(); round++) {
            table.add("starter", deployment.run(withStarter, settings.slice()));
            table.add("REST caller", deployment.run(plain, settings.slice()));
        }
        return table.markdown();
    }

    private String rates(Load load, List<Deployment> deployments) {
        List<Deployment> order = new ArrayList<>(deployments);
        Table table = new Table();
        for (int round = 0; round < settings.rounds(); round++) {
            order.forEach(each -> table.add(each.name(), each.run(load, settings.slice())));
            Collections.rotate(order, 1);
        }
        return table.markdown();
    }
}
