package dev.concordat.participant.internal.spring.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;

/** Tests SSL bundles whose certificates change while the service runs. */
class ClientBundleTest {

    private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();

    private static SslBundle of(SSLContext context) {
        SslBundle bundle = mock();
        when(bundle.createSslContext()).thenReturn(context);
        return bundle;
    }

    private static SslBundle unreadable() {
        SslBundle bundle = mock();
        when(bundle.createSslContext()).thenThrow(new IllegalStateException("wrong password"));
        return bundle;
    }

    @Test
    void reloadsAChangedBundleUnlessItIsUnusable() {
        SSLContext first = mock();
        SSLContext second = mock();
        bundles.registerBundle("mine", of(first));
        ClientBundle bundle = ClientBundle.open(bundles, "mine", "concordat.coordinator.ssl-bundle");
        assertThat(bundle.get()).isSameAs(first);

        bundles.updateBundle("mine", of(second));
        bundles.updateBundle("mine", unreadable());

        assertThat(bundle.get()).isSameAs(second);
    }

    @Test
    void missingBundleIsReported() {
        assertThatThrownBy(() -> ClientBundle.open(bundles, "mine", "concordat.coordinator.ssl-bundle"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("there is no SSL bundle");
        assertThatThrownBy(() -> ClientBundle.open(null, "mine", "concordat.coordinator.ssl-bundle"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("there is no SSL bundle");
    }

    @Test
    void unreadableBundleIsExplained() {
        bundles.registerBundle("mine", unreadable());

        assertThatThrownBy(() -> ClientBundle.open(bundles, "mine", "concordat.coordinator.ssl-bundle"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("wrong password");
    }
}
