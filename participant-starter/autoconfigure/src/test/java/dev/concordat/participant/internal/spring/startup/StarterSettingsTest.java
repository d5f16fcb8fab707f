package dev.concordat.participant.internal.spring.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.env.MockEnvironment;

/** Tests how the start treats removed properties and values. */
@ExtendWith(OutputCaptureExtension.class)
class StarterSettingsTest {

    private final Logger logger = (Logger) LoggerFactory.getLogger(StarterSettings.class);

    @BeforeEach
    void enableLogging() {
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void resetLogging() {
        logger.setLevel(null);
    }

    /** The first source has the highest precedence. */
    private static void check(PropertySource<?>... sources) {
        MockEnvironment environment = new MockEnvironment();
        Stream.of(sources).forEach(environment.getPropertySources()::addLast);
        StarterSettings.check(environment);
    }

    /** Returns the ways to set one property. */
    private static List<PropertySource<?>> sources(String property, String value) throws IOException {
        String variable = property.replace('.', '_').toUpperCase(Locale.ROOT);
        return List.of(
                new YamlPropertySourceLoader()
                        .load("yaml", text(property + ": " + value))
                        .get(0),
                new PropertiesPropertySourceLoader()
                        .load("properties", text(property + "=" + value + " "))
                        .get(0),
                new MapPropertySource("upper case", Map.of(property.toUpperCase(Locale.ROOT), value)),
                new MapPropertySource("underscores", Map.of(property.replace('-', '_'), value)),
                new MapPropertySource("placeholder", Map.of(property, "${unset:" + value + "}")),
                variables(Map.of(variable.replace("-", ""), " " + value + " ")),
                variables(Map.of(variable.replace('-', '_'), value)),
                new PropertySource<>("not enumerable") {
                    @Override
                    public @Nullable Object getProperty(String key) {
                        return key.equals(property) ? value : null;
                    }
                });
    }

    private static ByteArrayResource text(String content) {
        return new ByteArrayResource(content.getBytes(StandardCharsets.UTF_8));
    }

    private static PropertySource<?> variables(Map<String, Object> values) {
        return new SystemEnvironmentPropertySource("test-systemEnvironment", values);
    }

    @ParameterizedTest
    @CsvSource({
        "defaults, 2027-3",
        "single-transaction, true",
        "strict, true",
        "strict, on",
        "strict, YES",
        "strict, 1",
        "prepare, on-return",
        "prepare, ON_RETURN",
        "propagation.abort-on-undone-call, true",
        "resources.omit-default-cluster, false",
        "outbox.rocketmq, true",
        "participant.prepare, onReturn",
        "participant.padded-xa-names, true",
        "participant.abort-on-ignored-rollback, true",
        "participant.reject-undeclared-behind-aspect, true",
        "participant.reset-settings-between-calls, true",
        "participant.graceful-shutdown, true",
        "participant.migrate, true",
        "participant.delivery, AUTO",
        "participant.token, hunter2",
        "participant.token-file, /run/hunter2",
        "participant.allow-auto-commit-writes, off"
    })
    void valueOfThePresentBehaviourLogsOneLineFromEverySource(String name, String value, CapturedOutput output)
            throws IOException {
        List<PropertySource<?>> sources = sources("concordat." + name, value);

        sources.forEach(StarterSettingsTest::check);

        assertThat(output.getAll().lines().filter(line -> line.contains("properties=concordat." + name)))
                .hasSameSizeAs(sources)
                .allSatisfy(line -> assertThat(line).contains("INFO"));
        assertThat(output).doesNotContain("WARN", "hunter2");
    }

    @ParameterizedTest
    @CsvSource({
        "defaults, 2027, set concordat.defaults=2027-3",
        "defaults, 2027-2, set concordat.defaults=2027-3",
        "single-transaction, false, Prepare.ON_RETURN",
        "strict, false, concordat.threads.contextless-work=warn",
        "strict, maybe, fix what its warnings report",
        "prepare, on-request, Prepare.ON_REQUEST",
        "propagation.abort-on-undone-call, false, keep their status",
        "resources.omit-default-cluster, true, Stop all instances",
        "outbox.rocketmq, false, NOT_SUPPORTED",
        "participant.prepare, ON_REQUEST, Prepare.ON_REQUEST",
        "participant.padded-xa-names, false, FLUSH BINARY LOGS",
        "participant.abort-on-ignored-rollback, false, SAVEPOINT",
        "participant.reject-undeclared-behind-aspect, false, session-settings",
        "participant.reset-settings-between-calls, false, in each call",
        "participant.graceful-shutdown, false, concordat.participant.drain",
        "participant.migrate, false, initialize-schema=never",
        "participant.migrate, 0, initialize-schema=never",
        "participant.delivery, callback, Remove the property",
        "participant.allow-auto-commit-writes, true, NOT_SUPPORTED",
        "participant.missing-transactional, warn, add @Transactional",
        "participant.undeclared-session-settings, warn, set it to allow"
    })
    void otherValueStopsTheStartFromEverySource(String name, String value, String step) throws IOException {
        for (PropertySource<?> source : sources("concordat." + name, value)) {
            assertThatThrownBy(() -> check(source), source.getName())
                    .isInstanceOf(InvalidSettingException.class)
                    .hasMessageContainingAll("concordat." + name + ": ", "'" + value + "'", step);
        }
    }

    @Test
    void oneLineListsAllRedundantProperties(CapturedOutput output) {
        check(variables(Map.of("CONCORDAT_DEFAULTS", "2027-3", "CONCORDAT_STRICT", "")));

        assertThat(output)
                .containsOnlyOnce("have no effect")
                .contains("concordat.defaults", "concordat.strict", "no instance of 0.11.0");
    }

    @Test
    void oneFailureListsAllRejectedProperties() {
        assertThatThrownBy(() -> check(variables(Map.of("CONCORDAT_STRICT", "no", "CONCORDAT_PREPARE", "on-request"))))
                .hasMessageContainingAll("concordat.strict: ", "concordat.prepare: ");
    }

    /** In 0.11.0 it clears the set of a lower source. */
    @Test
    void emptyDefaultsStopTheStart() {
        assertThatThrownBy(() -> check(variables(Map.of("CONCORDAT_DEFAULTS", ""))))
                .hasMessageContaining("concordat.defaults: ");
    }

    @Test
    void onlyTheEffectiveValueCounts() {
        PropertySource<?> on = variables(Map.of("CONCORDAT_STRICT", "true"));
        PropertySource<?> off = new MapPropertySource("file", Map.of("concordat.strict", "false"));

        check(on, off);

        assertThatThrownBy(() -> check(off, on)).isInstanceOf(InvalidSettingException.class);
    }

    @Test
    void typoIsNotCorrectedToARemovedProperty(CapturedOutput output) {
        check(new MapPropertySource("file", Map.of("concordat.stirct", "true")));

        assertThat(output).contains("no such property").doesNotContain("concordat.strict");
    }

    @Test
    void serviceWithoutRemovedPropertiesLogsNothing(CapturedOutput output) {
        check();

        assertThat(output).doesNotContain("StarterSettings");
    }
}
