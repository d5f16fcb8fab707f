package dev.concordat.participant.internal.adapter.webflux;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.LoadBalancers;
import dev.concordat.participant.internal.transaction.outgoing.MissingHook;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.propagation.BranchPropagationFilter;
import java.util.List;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;

/** Takes the place of a propagation filter that the application has removed, and rejects calls in a global transaction. */
record RemovedFilter(CallOpener calls) implements ExchangeFilterFunction {

    /** Adds this filter to a chain without the propagation filter, and removes it from any other. */
    static void update(List<ExchangeFilterFunction> chain, CallOpener calls) {
        chain.removeIf(RemovedFilter.class::isInstance);
        if (chain.stream().noneMatch(BranchPropagationFilter.class::isInstance)) {
            chain.add(LoadBalancers.indexIn(chain), new RemovedFilter(calls));
        }
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return Mono.deferContextual(context -> {
            // The application may have wrapped the propagation filter in one of its own.
            boolean propagated = OutgoingCall.REQUEST_HEADERS.stream()
                    .anyMatch(name -> request.headers().getFirst(name) != null);
            BranchScope scope = WebFluxAdapter.scope(request, context);
            if (!propagated && scope != null) {
                MissingHook.checkRemoved(calls, scope, request.url(), BranchPropagationFilter.class);
            }
            return next.exchange(request);
        });
    }
}
