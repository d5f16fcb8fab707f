package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.adapter.micrometer.ParticipantMetric;
import dev.concordat.participant.internal.coordinator.client.CoordinatorObservation;
import dev.concordat.verification.support.GeneratedTable;
import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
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
 * Checks the starter's tables on the metrics page against the code. {@code -Dmetrics.write} regenerates them. The
 * coordinator has a test of the same name for its own metrics.
 */
class MetricsPageTest {

    private static final Path PAGE = Path.of("..", "..", "docs", "reference", "metrics.md");

    @Test
    void metricsPageMatchesTheStartersCode() throws IOException {
        String page = Files.readString(PAGE);
        List<String> meters =
                Stream.of(ParticipantMetric.values()).map(MetricsPageTest::row).toList();
        List<String> observations = Stream.of(CoordinatorObservation.values())
                .map(MetricsPageTest::row)
                .toList();
        String created = GeneratedTable.replaceIn(
                GeneratedTable.replaceIn(page, "## Services with the starter", meters),
                "## Observations",
                observations);
        if (System.getProperty("metrics.write") != null) {
            Files.writeString(PAGE, created);
        } else {
            assertThat(page)
                    .as("run this test with -Dmetrics.write and check the difference in")
                    .isEqualTo(created);
        }
    }

    private static String row(ParticipantMetric metric) {
        String unit = metric.getBaseUnit() == null ? "" : "_" + metric.getBaseUnit();
        boolean counter = metric.getType() == Meter.Type.COUNTER;
        String tags = Arrays.stream(metric.getKeyNames())
                .map(key -> " `" + key.asString() + "`")
                .collect(Collectors.joining(","));
        return "| `%s` | `%s` | %s |%s | %s |"
                .formatted(
                        metric.getName().replace('.', '_') + unit + (counter ? "_total" : ""),
                        metric.getName(),
                        metric.getType().name().toLowerCase(Locale.ROOT),
                        tags,
                        metric.description());
    }

    private static String row(CoordinatorObservation observation) {
        String tags = Arrays.stream(observation.getLowCardinalityKeyNames())
                .map(KeyName::asString)
                .map(key -> "`" + key + "`")
                .collect(Collectors.joining(", "));
        return "| `%s` | %s | %s |".formatted(observation.getName(), tags, observation.description());
    }
}
