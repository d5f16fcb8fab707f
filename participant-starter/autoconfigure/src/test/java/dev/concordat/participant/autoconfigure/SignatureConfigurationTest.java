package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.adapter.actuator.SecretSanitizer;
import dev.concordat.participant.internal.transaction.context.Signatures;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class SignatureConfigurationTest {

    private static final String SECRET = "s".repeat(32);

    private static ApplicationContextRunner with(String secrets) {
        return new ApplicationContextRunner()
                .withUserConfiguration(SignatureConfiguration.class)
                .withPropertyValues("concordat.propagation.secrets=" + secrets);
    }

    @Test
    void shortSecretStopsTheStartAndIsNotShown(CapturedOutput log) {
        String tooShort = "t".repeat(31);
        with(SECRET + "," + tooShort)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("fewer than 32"));

        assertThat(log.getAll()).doesNotContain(SECRET, tooShort);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", " ", "\t"})
    void secretsWithoutACommaBetweenThemStopTheStart(String separator, CapturedOutput log) {
        with(SECRET + separator + "t".repeat(32))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("would count as one secret"));

        assertThat(log.getAll()).doesNotContain(SECRET);
    }

    @Test
    void acceptsAPassphraseAndBlanksAroundCommas() {
        with(SECRET + ",\n a passphrase that is long enough to sign \n")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"urls=http://127.0.0.1:1", "urls[0]=http://127.0.0.1:1", "service=concordat"})
    void serviceWithoutASecretStartsOnlyIfItAcceptsUnsignedCalls(String coordinators) {
        ApplicationContextRunner service = with("").withPropertyValues("concordat.coordinator." + coordinators);

        service.run(context -> assertThat(context).getFailure().hasMessageContaining("secrets is not set"));
        service.withPropertyValues("concordat.propagation.accept-unsigned=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void applicationWithoutCoordinatorsNeedsNoSecret() {
        with("").run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void actuatorShowsNoValueThatContainsASecret() {
        with(SECRET)
                .run(context -> assertThat(Stream.of(SECRET, "app.jar --key=" + SECRET, "harmless")
                                .map(value -> context.getBean(SecretSanitizer.class)
                                        .apply(new SanitizableData(null, "ANY", value))
                                        .getValue()))
                        .containsExactly(SanitizableData.SANITIZED_VALUE, SanitizableData.SANITIZED_VALUE, "harmless"));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, false, false",
        "localhost, false, false",
        "[::1], false, false",
        "coordinator.invalid, false, true",
        "coordinator.invalid, true, false"
    })
    void warnsWithoutSecretsUnlessTheCoordinatorIsLocal(
            String host, boolean hasSecret, boolean warns, CapturedOutput log) {
        SignatureConfiguration.warnIfExposed(
                new Signatures(hasSecret ? List.of(SECRET) : List.of(), false, InstantSource.system()),
                false,
                List.of(URI.create("http://" + host + ":8700")));

        assertThat(log.getAll().contains("Any client of this service")).isEqualTo(warns);
    }
}
