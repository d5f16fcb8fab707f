package dev.concordat.participant.internal.adapter.httpcomponents;

import dev.concordat.participant.internal.support.OwnRequests;
import java.io.IOException;
import org.apache.hc.client5.http.config.Configurable;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.CloseableHttpResponse;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.jspecify.annotations.Nullable;

/** The {@link ClientWrapper} of a classic client. Thread-safe. */
final class ClassicClientWrapper extends CloseableHttpClient implements ClientWrapper, Configurable {

    private final CloseableHttpClient delegate;

    ClassicClientWrapper(CloseableHttpClient delegate) {
        this.delegate = delegate;
    }

    @Override
    public Object delegate() {
        return delegate;
    }

    @Override
    @SuppressWarnings("deprecation") // Its replacement returns another type.
    protected CloseableHttpResponse doExecute(HttpHost target, ClassicHttpRequest request, HttpContext context)
            throws IOException {
        try (OwnRequests own = OwnRequests.begin()) {
            return delegate.execute(target, request, context);
        }
    }

    @Override
    public @Nullable RequestConfig getConfig() {
        return delegate instanceof Configurable configurable ? configurable.getConfig() : null;
    }

    @Override
    public void close(CloseMode mode) {
        delegate.close(mode);
    }

    @Override
    public void close() throws IOException {
        delegate.close();
    }
}
