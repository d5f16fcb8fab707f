package dev.concordat.participant.internal.spring.startup;

import static dev.concordat.participant.internal.transaction.incoming.HolderLocator.URL_SUFFIX;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Builds the URL at which other instances forward calls to this one. */
public final class OwnAddress {

    private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);
    private static final String LOOPBACK = "127.0.0.1";
    private static final Set<String> WILDCARD_ADDRESSES = Set.of("", "0.0.0.0", "::", "[::]");

    private OwnAddress() {}

    /**
     * Returns the URL to register; null if none is set and there is no web server.
     *
     * @param configured value of {@code concordat.participant.url}; without a path it gets the context path
     * @param defaultHost used if neither that nor {@code server.address} names a host
     */
    public static @Nullable String of(@Nullable URI configured, Environment environment, Supplier<String> defaultHost) {
        String contextPath = stripTrailingSlashes(Binder.get(environment)
                .bind("server.servlet.context-path", String.class)
                .orElse("")
                .strip());
        if (configured != null) {
            String url = stripTrailingSlashes(configured.toString());
            String path = stripTrailingSlashes(Objects.requireNonNullElse(configured.getRawPath(), ""));
            if (path.isEmpty()) {
                return url + contextPath + URL_SUFFIX;
            }
            return path.equals(contextPath + URL_SUFFIX) ? url : url + URL_SUFFIX;
        }
        String port = environment.getProperty("local.server.port");
        if (port == null) {
            return null;
        }
        String bindAddress = environment.getProperty("server.address", "").strip();
        String host = WILDCARD_ADDRESSES.contains(bindAddress) ? defaultHost.get() : bindAddress;
        return (isTlsEnabled(environment) ? "https" : "http") + "://"
                + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port + contextPath
                + URL_SUFFIX;
    }

    /** Returns the local address that routes to the first coordinator on another machine, or else loopback. Sends no packet. */
    public static String localHostFor(List<URI> coordinators) {
        for (URI coordinator : coordinators) {
            try (DatagramSocket route = new DatagramSocket()) {
                InetAddress remote = InetAddress.getByName(coordinator.getHost());
                if (!remote.isLoopbackAddress() && NetworkInterface.getByInetAddress(remote) == null) {
                    route.connect(new InetSocketAddress(remote, 1));
                    InetAddress local = route.getLocalAddress();
                    if (!local.isAnyLocalAddress() && !(local instanceof Inet6Address && local.isLinkLocalAddress())) {
                        return local.getHostAddress().replaceFirst("%.*", "");
                    }
                }
            } catch (IOException e) {
                LOG.debug("Could not find the route to a coordinator, url={}", coordinator, e);
            }
        }
        return LOOPBACK;
    }

    private static String stripTrailingSlashes(String text) {
        return text.replaceFirst("/+$", "");
    }

    /** As in Spring Boot, any {@code server.ssl} property enables TLS unless {@code enabled} is false. */
    private static boolean isTlsEnabled(Environment environment) {
        return Binder.get(environment)
                .bind("server.ssl", Bindable.mapOf(String.class, Object.class))
                .map(ssl -> !"false".equalsIgnoreCase(String.valueOf(ssl.get("enabled"))))
                .orElse(false);
    }
}
