package dev.concordat.test.internal;

import dev.concordat.participant.autoconfigure.ConcordatConnectionDetails;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The coordinator of a developer's services. The first service to bind the port runs it. The others use it, and one of them
 * replaces it when that service stops. Thread-safe.
 */
final class SharedCoordinator implements ConcordatConnectionDetails, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SharedCoordinator.class);
    private static final Pattern LOOPBACK = Pattern.compile("(?i)http://(?:127\\.0\\.0\\.1|localhost):(\\d{1,5})/?");
    private static final int DEFAULT_PORT = 8700;
    private static final int PROBE_MILLIS = 5_000;
    private static final int MAX_PROBE_BYTES = 65_536;
    private static final long TAKEOVER_MILLIS = 250;

    private final String cluster;
    private final URI url;
    private final ScheduledExecutorService takeover =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.numbered("concordat-development-"));
    private @Nullable InMemoryCoordinator own;

    /** The part of {@code GET /v1/cluster} that identifies a coordinator. */
    record Peer(@Nullable String cluster, @Nullable Boolean development) {}

    SharedCoordinator(String cluster, int port) {
        this.cluster = cluster;
        this.url = URI.create("http://127.0.0.1:" + port);
        if (!tryHost()) {
            join();
        }
    }

    /** Returns the port at which the service, and so probably the developer's other services, expect a local coordinator. */
    static int portIn(Environment environment) {
        return Binder.get(environment)
                .bind("concordat.coordinator.urls", Bindable.listOf(String.class))
                .orElseGet(List::of)
                .stream()
                .map(LOOPBACK::matcher)
                .filter(Matcher::matches)
                .map(match -> Integer.parseInt(match.group(1)))
                .findFirst()
                .orElse(DEFAULT_PORT);
    }

    private synchronized boolean tryHost() {
        if (takeover.isShutdown()) {
            return false;
        }
        try {
            own = InMemoryCoordinator.forDevelopment(cluster, url.getPort());
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof BindException) {
                return false;
            }
            throw e;
        }
        takeover.shutdown();
        LOG.warn(
                "Started an in-memory coordinator for development. It keeps nothing: when this service stops, open transactions"
                        + " and sagas are aborted, and one that is committing can stay partly committed, url={}",
                url);
        return true;
    }

    private void join() {
        Peer peer = probe();
        if (!cluster.equals(peer.cluster())) {
            throw portInUse(
                    peer.cluster() == null ? "it is no coordinator" : "its cluster is '" + peer.cluster() + "'");
        }
        // An empty coordinator must not replace a real one that restarts: it would abort what that one has committed.
        if (Boolean.TRUE.equals(peer.development())) {
            LOG.info("Using the in-memory coordinator of another service. It keeps nothing, url={}", url);
            var unused = takeover.scheduleWithFixedDelay(
                    this::tryHost, TAKEOVER_MILLIS, TAKEOVER_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            LOG.info("Using the coordinator that is already running, instead of an in-memory one, url={}", url);
        }
    }

    private Peer probe() {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) url.resolve("/v1/cluster").toURL().openConnection(Proxy.NO_PROXY);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Accept", "application/json");
            connection.setConnectTimeout(PROBE_MILLIS);
            connection.setReadTimeout(PROBE_MILLIS);
            try (InputStream body = connection.getInputStream()) {
                return Json.wire()
                        .read(new String(body.readNBytes(MAX_PROBE_BYTES), StandardCharsets.UTF_8), Peer.class);
            }
        } catch (IOException | JsonException e) {
            throw portInUse(e.toString());
        }
    }

    private InvalidSettingException portInUse(String finding) {
        return new InvalidSettingException(
                "The development coordinator cannot listen on " + url
                        + ". The port is in use, but not by a coordinator of cluster '" + cluster
                        + "' that needs no token (" + finding + ").",
                "Stop that process, or give all services another port, as in concordat.coordinator.urls=http://127.0.0.1:8790. To use"
                        + " a coordinator with a token, start the service without the DevelopmentCoordinator.");
    }

    @Override
    public List<URI> getUrls() {
        return List.of(url);
    }

    @Override
    public synchronized void close() {
        takeover.shutdown();
        if (own != null) {
            own.awaitDeliveries();
            own.close();
        }
    }
}
