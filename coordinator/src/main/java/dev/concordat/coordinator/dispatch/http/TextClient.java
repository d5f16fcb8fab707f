package dev.concordat.coordinator.dispatch.http;

import dev.concordat.coordinator.security.AllowedUrls;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CancellationException;
import javax.net.ssl.SSLHandshakeException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ConnectionRequestTimeoutException;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * Sends plain-text requests to participants, with the allow-list, TLS settings, token and timeouts of every callback.
 * It does not follow redirects. Thread-safe.
 */
public final class TextClient implements AutoCloseable {

    private final ConnectionPool pool;
    private final GatewaySettings settings;
    private final AllowedUrls allowed;

    /** The result of one request. */
    public sealed interface Result {}

    /** The participant's response, with its {@code Location} header. */
    public record Response(
            int status, String body, @Nullable String location) implements Result {}

    /**
     * There was no response.
     *
     * @param mayHaveArrived false if the request was certainly not sent
     */
    public record Failure(String reason, boolean mayHaveArrived) implements Result {}

    public TextClient(String name, GatewaySettings settings, AllowedUrls allowed) {
        this.pool = new ConnectionPool(name, settings, allowed);
        this.settings = settings;
        this.allowed = allowed;
    }

    /** Sends one request, and blocks until it has a result. */
    public Result send(String method, String url, Map<String, String> headers, @Nullable String body) {
        String refusal = allowed.refusalOfLink(url);
        if (refusal != null) {
            return new Failure("its URL may not be called: " + refusal, false);
        }
        HttpUriRequestBase request = new HttpUriRequestBase(method, URI.create(url));
        headers.forEach(request::setHeader);
        if (body != null) {
            request.setEntity(
                    new ByteArrayEntity(body.getBytes(StandardCharsets.UTF_8), ContentType.create("text/plain")));
        }
        request.setConfig(RequestConfig.custom()
                .setConnectionRequestTimeout(Timeout.of(settings.connectTimeout()))
                // The client would otherwise offer a TLS upgrade with each GET, which some proxies reject.
                .setProtocolUpgradeEnabled(false)
                .build());
        return execute(request);
    }

    private Result execute(HttpUriRequestBase request) {
        try {
            return pool.execute(request, settings.responseTimeout(), this::read);
        } catch (ConnectionRequestTimeoutException
                | UnknownHostException
                | ConnectTimeoutException
                | ConnectException
                | NoRouteToHostException
                | SSLHandshakeException e) {
            return new Failure("no connection: " + e.getMessage(), false);
        } catch (IOException | CancellationException e) {
            return new Failure("no response: " + e.getMessage(), true);
        }
    }

    private Response read(ClassicHttpResponse response) throws IOException {
        HttpEntity entity = response.getEntity();
        byte[] body = entity == null ? new byte[0] : entity.getContent().readNBytes(settings.maxResponseBytes());
        Header location = response.getFirstHeader(HttpHeaders.LOCATION);
        return new Response(
                response.getCode(),
                new String(body, StandardCharsets.UTF_8),
                location == null ? null : location.getValue());
    }

    @Override
    public void close() throws IOException {
        pool.close();
    }
}
