package dev.concordat.participant.internal.adapter.webflux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Signatures;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

class ReactiveRefusalTest {

    private final AtomicInteger handled = new AtomicInteger();
    private final WebFilterChain chain = exchange -> Mono.fromRunnable(handled::incrementAndGet);

    @Test
    void aCallOfAGlobalTransactionIsRefusedBeforeAnythingIsDone() {
        MockServerWebExchange exchange = MockServerWebExchange.from(
                MockServerHttpRequest.post("/write").header("Concordat-Transaction", "\"x\""));

        new ReactiveRefusal(Signatures.NONE).filter(exchange, chain).block();

        assertThat(handled).hasValue(0);
        assertThat(exchange.getResponse().getStatusCode()).isEqualTo(HttpStatus.NOT_IMPLEMENTED);
        assertThat(exchange.getResponse().getHeaders().getFirst("Concordat-Branches"))
                .isEmpty();
        assertThat(exchange.getResponse().getBodyAsString().block()).contains("WebFlux", "excluded-hosts");
    }

    @Test
    void markedCallThatMayWriteIsRefusedAndAbortsTheCaller() {
        MockServerWebExchange exchange =
                MockServerWebExchange.from(MockServerHttpRequest.post("/write").header("Concordat-Read-Only", "?1"));

        new ReactiveRefusal(Signatures.NONE).filter(exchange, chain).block();

        assertThat(handled).hasValue(0);
        assertThat(exchange.getResponse().getHeaders().getFirst("Concordat-Abort"))
                .contains("unlisted-host", "WebFlux");
    }

    @Test
    void markedGetIsServedWithAReadOnlyScopeInReactorsContext() {
        MockServerWebExchange exchange =
                MockServerWebExchange.from(MockServerHttpRequest.get("/read").header("Concordat-Read-Only", "?1"));

        new ReactiveRefusal(Signatures.NONE)
                .filter(
                        exchange,
                        served -> Mono.deferContextual(context -> {
                            assertThat(context.<BranchScope>get(BranchScope.CONTEXT_KEY)
                                            .isReadOnly())
                                    .isTrue();
                            return chain.filter(served)
                                    .then(served.getResponse().setComplete());
                        }))
                .block();

        assertThat(handled).hasValue(1);
        assertThat(exchange.getResponse().getHeaders().getFirst("Concordat-Abort"))
                .isNull();
    }

    @Test
    void everyOtherCallPasses() {
        new ReactiveRefusal(Signatures.NONE)
                .filter(MockServerWebExchange.from(MockServerHttpRequest.post("/write")), chain)
                .block();

        assertThat(handled).hasValue(1);
    }

    @Test
    void unsignedMarkerIsRefusedEvenForARead() {
        MockServerWebExchange exchange =
                MockServerWebExchange.from(MockServerHttpRequest.get("/read").header("Concordat-Read-Only", "?1"));

        new ReactiveRefusal(new Signatures(List.of("secret"), false, InstantSource.system()))
                .filter(exchange, chain)
                .block();

        assertThat(handled).hasValue(0);
        assertThat(exchange.getResponse().getStatusCode()).isEqualTo(HttpStatus.FORBIDDEN);
    }
}
