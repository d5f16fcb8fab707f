package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.adapter.webflux.NonRedirectingConnector;
import dev.concordat.participant.internal.transaction.outgoing.Redirect;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionHeader;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

class BranchPropagationFilterTest {

    private static final Duration WAIT_LIMIT = Duration.ofSeconds(10);

    private final BoundTransaction boundTransaction = new BoundTransaction();
    private final BranchPropagationFilter filter = new BranchPropagationFilter(boundTransaction.calls);
    private final BodyInserter<String, ? super ClientHttpRequest> body = BodyInserters.fromValue("two beds");
    private final ClientRequest request = ClientRequest.create(HttpMethod.POST, BoundTransaction.HOTEL)
            .header("Authorization", "secret")
            .header("Accept", "text/plain")
            .body(body)
            .build();
    private final List<ClientRequest> sent = new ArrayList<>();

    @AfterEach
    void end() {
        boundTransaction.close();
    }

    @Test
    void callSendsItsBranchAndRecordsTheVote() {
        filter.filter(request, respondingWith(200, null, false)).block(WAIT_LIMIT);

        assertThat(boundTransaction.isHeaderOf("1", false, header(sent.get(0)))).isTrue();
        assertThat(boundTransaction.committed()).containsExactly("1");
    }

    @Test
    void scopeInReactorsContextTakesPrecedence() {
        Mono<ClientResponse> call = filter.filter(request, respondingWith(200, null, false))
                .contextWrite(context -> context.put(BranchPropagationFilter.CONTEXT_KEY, boundTransaction.scope));
        boundTransaction.close();

        call.block(WAIT_LIMIT);

        assertThat(boundTransaction.committed()).containsExactly("1");
    }

    @Test
    void exchangeCreatedInATransactionJoinsItOnAnyThread() {
        WebClient.Builder builder = WebClient.builder().exchangeFunction(respondingWith(200, null, false));
        filter.customize(builder);
        Mono<?> call =
                builder.build().get().uri(BoundTransaction.HOTEL).retrieve().toBodilessEntity();
        boundTransaction.close();

        call.block(WAIT_LIMIT);

        assertThat(boundTransaction.committed()).containsExactly("1");
    }

    @Test
    void exchangeOutsideATransactionIsUnchanged() {
        boundTransaction.close();

        filter.filter(request, respondingWith(200, null, false)).block(WAIT_LIMIT);

        assertThat(header(sent.get(0))).isNull();
    }

    @Test
    void aCallThatFailedCannotBeCommitted() {
        assertThatThrownBy(() -> filter.filter(request, out -> Mono.error(new IOException("reset")))
                        .block(WAIT_LIMIT))
                .hasRootCauseMessage("reset");

        assertThat(boundTransaction.registry.rollbackCause())
                .hasValueSatisfying(
                        abortCause -> assertThat(abortCause.detail()).endsWith("IOException"));
    }

    @Test
    void unawaitedCallCannotBeCommitted() {
        filter.filter(request, out -> Mono.never()).subscribe().dispose();

        assertThat(boundTransaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void delegatedRedirectIsFollowedAsTheClientWould() {
        ClientResponse last = filter.filter(request, respondingWith(303, "http://other/b", true))
                .block(WAIT_LIMIT);

        assertThat(sent).hasSize(2);
        ClientRequest hop = sent.get(1);
        assertThat(hop.url()).isEqualTo(URI.create("http://other/b"));
        assertThat(hop.method()).isEqualTo(HttpMethod.GET);
        assertThat(hop.body()).isNotSameAs(body);
        assertThat(header(hop)).as("another host is not told").isNull();
        assertThat(hop.headers().getFirst("Accept")).isEqualTo("text/plain");
        assertThat(hop.headers().getFirst("Authorization")).isNull();
        assertThat(last).extracting(ClientResponse::statusCode).isEqualTo(HttpStatus.OK);
    }

    @Test
    void aHopThatKeepsItsBodyHasABranchOfItsOwn() {
        filter.filter(request, respondingWith(307, "/b", true)).block(WAIT_LIMIT);

        assertThat(sent.get(1).body()).isSameAs(body);
        assertThat(boundTransaction.isHeaderOf("2", false, header(sent.get(1)))).isTrue();
        assertThat(boundTransaction.committed()).containsExactly("1", "2");
    }

    @Test
    void undelegatedRedirectIsReturned() {
        assertThat(filter.filter(request, respondingWith(302, "/b", false)).block(WAIT_LIMIT))
                .extracting(ClientResponse::statusCode)
                .isEqualTo(HttpStatus.FOUND);
        assertThat(sent).hasSize(1);
    }

    @Test
    void redirectLoopStopsAfterTenHops() {
        ExchangeFunction loop = out -> Mono.deferContextual(context -> {
            sent.add(out);
            NonRedirectingConnectorTest.leaveRedirectsToUs(context.get(NonRedirectingConnector.CallMarker.class));
            return Mono.just(response(302, "/rooms", Integer.toString(sent.size())));
        });

        assertThat(filter.filter(request, loop).block(WAIT_LIMIT))
                .extracting(ClientResponse::statusCode)
                .isEqualTo(HttpStatus.FOUND);
        assertThat(sent).hasSize(1 + Redirect.MAX_HOPS);
    }

    /** The first response has this status; later ones are 200. */
    private ExchangeFunction respondingWith(int first, @Nullable String location, boolean redirectsOurs) {
        return out -> Mono.deferContextual(context -> {
            sent.add(out);
            String header = header(out);
            String branch = header == null
                    ? "1"
                    : TransactionHeader.parse(header).branch().value();
            ClientResponse response =
                    sent.size() == 1 ? response(first, location, branch) : response(200, null, branch);
            if (redirectsOurs && context.hasKey(NonRedirectingConnector.CallMarker.class)) {
                NonRedirectingConnectorTest.leaveRedirectsToUs(context.get(NonRedirectingConnector.CallMarker.class));
            }
            return Mono.just(response);
        });
    }

    private static ClientResponse response(int status, @Nullable String location, String branch) {
        return ClientResponse.create(HttpStatus.valueOf(status))
                .headers(headers -> {
                    headers.set(BranchesHeader.NAME, BoundTransaction.votes(branch));
                    if (location != null) {
                        headers.set("Location", location);
                    }
                })
                .build();
    }

    private static @Nullable String header(ClientRequest request) {
        return request.headers().getFirst(TransactionHeader.NAME);
    }
}
