package dev.concordat.coordinator.dispatch.http;

import dev.concordat.coordinator.security.AllowedUrls;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.io.HttpClientResponseHandler;
import org.apache.hc.core5.pool.PoolConcurrencyPolicy;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * Holds one gateway's connections and the thread that cancels overdue calls. The HTTP client's own timeout applies to
 * each read, so a response that trickles in would never reach it.
 */
final class ConnectionPool implements AutoCloseable {

    private static final TimeValue IDLE_TIMEOUT = TimeValue.ofSeconds(10);
    private static final TimeValue LIFETIME = TimeValue.ofMinutes(5);
    private static final TimeValue VALIDATE_AFTER_INACTIVITY = TimeValue.ofMilliseconds(500);

    private final GatewaySettings settings;
    private final CloseableHttpClient client;
    private final ScheduledThreadPoolExecutor timeoutScheduler;

    ConnectionPool(String name, GatewaySettings settings, AllowedUrls allowed) {
        this.settings = settings;
        var connections = PoolingHttpClientConnectionManagerBuilder.create()
                .setDnsResolver(new AllowListDnsResolver(allowed, SystemDefaultDnsResolver.INSTANCE))
                .setTlsSocketStrategy(tls(settings))
                .setPoolConcurrencyPolicy(PoolConcurrencyPolicy.STRICT)
                .setMaxConnTotal(settings.maxConnections())
                .setMaxConnPerRoute(settings.maxConnectionsPerHost())
                .setDefaultConnectionConfig(ConnectionConfig.custom()
                        .setConnectTimeout(Timeout.of(settings.connectTimeout()))
                        .setSocketTimeout(Timeout.of(settings.responseTimeout()))
                        .setValidateAfterInactivity(VALIDATE_AFTER_INACTIVITY)
                        .setTimeToLive(LIFETIME)
                        .build())
                .build();
        this.client = HttpClients.custom()
                .setConnectionManager(connections)
                .disableRedirectHandling()
                .disableAutomaticRetries()
                .disableCookieManagement()
                .disableAuthCaching()
                .disableContentCompression()
                .setUserAgent("concordat-coordinator")
                .evictIdleConnections(IDLE_TIMEOUT)
                .build();
        this.timeoutScheduler = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name + "-bounds").factory());
        timeoutScheduler.setRemoveOnCancelPolicy(true);
    }

    /** Fetches the SSL context for each connection, so that certificates can be replaced. */
    private static TlsSocketStrategy tls(GatewaySettings settings) {
        @Nullable Supplier<SSLContext> source = settings.tls();
        return source == null
                ? DefaultClientTlsStrategy.createDefault()
                : (socket, host, port, attachment, context) ->
                        new DefaultClientTlsStrategy(source.get()).upgrade(socket, host, port, attachment, context);
    }

    /** Executes the request with the token, and cancels it after the timeout plus the time allowed for connecting. */
    <T> T execute(HttpUriRequestBase request, Duration timeout, HttpClientResponseHandler<T> reader)
            throws IOException {
        if (settings.token() != null) {
            request.setHeader(
                    HttpHeaders.AUTHORIZATION, "Bearer " + settings.token().get());
        }
        ScheduledFuture<?> timeoutTask = timeoutScheduler.schedule(
                request::cancel, timeout.plus(settings.connectTimeout()).toMillis(), TimeUnit.MILLISECONDS);
        try {
            return client.execute(request, reader);
        } finally {
            timeoutTask.cancel(false);
        }
    }

    @Override
    public void close() throws IOException {
        timeoutScheduler.shutdownNow();
        client.close();
    }
}
