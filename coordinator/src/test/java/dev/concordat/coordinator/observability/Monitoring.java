package dev.concordat.coordinator.observability;

import io.micrometer.core.instrument.Meter;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Extracts the Prometheus queries from the files in coordinator/deploy/monitoring. */
public final class Monitoring {

    static final Path MONITORING = Path.of("deploy", "monitoring");

    /** The parts of PromQL that look like names but are not metric names. */
    private static final List<Pattern> NO_METRICS = List.of(
            Pattern.compile("\"[^\"]*\""),
            Pattern.compile("\\[[^\\]]*\\]"),
            Pattern.compile("\\b(by|without)\\s*\\([^)]*\\)"),
            Pattern.compile("\\w+\\s*(=~|!=|!~|=)"),
            Pattern.compile("\\w+\\s*(?=\\()"),
            Pattern.compile("\\b(and|or|unless|by)\\b"),
            Pattern.compile("\\b[0-9.]+\\b"));

    private static final Pattern NAME = Pattern.compile("[a-zA-Z_:][a-zA-Z0-9_:]*");

    private static final PrometheusNamingConvention PROMETHEUS = new PrometheusNamingConvention();

    private Monitoring() {}

    /** An alert rule: its name, its expression and its runbook link. */
    record Alert(String name, String expression, String runbook) {}

    @SuppressWarnings("unchecked")
    static List<Alert> alerts() throws IOException {
        List<Alert> alerts = new ArrayList<>();
        Map<String, List<Map<String, Object>>> file =
                new Yaml().load(Files.readString(MONITORING.resolve("prometheus/alerts.yml")));
        for (Map<String, Object> group : file.getOrDefault("groups", List.of())) {
            for (Map<String, Object> rule : (List<Map<String, Object>>) Objects.requireNonNull(group.get("rules"))) {
                Map<String, String> annotations = (Map<String, String>) Objects.requireNonNull(rule.get("annotations"));
                alerts.add(new Alert(
                        String.valueOf(rule.get("alert")),
                        String.valueOf(rule.get("expr")),
                        String.valueOf(annotations.get("runbook_url"))));
            }
        }
        return alerts;
    }

    private static List<String> ofTheDashboard() throws IOException {
        JsonNode dashboard = JsonMapper.builder()
                .build()
                .readTree(Files.readString(MONITORING.resolve("grafana/dashboards/concordat.json")));
        return dashboard.findValuesAsString("expr");
    }

    /**
     * Returns every coordinator metric that a rule or panel uses, except {@code up}, which Prometheus generates. The
     * services' metrics, concordat_prepared_*, are checked against a running bank.
     */
    public static Set<String> metricsOfCoordinators() throws IOException {
        Set<String> metrics = new TreeSet<>();
        alerts().forEach(alert -> metrics.addAll(metricsOf(alert.expression())));
        ofTheDashboard().forEach(expression -> metrics.addAll(metricsOf(expression)));
        metrics.remove("up");
        // Only a node with a history has these.
        metrics.removeIf(name -> name.startsWith("concordat_history_"));
        metrics.removeIf(name -> name.startsWith("concordat_prepared_")
                || name.startsWith("concordat_global_transactions_")
                || name.startsWith("concordat_outbox_")
                || name.startsWith("concordat_purge_")
                || name.startsWith("concordat_conversation_")
                || name.startsWith("concordat_signatures_")
                || name.startsWith("concordat_contextless_"));
        return metrics;
    }

    /** Returns the metric's name as it appears in a scrape. */
    public static String prometheusName(CoordinatorMetric metric) {
        String name = PROMETHEUS.name(metric.getName(), metric.getType(), metric.getBaseUnit());
        return metric.getType() == Meter.Type.COUNTER ? name + "_total" : name;
    }

    static Set<String> metricsOf(String expression) {
        String rest = expression;
        for (Pattern noMetric : NO_METRICS) {
            rest = noMetric.matcher(rest).replaceAll(" ");
        }
        Set<String> names = new TreeSet<>();
        NAME.matcher(rest).results().forEach(found -> names.add(found.group()));
        return names;
    }
}
