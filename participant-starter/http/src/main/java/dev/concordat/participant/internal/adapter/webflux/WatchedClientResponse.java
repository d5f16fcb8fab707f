package dev.concordat.participant.internal.adapter.webflux;

import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.reactive.ClientHttpResponse;
import org.springframework.web.reactive.function.BodyExtractor;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import org.springframework.web.reactive.function.client.support.ClientResponseWrapper;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A {@code WebClient} response whose call fails if its body cannot be read or decoded, or is canceled before it has a value. */
final class WatchedClientResponse extends ClientResponseWrapper {

    private final ApplicationCall call;

    private WatchedClientResponse(ClientResponse delegate, ApplicationCall call) {
        super(delegate);
        this.call = call;
    }

    /** Reports the result of an exchange, and later of its body, to the call. */
    static Mono<ClientResponse> of(Mono<ClientResponse> exchange, ApplicationCall call) {
        return watch(exchange, call).map(response -> {
            if (!call.needsResult()) {
                return response;
            }
            call.onStatus(response.statusCode().value());
            return new WatchedClientResponse(response, call);
        });
    }

    private static <T> Mono<T> watch(Mono<T> value, ApplicationCall call) {
        return Mono.fromDirect(watch(value.flux(), call));
    }

    private static <T> Flux<T> watch(Flux<T> values, ApplicationCall call) {
        AtomicBoolean delivered = new AtomicBoolean();
        return values.doOnEach(signal -> delivered.set(true))
                .doOnError(call::onFailure)
                .doOnCancel(() -> {
                    if (!delivered.get()) {
                        call.discard("it was canceled");
                    }
                });
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> T body(BodyExtractor<T, ? super ClientHttpResponse> extractor) {
        T body = super.body(extractor);
        if (body instanceof Mono<?> value) {
            return (T) watch(value, call);
        }
        return body instanceof Flux<?> values ? (T) watch(values, call) : body;
    }

    @Override
    public <T> Mono<T> bodyToMono(Class<? extends T> type) {
        return watch(super.bodyToMono(type), call);
    }

    @Override
    public <T> Mono<T> bodyToMono(ParameterizedTypeReference<T> type) {
        return watch(super.bodyToMono(type), call);
    }

    @Override
    public <T> Flux<T> bodyToFlux(Class<? extends T> type) {
        return watch(super.bodyToFlux(type), call);
    }

    @Override
    public <T> Flux<T> bodyToFlux(ParameterizedTypeReference<T> type) {
        return watch(super.bodyToFlux(type), call);
    }

    @Override
    public <T> Mono<ResponseEntity<T>> toEntity(Class<T> type) {
        return watch(super.toEntity(type), call);
    }

    @Override
    public <T> Mono<ResponseEntity<T>> toEntity(ParameterizedTypeReference<T> type) {
        return watch(super.toEntity(type), call);
    }

    @Override
    public <T> Mono<ResponseEntity<List<T>>> toEntityList(Class<T> type) {
        return watch(super.toEntityList(type), call);
    }

    @Override
    public <T> Mono<ResponseEntity<List<T>>> toEntityList(ParameterizedTypeReference<T> type) {
        return watch(super.toEntityList(type), call);
    }

    @Override
    public Mono<WebClientResponseException> createException() {
        return super.createException().doOnNext(call::markConflict);
    }

    @Override
    public <T> Mono<T> createError() {
        return super.<T>createError().doOnError(call::markConflict);
    }

    @Override
    public Mono<ResponseEntity<Void>> toBodilessEntity() {
        return watch(super.toBodilessEntity(), call);
    }
}
