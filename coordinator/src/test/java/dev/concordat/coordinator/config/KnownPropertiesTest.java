package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

/** Tests which options and environment variables make a node's startup fail. */
// A starting application switches logging off for a moment.
@ResourceLock("applications")
class KnownPropertiesTest {

    private static void check(Map<String, Object> variables, String... options) {
        MockEnvironment environment = new MockEnvironment();
        environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));
        environment.getPropertySources().addFirst(new SimpleCommandLinePropertySource(options));
        ConfigurationPropertySources.attach(environment);
        new KnownProperties().check(environment);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--json", "--port=8701", "--data-dir=x", "--server", "--raft.members=x", "--token=hunter2"})
    void rejectsAnUnknownOption(String option) {
        assertThatThrownBy(() -> check(Map.of(), option))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageStartingWith(option.replaceAll("=.*", "") + ": a node has no such option")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void rejectsAWrongKeyWhoseValueIsAVariableOfTheSameName() {
        assertThatThrownBy(() -> check(Map.of(), "--concordat.data.dir=${CONCORDAT_DATA_DIR:/var/lib/concordat}"))
                .hasMessageContaining("concordat.data.dir");
    }

    @ParameterizedTest
    @CsvSource({
        "concordat.security.operator-token, ${OPERATOR_VARIABLE}, it refers to a variable that is not set",
        "concordat.security.token, prefix-$(TOKEN_VARIABLE), it refers to a variable that is not set",
        "concordat.security.participant-token, $(openssl rand -hex 24), it refers to a variable that is not set",
        "concordat.discovery.token, %CONSUL_VARIABLE%, it refers to a variable that is not set",
        "concordat.discovery.password, $ETCD_VARIABLE, it refers to a variable that is not set",
        "concordat.history.password, ${EMPTY_VARIABLE}, its variable is empty"
    })
    void rejectsACredentialWhoseVariableHasNoValue(String property, String value, String problem) {
        assertThatThrownBy(() -> check(Map.of("EMPTY_VARIABLE", ""), "--" + property + "=" + value))
                .hasMessageStartingWith(property + ": " + problem)
                .hasMessageNotContaining("_VARIABLE");
    }

    @Test
    void checksOnlyTheCredentialThatTakesEffect() {
        Map<String, Object> variables = Map.of("CONCORDAT_SECURITY_OPERATORTOKEN", "$(OPERATOR_TOKEN)");

        assertThatThrownBy(() -> check(variables))
                .hasMessageStartingWith("concordat.security.operator-token: it refers");
        assertThatCode(() -> check(variables, "--concordat.security.operator-token=real$token%42"))
                .doesNotThrowAnyException();
    }

    @Test
    void acceptsWholeSecondsWrittenAsMilliseconds() {
        assertThatCode(() -> check(Map.of(), "--concordat.max-lifetime=10000")).doesNotThrowAnyException();
    }

    @Test
    void acceptsOptionsOfSpringAndKeysThatPlaceholdersUse() {
        assertThatCode(() -> check(
                        Map.of("CONCORDAT_SECURITY_TOKENS", "a-secret-long-enough"),
                        "--debug",
                        "--logging.level.dev.concordat=debug",
                        "--node=n2",
                        "--concordat.node-id=${node}",
                        "--concordat.security.operator-token=${CONCORDAT_SECURITY_TOKENS}"))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"CONCORDAT_RAFT_MEMBER", "CONCORDAT_SECURITY_TOKN", "CONCORDAT_SECURITY_PARTICIPANT_TOKENFILE"})
    void rejectsAVariableThatNearlyNamesACriticalProperty(String variable) {
        assertThatThrownBy(() -> check(Map.of(variable, "x"))).hasMessageStartingWith(variable + ": there is no such");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void warnsOfOtherVariablesExceptKubernetesServiceLinks(CapturedOutput output) {
        check(Map.of(
                "CONCORDAT_TOKEN", "for-the-commands",
                "CONCORDAT_MAXLIFETIM", "1h",
                "CONCORDAT_PORT", "tcp://10.0.0.1:8700",
                "CONCORDAT_SERVICE_HOST", "10.0.0.1"));

        assertThat(output.getAll())
                .contains("CONCORDAT_MAXLIFETIM")
                .doesNotContain("CONCORDAT_PORT", "CONCORDAT_SERVICE");
    }
}
