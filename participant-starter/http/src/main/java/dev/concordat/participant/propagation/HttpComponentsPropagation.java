package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.adapter.httpcomponents.HttpComponentsAdapter;
import java.io.IOException;
import org.apache.hc.client5.http.classic.ExecChain;
import org.apache.hc.client5.http.classic.ExecChainHandler;
import org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;

/**
 * Propagates the global transaction through an Apache HttpClient that is used directly:
 * {@code propagation.addTo(HttpClients.custom()).build()}, or the same with {@code HttpAsyncClients}. Each redirect, retry
 * and authentication has its own branch. Thread-safe.
 */
public final class HttpComponentsPropagation implements ExecChainHandler {

    private final HttpComponentsAdapter adapter;

    /** Creates a handler that opens its calls with {@code calls}. */
    public HttpComponentsPropagation(OutgoingCalls calls) {
        this.adapter = new HttpComponentsAdapter(calls.opener());
    }

    /** Adds this handler to a client builder. */
    public HttpClientBuilder addTo(HttpClientBuilder builder) {
        return adapter.addTo(builder);
    }

    /** Adds propagation to the builder of an asynchronous client. Wait for each response in the transaction. */
    public HttpAsyncClientBuilder addTo(HttpAsyncClientBuilder builder) {
        return adapter.addTo(builder);
    }

    @Override
    public ClassicHttpResponse execute(ClassicHttpRequest request, ExecChain.Scope scope, ExecChain chain)
            throws IOException, HttpException {
        return adapter.execute(request, scope, chain);
    }
}
