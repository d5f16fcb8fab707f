package dev.concordat.participant.internal.spring.settings;

import dev.concordat.protocol.internal.TlsSource;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;

/**
 * Supplies the SSL context (trust material and client certificate) and the options for the starter's own connections. It follows
 * updates of its SSL bundle, and keeps the previous context if an update cannot be loaded.
 */
public final class ClientBundle implements TlsSource {

    private static final Logger LOG = LoggerFactory.getLogger(ClientBundle.class);

    private final String name;
    private volatile Loaded loaded;

    private record Loaded(SSLContext context, SslOptions options) {

        Loaded(SslBundle bundle) {
            this(bundle.createSslContext(), Objects.requireNonNullElse(bundle.getOptions(), SslOptions.NONE));
        }
    }

    private ClientBundle(SslBundles bundles, String name) {
        this.name = name;
        this.loaded = new Loaded(bundles.getBundle(name));
        bundles.addBundleUpdateHandler(name, this::onBundleUpdate);
    }

    /**
     * Loads the named bundle and registers for its updates.
     *
     * @param bundles null if the application has none
     * @param property the property that names it
     */
    public static ClientBundle open(@Nullable SslBundles bundles, String name, String property) {
        if (bundles == null) {
            throw unknownBundle(property, name);
        }
        try {
            return new ClientBundle(bundles, name);
        } catch (NoSuchSslBundleException e) {
            throw unknownBundle(property, name);
        } catch (IllegalStateException e) {
            throw new InvalidSettingException(
                    property + " is '" + name + "', which cannot be read: " + e.getMessage() + ".",
                    "Check the files and passwords under spring.ssl.bundle.pem." + name + ".");
        }
    }

    private static InvalidSettingException unknownBundle(String property, String name) {
        return new InvalidSettingException(
                property + " is '" + name + "', but there is no SSL bundle of that name.",
                "Define it under spring.ssl.bundle.pem." + name + ", or use the name of an existing bundle.");
    }

    private void onBundleUpdate(SslBundle bundle) {
        try {
            loaded = new Loaded(bundle);
            LOG.info("Reloaded the SSL bundle for outgoing connections, bundle={}", name);
        } catch (IllegalStateException e) {
            LOG.warn("Could not load the changed SSL bundle, keeping the previous one, bundle={}", name, e);
        }
    }

    @Override
    public SSLContext get() {
        return loaded.context();
    }

    @Override
    public void applyOptions(SSLParameters parameters) {
        SslOptions options = loaded.options();
        if (options.getEnabledProtocols() != null) {
            parameters.setProtocols(options.getEnabledProtocols());
        }
        if (options.getCiphers() != null) {
            parameters.setCipherSuites(options.getCiphers());
        }
    }
}
