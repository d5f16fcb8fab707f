package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.adapter.feign.FeignAdapter;
import feign.AsyncClient;
import feign.Capability;
import feign.Client;
import feign.RequestInterceptor;
import feign.ResponseInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the global transaction through Feign, as {@link BranchPropagationInterceptor} does for {@code RestClient}.
 * A request interceptor alone could send the transaction but not collect its branches. Spring Cloud OpenFeign detects
 * the bean automatically. Each attempt of Feign's {@code Retryer} is a separate call. Thread-safe.
 */
public final class FeignPropagation implements Capability {

    private final FeignAdapter adapter;

    /** Creates a capability that opens its calls with {@code calls}. */
    public FeignPropagation(OutgoingCalls calls) {
        this.adapter = new FeignAdapter(calls.opener());
    }

    @Override
    public Client enrich(Client client) {
        return adapter.enrich(client);
    }

    /**
     * Redirects are left to the client, so a participant that has written refuses them.
     *
     * @param client null if the builder has none. Feign's default client then runs on virtual threads, instead of on the
     *     builder's {@code executorService}
     */
    @Override
    public AsyncClient<Object> enrich(@Nullable AsyncClient<Object> client) {
        return adapter.enrich(client);
    }

    /** Lets an interceptor fetch a token through a client that does not carry the transaction. */
    @Override
    public RequestInterceptor enrich(RequestInterceptor interceptor) {
        return adapter.allowOwnRequests(interceptor);
    }

    /** Reports a response that cannot be decoded, or that an interceptor rejects. */
    @Override
    public ResponseInterceptor.Chain enrich(ResponseInterceptor.Chain chain) {
        return adapter.enrich(chain);
    }
}
