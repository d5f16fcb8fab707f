package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.adapter.webflux.InnermostFilter;
import dev.concordat.participant.internal.adapter.webflux.WebFluxAdapter;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/**
 * Propagates the global transaction through {@code WebClient}, as {@link BranchPropagationInterceptor} does for
 * {@code RestClient}. Client beans and Boot's builder already have this filter; for other clients call
 * {@link #customize}. Each subscription is a separate call. Thread-safe.
 *
 * <p>The transaction comes from Reactor's context, or else from the subscribing thread, or else from the thread that
 * created the exchange, unless the subscriber has opted out.
 */
public final class BranchPropagationFilter implements ExchangeFilterFunction {

    /** The key of the transaction scope in Reactor's context. */
    public static final String CONTEXT_KEY = BranchScope.CONTEXT_KEY;

    private final CallOpener opener;
    private final WebFluxAdapter adapter;

    /** Creates a filter that opens its calls with {@code calls}. */
    public BranchPropagationFilter(OutgoingCalls calls) {
        this.opener = calls.opener();
        this.adapter = new WebFluxAdapter(opener, this);
    }

    /** Adds the filter above the load balancer, or else innermost, unless the builder has it already. */
    public void customize(WebClient.Builder builder) {
        adapter.customize(builder);
    }

    /** Returns a client that has the filter: the given one if it has it already. */
    public WebClient instrument(WebClient client) {
        return adapter.instrument(client);
    }

    /** Also observes the requests of later filters if this one was added first, without {@link #customize}. */
    @Override
    public ExchangeFilterFunction andThen(ExchangeFilterFunction after) {
        return new InnermostFilter(ExchangeFilterFunction.super.andThen(after));
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return adapter.filter(request, next);
    }

    /** For the starter's own adapters. Its type is internal, and may change in any release. */
    public CallOpener opener() {
        return opener;
    }
}
