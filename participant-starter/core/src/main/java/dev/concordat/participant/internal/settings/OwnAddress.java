package dev.concordat.participant.internal.settings;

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

/** Builds the URL at which other instances forward calls to this one, and at which coordinators post callbacks. */
public final class OwnAddress {

    private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);
    private static final String CALLBACKS = "/concordat";
    private static final String LOOPBACK = "127.0.0.1";
    private static final Set<String> EVERY_INTERFACE = Set.of("", "0.0.0.0", "::", "[::]");

    private OwnAddress() {}

    /**
     * Returns the URL; null if none is set and there is no web server.
     *
     * @param set value of {@code concordat.participant.url}; without a path it gets the context path
     * @param defaultHost used if neither that nor {@code server.address} names a host
     */
    public static @Nullable String of(@Nullable URI set, Environment environment, Supplier<String> defaultHost) {
        String contextPath = withoutSlashes(Binder.get(environment)
                .bind("server.servlet.context-path", String.class)
                .orElse("")
                .strip());
        if (set != null) {
            String url = withoutSlashes(set.toString());
            String path = withoutSlashes(Objects.requireNonNullElse(set.getRawPath(), ""));
            if (path.isEmpty()) {
                return url + contextPath + CALLBACKS;
            }
            return path.equals(contextPath + CALLBACKS) ? url : url + CALLBACKS;
        }
        String port = environment.getProperty("local.server.port");
        if (port == null) {
            return null;
        }
        String bound = environment.getProperty("server.address", "").strip();
        String host = EVERY_INTERFACE.contains(bound) ? defaultHost.get() : bound;
        return (speaksTls(environment) ? "https" : "http") + "://"
                + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port + contextPath
                + CALLBACKS;
    }

    /** Returns the local address that routes to the first coordinator on another machine, or else loopback. Sends no packet. */
    public static String hostTowards(List<URI> coordinators) {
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

    private static String withoutSlashes(String text) {
        return text.replaceFirst("/+$", "");
    }

    /** As in Spring Boot, any {@code server.ssl} property enables TLS unless {@code enabled} is false. */
    private static boolean speaksTls(Environment environment) {
        return Binder.get(environment)
                .bind("server.ssl", Bindable.mapOf(String.class, Object.class))
                .map(ssl -> !"false".equalsIgnoreCase(String.valueOf(ssl.get("enabled"))))
                .orElse(false);
    }
}
