package dev.concordat.verification.site;

import dev.concordat.verification.support.Ports;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The production-like setup of a service: on its own host, under a context path, and behind Spring Security with CSRF
 * protection. It has no callback URL, and no security rule for the starter.
 *
 * @param host the host to listen on
 * @param port the port to listen on
 * @param contextPath the context path, with or without a trailing slash
 */
public record Deployment(Host host, int port, String contextPath) {

    private static final Logger LOG = LoggerFactory.getLogger(Deployment.class);

    /** Creates a deployment on a free port. */
    public Deployment(Host host, String contextPath) {
        this(host, Ports.free(), contextPath);
    }

    /** The base URL of the service, without a trailing slash. */
    public URI url() {
        return URI.create("http://" + host.hostName() + ":" + port + contextPath.replaceFirst("/$", ""));
    }

    /** The properties of a web application with these further configuration classes. */
    public Map<String, String> settings(Class<?>... configurations) {
        Map<String, String> settings =
                common(Stream.concat(Stream.of(SecurityConfiguration.class), Stream.of(configurations)));
        settings.put("server.address", host.hostName());
        settings.put("server.port", String.valueOf(port));
        settings.put("server.servlet.context-path", contextPath);
        settings.put("spring.autoconfigure.exclude", "");
        return settings;
    }

    /** The properties of an application without a web server that calls deployed services. */
    public static Map<String, String> worker(Class<?>... configurations) {
        Map<String, String> settings = common(Stream.of(configurations));
        settings.put("spring.main.web-application-type", "none");
        return settings;
    }

    /** Properties as command-line arguments. */
    public static List<String> arguments(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(setting -> "--" + setting.getKey() + "=" + setting.getValue())
                .toList();
    }

    /**
     * Logs a warning if a part of the deployment is not available on this machine.
     *
     * @return {@code available}
     * @throws AssertionError instead of the warning, with {@code CI_DEPLOYMENT=required} in the environment
     */
    static boolean check(boolean available, String fallback) {
        if (!available) {
            if ("required".equals(System.getenv("CI_DEPLOYMENT"))) {
                throw new AssertionError("CI_DEPLOYMENT=required forbids this fallback: " + fallback);
            }
            LOG.warn("The tests run in a reduced deployment. {}", fallback);
        }
        return available;
    }

    private static Map<String, String> common(Stream<Class<?>> configurations) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("spring.main.sources", configurations.map(Class::getName).collect(Collectors.joining(",")));
        settings.put("concordat.propagation.hosts", "*.test,127.0.0.1");
        return settings;
    }
}
