package dev.concordat.participant.internal.spring.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

/** Tests how the start treats keys that are not properties. */
@ExtendWith(OutputCaptureExtension.class)
class StarterSettingsTest {

    private static void check(PropertySource<?> source) {
        MockEnvironment environment = new MockEnvironment();
        environment.getPropertySources().addLast(source);
        StarterSettings.check(environment);
    }

    /** A service may have kept these since 0.12.0 removed them, so none may count as a near miss of a security property. */
    @ParameterizedTest
    @CsvSource({
        "defaults, 2027-3",
        "single-transaction, true",
        "strict, true",
        "prepare, on-return",
        "propagation.abort-on-undone-call, true",
        "resources.omit-default-cluster, false",
        "outbox.rocketmq, true",
        "participant.prepare, on-return",
        "participant.padded-xa-names, true",
        "participant.abort-on-ignored-rollback, true",
        "participant.reject-undeclared-behind-aspect, true",
        "participant.reset-settings-between-calls, true",
        "participant.graceful-shutdown, true",
        "participant.migrate, true",
        "participant.delivery, auto",
        "participant.token, hunter2",
        "participant.token-file, /run/hunter2",
        "participant.allow-auto-commit-writes, false"
    })
    void leftoverKeyOnlyLogsAWarning(String name, String value, CapturedOutput output) {
        String key = "concordat." + name;
        String variable = key.replace('.', '_').toUpperCase(Locale.ROOT);

        check(new MapPropertySource("file", Map.of(key, value)));
        for (String spelling : List.of(variable.replace("-", ""), variable.replace('-', '_'))) {
            check(new SystemEnvironmentPropertySource("test-systemEnvironment", Map.of(spelling, value)));
        }

        assertThat(output).contains(key + ": there is no such property").doesNotContain("hunter2");
    }

    @Test
    void serviceWithoutUnknownKeysLogsNothing(CapturedOutput output) {
        check(new MapPropertySource("file", Map.of()));

        assertThat(output).doesNotContain("StarterSettings");
    }
}
