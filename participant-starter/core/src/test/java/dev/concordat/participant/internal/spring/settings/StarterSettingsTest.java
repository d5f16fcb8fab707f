package dev.concordat.participant.internal.spring.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

@ExtendWith(OutputCaptureExtension.class)
class StarterSettingsTest {

    @ParameterizedTest
    @CsvSource({
        "true, on-return, true",
        "true, ON_RETURN, true",
        "true, on-request, false",
        "true, '', false",
        "false, on-return, false"
    })
    void warnsIfSingleTransactionOverridesThePrepareMode(
            String singleTransaction, String prepare, boolean warns, CapturedOutput output) {
        StarterSettings.check(new MockEnvironment()
                .withProperty("concordat.single-transaction", singleTransaction)
                .withProperty("concordat.prepare", prepare));

        assertThat(output.getAll().contains("concordat.prepare=on-return is ignored"))
                .isEqualTo(warns);
    }
}
