package dev.concordat.verification.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.verification.chaos.schedule.Round;
import dev.concordat.verification.chaos.schedule.Scenarios;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SettingsTest {

    @Test
    void usesAndReportsAFreshSeedIfNoneIsGiven() {
        Settings settings = Settings.of(new Properties(), 42);

        assertThat(settings.schedule().seed()).isEqualTo(42);
        assertThat(settings.replay()).isEqualTo("-Dchaos.seed=42 -Dchaos.minutes=3");
    }

    @Test
    void replayFlagsReproduceTheSchedule() {
        Settings first = Settings.of(of("chaos.seed", "9", "chaos.minutes", "5", "chaos.faults", "kill,clock"), 1);
        Settings repeated = Settings.of(fromFlags(first.replay()), 2);

        assertThat(repeated.schedule()).isEqualTo(first.schedule());
    }

    @Test
    void earlyPrepareIsAVariantThatIsReplayed() {
        Settings variant = Settings.of(of("chaos.early-prepare", "true"), 1);

        assertThat(Settings.of(new Properties(), 1).earlyPrepare()).isFalse();
        assertThat(Settings.of(fromFlags(variant.replay()), 2).earlyPrepare()).isTrue();
        assertThatThrownBy(() -> Settings.of(of("chaos.early-prepare", "yes"), 1))
                .hasMessageContaining("chaos.early-prepare");
    }

    @Test
    void everyScenarioHasTheRequestedNumberOfFaults() {
        for (String name : Scenarios.names()) {
            assertThat(Settings.of(of("chaos.scenario", name, "chaos.times", "7"), 1)
                            .schedule()
                            .rounds())
                    .flatExtracting(Round::steps)
                    .as(name)
                    .hasSize(7);
        }
    }

    @Test
    void rejectsUnknownScenarioAndListsValidOnes() {
        assertThatThrownBy(() -> Settings.of(of("chaos.scenario", "flood"), 1))
                .hasMessageContaining("flood")
                .hasMessageContaining("kill-leader");
    }

    @Test
    void rejectsNonNumericValues() {
        assertThatThrownBy(() -> Settings.of(of("chaos.minutes", "some"), 1)).hasMessageContaining("chaos.minutes");
    }

    private static Properties fromFlags(String flags) {
        Properties properties = new Properties();
        for (String flag : flags.split(" ", -1)) {
            int equals = flag.indexOf('=');
            properties.setProperty(flag.substring("-D".length(), equals), flag.substring(equals + 1));
        }
        return properties;
    }

    private static Properties of(String... keysAndValues) {
        Properties properties = new Properties();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            properties.setProperty(keysAndValues[i], keysAndValues[i + 1]);
        }
        return properties;
    }
}
