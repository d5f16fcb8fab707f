package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.adapter.webflux.NonRedirectingConnector;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.ArgumentMatchers;
import org.mockito.Mockito;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpResponse;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.mock.http.client.reactive.MockClientHttpRequest;
import org.springframework.mock.http.client.reactive.MockClientHttpResponse;
import reactor.core.publisher.Mono;

class NonRedirectingConnectorTest {

    private static final Duration WAIT_LIMIT = Duration.ofSeconds(10);
    private static final String HEADER = new TransactionHeader(
                    TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]), Duration.ofSeconds(1), new BranchId("1"))
            .format();

    private final MockClientHttpRequest followed = new MockClientHttpRequest(HttpMethod.GET, BoundTransaction.HOTEL);
    private final MockClientHttpRequest nonRedirecting =
            new MockClientHttpRequest(HttpMethod.GET, BoundTransaction.HOTEL);
    private final ClientHttpConnector following = (method, uri, callback) -> sends(followed, callback);
    private final NonRedirectingConnector.CallMarker callMarker = new NonRedirectingConnector.CallMarker();

    @Test
    void usesOnlyTheApplicationsConnectorOutsideACall() {
        NonRedirectingConnector connector = new NonRedirectingConnector(
                following,
                () -> {
                    throw new AssertionError("made");
                },
                true);

        connect(connector, HEADER).block(WAIT_LIMIT);

        assertThat(followed.isCommitted()).isTrue();
        assertThat(followed.getHeaders().getFirst(TransactionHeader.NAME)).isEqualTo(HEADER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callUsesTheNonRedirectingConnectorAndReportsRedirects(boolean follows) {
        connect(new NonRedirectingConnector(following, () -> known(nonRedirecting), follows), HEADER)
                .contextWrite(context -> context.put(NonRedirectingConnector.CallMarker.class, callMarker))
                .block(WAIT_LIMIT);

        assertThat(followed.isCommitted()).isFalse();
        assertThat(TransactionHeader.parse(
                        String.valueOf(nonRedirecting.getHeaders().getFirst(TransactionHeader.NAME))))
                .isEqualTo(TransactionHeader.parse(HEADER).withRedirectsReported());
        assertThat(callMarker.isRedirectLeftToFilter()).isEqualTo(follows);
    }

    @Test
    void connectorThatMayStillRedirectDoesNotClaimToReport() {
        ClientHttpConnector unknown = (method, uri, callback) -> sends(nonRedirecting, callback);

        connect(new NonRedirectingConnector(following, () -> unknown, true), HEADER)
                .contextWrite(context -> context.put(NonRedirectingConnector.CallMarker.class, callMarker))
                .block(WAIT_LIMIT);

        assertThat(nonRedirecting.getHeaders().getFirst(TransactionHeader.NAME)).isEqualTo(HEADER);
        assertThat(callMarker.isRedirectLeftToFilter()).isFalse();
    }

    @Test
    void aRequestWithoutTheHeaderStaysWithoutIt() {
        connect(new NonRedirectingConnector(following, () -> known(nonRedirecting), true), null)
                .contextWrite(context -> context.put(NonRedirectingConnector.CallMarker.class, callMarker))
                .block(WAIT_LIMIT);

        assertThat(nonRedirecting.isCommitted()).isTrue();
        assertThat(nonRedirecting.getHeaders().headerNames()).doesNotContain(TransactionHeader.NAME);
    }

    /** Leaves redirects to the starter, as a connector that is known to honor its setting does. */
    static void leaveRedirectsToUs(NonRedirectingConnector.CallMarker callMarker) {
        MockClientHttpRequest request = new MockClientHttpRequest(HttpMethod.GET, BoundTransaction.HOTEL);
        new NonRedirectingConnector((method, uri, callback) -> Mono.empty(), () -> known(request), true)
                .connect(HttpMethod.GET, BoundTransaction.HOTEL, ClientHttpRequest::setComplete)
                .contextWrite(context -> context.put(NonRedirectingConnector.CallMarker.class, callMarker))
                .block(WAIT_LIMIT);
    }

    private static Mono<ClientHttpResponse> connect(NonRedirectingConnector connector, @Nullable String header) {
        return connector.connect(HttpMethod.GET, BoundTransaction.HOTEL, request -> {
            if (header != null) {
                request.getHeaders().set(TransactionHeader.NAME, header);
            }
            return request.setComplete();
        });
    }

    /** Returns a mock that is recognized by its class name as the JDK connector. */
    private static ClientHttpConnector known(MockClientHttpRequest request) {
        JdkClientHttpConnector connector = Mockito.mock();
        Mockito.when(connector.connect(
                        ArgumentMatchers.any(HttpMethod.class),
                        ArgumentMatchers.any(URI.class),
                        ArgumentMatchers.any()))
                .thenAnswer(call -> {
                    Function<ClientHttpRequest, Mono<Void>> callback = call.getArgument(2);
                    return sends(request, callback);
                });
        return connector;
    }

    private static Mono<ClientHttpResponse> sends(
            MockClientHttpRequest request, Function<? super ClientHttpRequest, Mono<Void>> callback) {
        return callback.apply(request).then(Mono.just(new MockClientHttpResponse(200)));
    }
}
