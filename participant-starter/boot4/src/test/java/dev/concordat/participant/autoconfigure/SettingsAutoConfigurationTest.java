package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests the settings check at startup. Only properties are bound; nothing connects to the URLs. */
@ExtendWith(OutputCaptureExtension.class)
class SettingsAutoConfigurationTest {

    @EnableConfigurationProperties(ConcordatProperties.class)
    static class Bound {}

    private static ApplicationContextRunner with(PropertySource<?> source) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SettingsAutoConfiguration.class))
                .withUserConfiguration(Bound.class)
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(source));
    }

    private static ApplicationContextRunner with(Map<String, Object> properties) {
        return with(new MapPropertySource("file", properties));
    }

    private static ApplicationContextRunner withVariables(Map<String, Object> variables) {
        return with(new SystemEnvironmentPropertySource("test-systemEnvironment", variables));
    }

    @ParameterizedTest
    @CsvSource({
        "concordat.coordinator.token.file, x, Did you mean concordat.coordinator.token-file",
        "concordat.coordinator.tokn, x, Did you mean concordat.coordinator.token",
        "concordat.coordinator.token[0], x, which takes one value",
        "concordat.coordinator.auth-token, x, Did you mean concordat.coordinator.token",
        "concordat.token-file, x, .token-file",
        "concordat.coordinator.ssl.bundle, x, Did you mean concordat.coordinator.ssl-bundle",
        "concordat.timeout, 30, Write 30s for seconds",
        "concordat.enabled, off, does not switch the starter off"
    })
    void failsOnASettingThatCannotHaveItsIntendedEffect(String key, String value, String message) {
        with(Map.of(key, value))
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(InvalidSettingException.class)
                        .hasMessageContaining(key)
                        .hasMessageContaining(message));
    }

    @Test
    void failsOnAMisspeltTokenVariableWithoutShowingItsValue() {
        withVariables(Map.of("CONCORDAT_COORDINATORS_TOKEN", "hunter2"))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("(CONCORDAT_COORDINATOR_TOKEN)")
                        .hasMessageNotContaining("hunter2"));
    }

    @ParameterizedTest
    @CsvSource({
        "concordat.coordinator.token, ${UNSET_VARIABLE}, not set",
        "concordat.coordinator.token, ${EMPTY_VARIABLE}, is empty",
        "concordat.coordinator.clusters.east-1.token, $(UNSET_VARIABLE), not set",
        "concordat.coordinator.clusters[East_1].token, %UNSET_VARIABLE%, not set",
        "concordat.discovery.password, $UNSET_VARIABLE, not set",
        "concordat.propagation.secrets, 'a-secret,${UNSET_VARIABLE}', not set",
        "concordat.propagation.secrets[0], $(UNSET_VARIABLE), not set"
    })
    void failsOnACredentialWhoseVariableHasNoValue(String key, String value, String problem) {
        with(Map.of(key, value, "EMPTY_VARIABLE", ""))
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(InvalidSettingException.class)
                        .hasMessageContaining(problem)
                        .hasMessageNotContaining("_VARIABLE"));
    }

    @ParameterizedTest
    @CsvSource({"CONCORDAT_COORDINATOR_TOKEN, ''", "CONCORDAT_COORDINATOR_CLUSTERS_EAST_TOKEN, $(EAST_TOKEN)"})
    void failsOnACredentialVariableThatTheDeploymentDidNotFill(String variable, String value) {
        withVariables(Map.of(variable, value))
                .run(context -> assertThat(context).getFailure().hasMessageContaining(".token: it"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"${SET_VARIABLE}", "${UNSET_VARIABLE:}", "", "pa$$word", "$ecret42", "a$(b)c,$D", "100%sure%"})
    void startsWithARealOrOptionalPassword(String password) {
        with(Map.of("concordat.discovery.password", password, "SET_VARIABLE", "hunter2"))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void startsWithTheVariablesOfACoordinatorAndItsCommands() {
        withVariables(Map.of(
                        "CONCORDAT_SECURITY_PARTICIPANTTOKEN", "x",
                        "CONCORDAT_TOKEN", "x",
                        "CONCORDAT_COORDINATOR_PORT", "tcp://10.0.0.1:8700"))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void warnsOfOtherUnknownKeysAndOfDurationsWithoutAUnit(CapturedOutput output) {
        with(Map.of("concordat.recovery.intervall", "2s", "concordat.timeout", 20_000))
                .run(context -> assertThat(
                                context.getBean(ConcordatProperties.class).timeout())
                        .isEqualTo(Duration.ofSeconds(20)));

        assertThat(output.getAll())
                .contains("Did you mean concordat.recovery.interval.", "it means 20000 milliseconds");
    }

    @ParameterizedTest
    @CsvSource({"concordat.enabled, on", "concordat.discovery.type, 'etcd '"})
    void warnsOfAValueThatAConditionIgnores(String key, String value, CapturedOutput output) {
        with(Map.of(key, value)).run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll()).contains(key + ": ", "'" + value + "' is ignored");
    }

    @Test
    void warnsOfQuotesInAValueWithoutShowingIt(CapturedOutput output) {
        withVariables(Map.of("CONCORDAT_COORDINATOR_TOKEN", "\"hunter2\""))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll())
                .contains("concordat.coordinator.token: the quotes")
                .doesNotContain("hunter2");
    }

    @Test
    void ignoresTrailingCommasAndBlanksAndExpandsTheHomeDirectory() {
        with(Map.of(
                        "concordat.coordinator.urls", "http://a:1, ,http://b:1,",
                        "concordat.participant.excluded-data-sources", "reports,",
                        "concordat.coordinator.token", "secret ",
                        "concordat.participant.url", "http://c:1 ",
                        "concordat.coordinator.token-file", "~/token",
                        "concordat.timeout", "20s "))
                .run(context -> {
                    ConcordatProperties bound = context.getBean(ConcordatProperties.class);
                    assertThat(bound.coordinator().urls())
                            .containsExactly(URI.create("http://a:1"), URI.create("http://b:1"));
                    assertThat(bound.participant().excludedDataSources()).containsExactly("reports");
                    assertThat(bound.coordinator().token()).isEqualTo("secret");
                    assertThat(bound.participant().url()).hasToString("http://c:1");
                    assertThat(bound.coordinator().tokenFile()).isEqualTo(System.getProperty("user.home") + "/token");
                    assertThat(bound.timeout()).isEqualTo(Duration.ofSeconds(20));
                });
    }
}
