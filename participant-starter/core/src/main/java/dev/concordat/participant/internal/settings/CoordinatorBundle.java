package dev.concordat.participant.internal.settings;

import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Supplies the SSL context (trust material and client certificate) for connections to the coordinators. It follows
 * updates of its SSL bundle, and keeps the previous context if an update cannot be loaded.
 */
public final class CoordinatorBundle implements Supplier<SSLContext> {

    static final String PROPERTY = "concordat.coordinator.ssl-bundle";

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorBundle.class);

    private final String name;
    private volatile SSLContext context;

    private CoordinatorBundle(SslBundles bundles, String name) {
        this.name = name;
        this.context = bundles.getBundle(name).createSslContext();
        bundles.addBundleUpdateHandler(name, this::onBundleUpdate);
    }

    /**
     * Loads the named bundle and registers for its updates.
     *
     * @param bundles null if the application has none
     */
    public static CoordinatorBundle open(@Nullable SslBundles bundles, String name) {
        return open(bundles, name, PROPERTY);
    }

    /** Loads the bundle that another property names. */
    public static CoordinatorBundle open(@Nullable SslBundles bundles, String name, String property) {
        if (bundles == null) {
            throw unknownBundle(property, name);
        }
        try {
            return new CoordinatorBundle(bundles, name);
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
            context = bundle.createSslContext();
            LOG.info("Reloaded the SSL bundle for connections to the coordinators, bundle={}", name);
        } catch (IllegalStateException e) {
            LOG.warn("Could not load the changed SSL bundle, keeping the previous one, bundle={}", name, e);
        }
    }

    @Override
    public SSLContext get() {
        return context;
    }
}
