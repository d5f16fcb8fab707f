package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.adapter.okhttp.OkHttpAdapter;
import okhttp3.OkHttpClient;

/**
 * Propagates the global transaction through OkHttp. Client and builder beans get it automatically; for any other client,
 * use {@code propagation.addTo(builder).build()}. The callback of an enqueued call runs in its transaction. Thread-safe.
 */
public final class OkHttpPropagation {

    private final OkHttpAdapter adapter;

    /** Creates an instance that opens its calls with {@code calls}. */
    public OkHttpPropagation(OutgoingCalls calls) {
        this.adapter = new OkHttpAdapter(calls.opener());
    }

    /** Adds propagation to a builder. Set an event listener before: {@code enqueue} gets its context through the listener. */
    public OkHttpClient.Builder addTo(OkHttpClient.Builder builder) {
        return adapter.addTo(builder);
    }
}
