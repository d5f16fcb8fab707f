package dev.concordat.participant.internal.adapter.webflux;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.incoming.CallRejectedException;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.incoming.SignatureCheck;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.TransactionHeader;
import java.util.Set;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/**
 * Rejects the calls of a global transaction in a Spring WebFlux service, before any handler runs. Such a service cannot
 * participate as a callee: its handlers switch threads freely, and their writes would commit immediately.
 *
 * <p>A call with the read-only marker is served only if its method is safe, because writes cannot be detected reliably.
 * Its scope goes into Reactor's context, from where {@code WebClient} forwards the marker.
 */
public final class ReactiveRefusal implements WebFilter {

    private static final Problem REFUSAL = new Problem(
            HttpStatus.NOT_IMPLEMENTED.value(),
            "reactive-server",
            "Global transactions not supported",
            "this service runs on Spring WebFlux, which cannot be called inside a global transaction; nothing was done."
                    + " Run it on Spring MVC, or add it to concordat.propagation.excluded-hosts at the caller, which"
                    + " gives up atomicity: its writes stay when the transaction aborts");

    private static final Set<HttpMethod> SAFE = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);

    private final ScopePolicy policy;
    private final SignatureCheck signatureCheck;

    public ReactiveRefusal(Signatures signatures) {
        this.policy = ScopePolicy.signing(signatures);
        this.signatureCheck = new SignatureCheck(signatures);
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        HttpHeaders headers = exchange.getRequest().getHeaders();
        if (headers.getFirst(TransactionHeader.NAME) != null) {
            return reject(exchange.getResponse(), REFUSAL);
        }
        String marker = headers.getFirst(ReadOnlyHeader.NAME);
        if (marker == null) {
            return chain.filter(exchange);
        }
        try {
            signatureCheck.require(ReadOnlyHeader.NAME, marker);
        } catch (CallRejectedException e) {
            return reject(exchange.getResponse(), e.problem());
        }
        return serveReadOnly(exchange, chain, ReadOnlyHeader.parse(marker));
    }

    private static Mono<Void> reject(ServerHttpResponse response, Problem problem) {
        problem.rejectionHeaders().forEach(response.getHeaders()::set);
        return send(response, problem);
    }

    private Mono<Void> serveReadOnly(ServerWebExchange exchange, WebFilterChain chain, ReadOnlyHeader marker) {
        BranchScope scope = BranchScope.readOnly(marker.timeLeft(), System::nanoTime);
        scope.setPolicy(policy, true);
        ServerHttpResponse response = exchange.getResponse();
        response.beforeCommit(() -> Mono.fromRunnable(() -> scope.branches()
                .globalAbortCause()
                .ifPresent(cause -> response.getHeaders()
                        .set(AbortHeader.NAME, new AbortHeader(cause.reason(), cause.detail()).format()))));
        HttpMethod method = exchange.getRequest().getMethod();
        if (!SAFE.contains(method)) {
            scope.branches()
                    .setGlobalRollbackOnly(new AbortCause(
                            AbortCode.UNLISTED_HOST,
                            "a " + method + " may write, and the service runs on Spring WebFlux, which must be replaced"
                                    + " with Spring MVC before it can participate"));
            return send(response, REFUSAL);
        }
        return chain.filter(exchange)
                .contextWrite(context -> context.put(BranchScope.CONTEXT_KEY, scope))
                .doFinally(signal -> scope.branches().seal());
    }

    private static Mono<Void> send(ServerHttpResponse response, Problem problem) {
        response.setStatusCode(HttpStatus.valueOf(problem.status()));
        response.getHeaders().set("Content-Type", Problem.MEDIA_TYPE);
        return response.writeWith(Mono.just(response.bufferFactory().wrap(problem.json())));
    }
}
