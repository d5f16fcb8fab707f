package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.internal.transaction.outgoing.Redirect;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionHeader;
import feign.Client;
import feign.DefaultClient;
import feign.Request;
import feign.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentMatchers;
import org.mockito.Mockito;

class FeignPropagationTest {

    private static final Request.Options FOLLOW = new Request.Options();

    private final BoundTransaction boundTransaction = new BoundTransaction();
    private final FeignPropagation propagation = new FeignPropagation(boundTransaction.calls);
    private final List<Request> sent = new ArrayList<>();
    private final AtomicInteger closed = new AtomicInteger();
    private final Request request = Request.create(
            Request.HttpMethod.POST,
            BoundTransaction.HOTEL.toString(),
            Map.of(
                    "Accept", List.of("text/plain"),
                    "Authorization", List.of("secret"),
                    "concordat-transaction", List.of("\"copied\"")),
            new byte[] {1},
            null,
            null);

    @AfterEach
    void end() {
        boundTransaction.close();
    }

    @Test
    void callReplacesACopiedHeaderAndRecordsTheVote() throws IOException {
        Response response = propagation.enrich(respondingWith(200, null)).execute(request, FOLLOW);

        assertThat(sent.get(0).headers().keySet()).containsOnlyOnce(TransactionHeader.NAME);
        assertThat(sent.get(0).headers().keySet()).doesNotContain("concordat-transaction");
        assertThat(boundTransaction.isHeaderOf("1", false, header(sent.get(0)))).isTrue();
        assertThat(sent.get(0).body()).hasSize(1);
        assertThat(response.request()).isSameAs(request);
        assertThat(boundTransaction.committed()).containsExactly("1");
    }

    @Test
    void callOpenedByAnOuterAdapterIsUnchanged() throws IOException {
        OutgoingCall outer = boundTransaction
                .calls
                .opener()
                .open(BoundTransaction.HOTEL, null)
                .orElseThrow();
        Request opened = Request.create(
                Request.HttpMethod.GET,
                BoundTransaction.HOTEL.toString(),
                Map.of(TransactionHeader.NAME, List.of(outer.header())),
                null,
                null,
                null);

        propagation.enrich(respondingWith(200, null)).execute(opened, FOLLOW);

        assertThat(sent).containsExactly(opened);
    }

    @Test
    void clientKnownToHonorItsOptionsReportsRedirects() throws IOException {
        for (Class<? extends Client> type : List.of(DefaultClient.class, Client.Proxied.class)) {
            Client known = Mockito.mock(type);
            Mockito.when(known.execute(ArgumentMatchers.any(), ArgumentMatchers.any()))
                    .thenAnswer(call -> respondingWith(200, null).execute(call.getArgument(0), call.getArgument(1)));

            propagation.enrich(known).execute(request, FOLLOW);
        }

        assertThat(boundTransaction.isHeaderOf("1", true, header(sent.get(0)))).isTrue();
        assertThat(boundTransaction.isHeaderOf("2", true, header(sent.get(1)))).isTrue();
    }

    @Test
    void aCallThatFailedCannotBeCommitted() {
        Client failing = (out, options) -> {
            throw new IOException("reset");
        };

        assertThatThrownBy(() -> propagation.enrich(failing).execute(request, FOLLOW))
                .hasMessage("reset");

        assertThat(boundTransaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void noClientMayFollowRedirectsAutomatically() throws IOException {
        Client client = (out, options) -> {
            assertThat(options.isFollowRedirects()).isFalse();
            return respondingWith(200, null).execute(out, options);
        };

        propagation.enrich(client).execute(request, FOLLOW);

        assertThat(sent).hasSize(1);
    }

    @Test
    void redirectIsFollowedAndTheFormerResponseIsClosed() throws IOException {
        Response last =
                propagation.enrich(respondingWith(303, "http://other/b")).execute(request, FOLLOW);

        assertThat(sent).hasSize(2);
        Request hop = sent.get(1);
        assertThat(hop.url()).isEqualTo("http://other/b");
        assertThat(hop.httpMethod()).isEqualTo(Request.HttpMethod.GET);
        assertThat(hop.body()).isNull();
        assertThat(hop.headers()).containsOnlyKeys("Accept", "Concordat-Read-Only", "Cache-Control", "Pragma");
        assertThat(closed).hasValue(1);
        assertThat(last.status()).isEqualTo(200);
    }

    @Test
    void aHopThatKeepsItsBodyHasABranchOfItsOwn() throws IOException {
        propagation.enrich(respondingWith(307, "/b")).execute(request, FOLLOW);

        assertThat(sent.get(1).body()).hasSize(1);
        assertThat(boundTransaction.isHeaderOf("2", false, header(sent.get(1)))).isTrue();
        assertThat(boundTransaction.committed()).containsExactly("1", "2");
    }

    @Test
    void redirectIsReturnedIfTheApplicationDisablesRedirects() throws IOException {
        Request.Options stay = new Request.Options(
                FOLLOW.connectTimeout(),
                FOLLOW.connectTimeoutUnit(),
                FOLLOW.readTimeout(),
                FOLLOW.readTimeoutUnit(),
                false);

        assertThat(propagation
                        .enrich(respondingWith(302, "/b"))
                        .execute(request, stay)
                        .status())
                .isEqualTo(302);
        assertThat(sent).hasSize(1);
    }

    @Test
    void redirectLoopStopsAfterTenHops() throws IOException {
        Client loop = (out, options) -> {
            sent.add(out);
            return response(302, "/rooms", out, Integer.toString(sent.size()));
        };

        assertThat(propagation.enrich(loop).execute(request, FOLLOW).status()).isEqualTo(302);
        assertThat(sent).hasSize(1 + Redirect.MAX_HOPS);
    }

    /** The first response has this status; later ones are 200. */
    private Client respondingWith(int first, @Nullable String location) {
        return (out, options) -> {
            sent.add(out);
            String header = header(out);
            String branch = header == null
                    ? "1"
                    : TransactionHeader.parse(header).branch().value();
            return sent.size() == 1 ? response(first, location, out, branch) : response(200, null, out, branch);
        };
    }

    private Response response(int status, @Nullable String location, Request request, String branch) {
        Map<String, Collection<String>> headers = new HashMap<>();
        headers.put(BranchesHeader.NAME, List.of(BoundTransaction.votes(branch)));
        if (location != null) {
            headers.put("location", List.of(location));
        }
        return Response.builder()
                .status(status)
                .request(request)
                .headers(headers)
                .body(
                        new ByteArrayInputStream(new byte[0]) {
                            @Override
                            public void close() {
                                closed.incrementAndGet();
                            }
                        },
                        0)
                .build();
    }

    private static @Nullable String header(Request request) {
        Collection<String> values = request.headers().get(TransactionHeader.NAME);
        return values == null ? null : values.iterator().next();
    }
}
