package dev.concordat.participant.internal.spring.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.support.Recommended;
import java.util.Collections;
import org.junit.jupiter.api.Test;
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

    @ParameterizedTest
    @CsvSource({
        "concordat.defaults, '', 1",
        "concordat.single-transaction, '', 1",
        "concordat.defaults, 2027, 0",
        "concordat.defaults, 2027-2, 0",
        "concordat.defaults, 2027-3, 0",
        "concordat.single-transaction, true, 0",
        "concordat.single-transaction, false, 0",
        "concordat.singleTransaction, false, 0"
    })
    void warnsOnceIfNeitherASetNorSingleTransactionIsChosen(
            String property, String value, int warnings, CapturedOutput output) {
        StarterSettings.check(new MockEnvironment().withProperty(property, value));

        assertThat(output.getAll().lines().filter(line -> line.contains("concordat.defaults is not set")))
                .hasSize(warnings)
                .allSatisfy(line -> assertThat(line).contains("WARN", "Set concordat.defaults=2027-3"));
    }

    @Test
    void messagesAdviseTheNewestSet() {
        assertThat(Recommended.SET).isEqualTo(Collections.max(Defaults.SETS.keySet()));
    }
}
