package dev.concordat.participant.internal.adapter.webflux;

import java.util.List;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;

/**
 * Runs a call's own filter below all others, including those that the application adds later. It finds that filter under
 * {@link #KEY} in the request's attributes, or for a request that was built anew, in Reactor's context.
 * It must be a client's first filter: {@code WebClient} then appends the others with {@link #andThen}.
 */
public record InnermostFilter(ExchangeFilterFunction outer) implements ExchangeFilterFunction {

    public static final String KEY = InnermostFilter.class.getName();

    private static final InnermostFilter FIRST = new InnermostFilter((request, next) -> next.exchange(request));

    /** Adds this filter to a chain, or moves it to the front. */
    public static void addTo(List<ExchangeFilterFunction> chain) {
        chain.remove(FIRST);
        chain.add(0, FIRST);
    }

    @Override
    public ExchangeFilterFunction andThen(ExchangeFilterFunction after) {
        return new InnermostFilter(outer.andThen(after));
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return outer.filter(
                request,
                sent -> Mono.deferContextual(context ->
                        sent.attribute(KEY).or(() -> context.getOrEmpty(KEY)).orElse(null)
                                        instanceof ExchangeFilterFunction innermost
                                ? innermost.filter(sent, next)
                                : next.exchange(sent)));
    }
}
