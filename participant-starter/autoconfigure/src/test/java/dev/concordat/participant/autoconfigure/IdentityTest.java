package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Tests the participant and instance names of a service. */
class IdentityTest {

    private static ConcordatProperties properties(Map<String, String> settings) {
        return new Binder(new MapConfigurationPropertySource(settings))
                .bindOrCreate("concordat", ConcordatProperties.class);
    }

    private static Identity of(String setting, String value) {
        return IdentitySettings.of(properties(Map.of(setting, value)), "shop", () -> false);
    }

    @Test
    void participantNameDefaultsToTheApplicationName() {
        Identity usual = IdentitySettings.of(properties(Map.of()), "shop", () -> false);

        assertThat(usual.participant()).hasToString("shop");
        assertThat(usual.missingSetting()).isNull();
        assertThat(of("concordat.participant.name", "bank").participant()).hasToString("bank");
    }

    @Test
    void unnamedInstanceGetsANewNameInEachProcess() {
        Identity first = IdentitySettings.of(properties(Map.of()), "shop", () -> false);
        Identity second = IdentitySettings.of(properties(Map.of()), "shop", () -> false);

        assertThat(first.instance()).isNotBlank().isEqualTo(first.incarnation()).isNotEqualTo(second.instance());
    }

    @Test
    void namedInstanceIsDistinguishedFromItsEarlierProcesses() {
        Identity identity = of("concordat.participant.instance", "shop-1");

        assertThat(identity.instance()).isEqualTo("shop-1");
        assertThat(identity.incarnation()).matches("shop-1\\.[0-9a-f]{8}p[0-9a-f]{8}");
    }

    @Test
    void derivesAParticipantNameFromTheApplicationName() {
        assertThat(IdentitySettings.of(properties(Map.of()), "Order_Service", () -> false)
                        .participant())
                .hasToString("order-service");
        assertThat(IdentitySettings.of(properties(Map.of()), "com.acme.Order API ", () -> false)
                        .participant())
                .hasToString("com-acme-order-api");
        assertThatThrownBy(() -> IdentitySettings.of(properties(Map.of()), "orders/eu", () -> false))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("orders/eu");
    }

    @Test
    void blankNameCountsAsMissing() {
        assertThatThrownBy(() -> IdentitySettings.of(properties(Map.of()), " ", () -> false))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("has no participant name");
    }

    @Test
    void missingNameIsReportedLazilyWhenNothingCanParticipate() {
        Identity nobody = IdentitySettings.of(properties(Map.of()), null, () -> true);

        assertThat(nobody.participant()).hasToString("nobody");
        assertThat(nobody.instance()).isNotBlank();
        assertThat(nobody.missingSetting())
                .contains("has no participant name", "Set concordat.participant.name", "@ConcordatTest");
    }
}
