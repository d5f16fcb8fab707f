package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.Build;
import dev.concordat.verification.benchmark.Coordinators;
import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.app.Bank;
import dev.concordat.verification.benchmark.app.Load;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares Concordat with Seata, Narayana and no atomicity. It runs in a new network namespace. */
final class Comparison {

    private static final Load ONE = new Load(true, 1, Databases.ROWS);
    private static final Load MANY = new Load(true, 32, Databases.ROWS);
    private static final Load HOT = new Load(true, 16, 4);

    private static final List<Case> CASES = List.of(
            new Case("two services, 32 callers", 1, false, MANY),
            new Case("two services, one caller", 1, false, ONE),
            new Case("two services, hot rows", 1, false, HOT),
            new Case("two services, hot rows, 1 ms", 1, true, HOT),
            new Case("one process, 32 callers", 1, false, new Load(false, 32, Databases.ROWS)),
            new Case("one process, one caller", 1, false, new Load(false, 1, Databases.ROWS)),
            new Case("two services, 32 callers, three nodes", 3, false, MANY));

    private final Settings settings = Settings.ofSystem();
    private final Report report = new Report("comparison");
    private final Namespace network;

    private record Case(String name, int nodes, boolean delayed, Load load) {}

    private Comparison(Namespace network) {
        this.network = network;
    }

    public static void main(String[] arguments) throws IOException {
        Pattern selected = Pattern.compile(System.getProperty("benchmark.cases", ""));
        Map<Integer, List<Case>> byNodes = CASES.stream()
                .filter(each -> selected.matcher(each.name()).find())
                .collect(Collectors.groupingBy(Case::nodes, TreeMap::new, Collectors.toList()));
        if (byNodes.isEmpty()) {
            throw new IllegalArgumentException("benchmark.cases must match one of "
                    + CASES.stream().map(Case::name).toList());
        }
        try (Namespace network = new Namespace()) {
            Comparison comparison = new Comparison(network);
            for (List<Case> cases : byNodes.values()) {
                comparison.deployAndMeasure(cases);
            }
        }
    }

    private void deployAndMeasure(List<Case> cases) throws IOException {
        int nodes = cases.getFirst().nodes();
        boolean remoteOnly = cases.stream().allMatch(each -> each.load().remote());
        Build baseline = Build.baseline().orElse(null);
        try (SeataServers servers = new SeataServers(nodes);
                Deployment seata = Deployment.of(servers);
                Coordinators coordinators = new Coordinators(nodes);
                Deployment concordat = Deployment.of(coordinators, Build.CURRENT);
                Deployment plain = nodes > 1 ? null : Deployment.withoutServers("plain", Bank.Mode.PLAIN);
                Deployment narayana = remoteOnly ? null : Deployment.withoutServers("Narayana", Bank.Mode.NARAYANA);
                Coordinators others = baseline == null ? null : new Coordinators(nodes, baseline);
                Deployment other = baseline == null || others == null ? null : Deployment.of(others, baseline)) {
            List<Deployment> all = Stream.of(seata, concordat, plain, narayana, other)
                    .filter(Objects::nonNull)
                    .toList();
            all.forEach(
                    each -> each.run(new Load(each.supports(MANY), MANY.callers(), MANY.rows()), settings.warmUp()));
            cases.forEach(each -> measure(each, all));
        }
    }

    private void measure(Case measured, List<Deployment> all) {
        List<Deployment> order = new ArrayList<>(all);
        order.removeIf(each -> !each.supports(measured.load()));
        network.setDelayed(measured.delayed());
        order.forEach(each -> each.run(measured.load(), settings.slice().dividedBy(2)));
        Table table = new Table();
        for (int round = 0; round < settings.rounds(); round++) {
            order.forEach(each -> table.add(each.name(), each.run(measured.load(), settings.slice())));
            Collections.rotate(order, 1);
        }
        network.setDelayed(false);
        report.add("### " + measured.name() + "\n\n" + table.markdown());
    }
}
