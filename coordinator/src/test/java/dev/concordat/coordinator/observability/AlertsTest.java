package dev.concordat.coordinator.observability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.deploy.Validator;
import dev.concordat.coordinator.observability.Monitoring.Alert;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that alerts fire on their intended conditions and link to the runbook. */
@Tag("slow")
class AlertsTest {

    @Test
    void everyAlertLeadsToASectionOfTheRunbook() throws IOException {
        List<String> anchors = Files.readAllLines(Path.of("..", "docs", "operating", "runbook.md")).stream()
                .dropWhile(line -> !line.equals("## Alerts"))
                .filter(line -> line.startsWith("### "))
                .map(line -> line.substring(4).toLowerCase(Locale.ROOT).replace(' ', '-'))
                .toList();

        assertThat(Monitoring.alerts())
                .hasSizeGreaterThan(5)
                .allSatisfy(alert -> assertThat(alert.runbook().replaceFirst(".*/concordat/docs/runbook.md#", ""))
                        .as(alert.name())
                        .isIn(anchors));
        assertThat(Monitoring.alerts().stream().map(Alert::runbook).distinct()).hasSize(anchors.size());
    }

    @Test
    void namesOfMetricsAreFoundInMonitoring() {
        assertThat(Monitoring.metricsOf(
                        "sum by (job) (rate(a_total{job=\"b_c\", status=~\"4|5\"}[2m])) > 1 or absent(d_e) < 0.8 * f"))
                .containsExactly("a_total", "d_e", "f");
    }

    /** With {@code CI_PROMTOOL=required} in the environment, a missing promtool fails the test. */
    @Test
    void promtoolAcceptsTheRulesAndTheirTestsPass() throws IOException, InterruptedException {
        Optional<Validator> promtool = Validator.find("promtool");
        if (!"required".equals(System.getenv("CI_PROMTOOL"))) {
            Assumptions.assumeTrue(
                    promtool.isPresent(),
                    "alert rules are tested where promtool is on the PATH: apt-get install prometheus");
        }
        Validator tool = promtool.orElseThrow();
        Path rules = Monitoring.MONITORING.resolve("prometheus");

        assertThat(tool.accepts(rules, "check", "rules", "alerts.yml")).contains("SUCCESS");
        assertThat(tool.accepts(rules, "test", "rules", "alerts-test.yml")).contains("SUCCESS");
    }
}
