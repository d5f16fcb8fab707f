package dev.concordat.coordinator.observability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.GeneratedTable;
import io.micrometer.common.docs.KeyName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the documented table of coordinator metrics against the code; {@code -Dmetrics.write} regenerates it. The
 * starter has a test of the same name for the metrics of services.
 */
class MetricsPageTest {

    private static final Path PAGE = Path.of("..", "docs", "reference", "metrics.md");

    @Test
    void documentedCoordinatorMetricsMatchTheCode() throws IOException {
        String page = Files.readString(PAGE);
        List<String> rows =
                Stream.of(CoordinatorMetric.values()).map(MetricsPageTest::row).toList();
        String created = GeneratedTable.replaceIn(page, "## Coordinators", rows);
        if (System.getProperty("metrics.write") != null) {
            Files.writeString(PAGE, created);
        } else {
            assertThat(page)
                    .as("run this test with -Dmetrics.write and check the difference in")
                    .isEqualTo(created);
        }
    }

    private static String row(CoordinatorMetric metric) {
        String tags = Arrays.stream(metric.getKeyNames())
                .map(KeyName::asString)
                .map(key -> "`" + key + "`")
                .collect(Collectors.joining(", "));
        return "| `%s` | `%s` | %s | %s | %s |"
                .formatted(
                        Monitoring.prometheusName(metric),
                        metric.getName(),
                        metric.getType().name().toLowerCase(Locale.ROOT),
                        tags,
                        metric.description());
    }
}
