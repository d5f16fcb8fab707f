package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionHeader;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A call without a transaction carries none, whichever headers the application has copied into it. */
class CopiedHeadersTest {

    private static final String TRANSACTION = "\"01J9ZZZZZZZZZZZZZZZZZZZZZZ\";timeout=20000;branch=\"7\"";
    private static final String MARKER = "?1;timeout=7";
    private static final Map<String, String> COPIED =
            Map.of("concordat-transaction", TRANSACTION, "CONCORDAT-READ-ONLY", MARKER);

    private final ScriptedParticipant server = new ScriptedParticipant();
    private final BoundTransaction transaction = new BoundTransaction();
    private final KnownHeaders known = new KnownHeaders();
    private final OutgoingCalls listed = calls(List.of("localhost"), List.of());
    private final OutgoingCalls unlisted = calls(List.of(), List.of());
    private final OutgoingCalls excluded = calls(List.of(), List.of("localhost"));

    private OutgoingCalls calls(List<String> hosts, List<String> excludedHosts) {
        OutgoingCalls calls = new OutgoingCalls(new PropagationHosts(hosts, excludedHosts));
        calls.setKnownHeaders(known);
        return calls;
    }

    @AfterEach
    void close() {
        transaction.close();
        server.close();
    }

    @ParameterizedTest
    @EnumSource
    void callToAnExcludedHostCarriesNothing(CopyingClient client) throws Exception {
        assertThat(client.send(excluded, server, COPIED)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void callToAnUnlistedHostCarriesOnlyItsOwnMarker(CopyingClient client) throws Exception {
        assertThat(client.send(unlisted, server, COPIED))
                .singleElement()
                .asString()
                .matches("\\?1;timeout=\\d{6}");
    }

    @ParameterizedTest
    @EnumSource
    void callInASuspendedTransactionCarriesNothing(CopyingClient client) throws Exception {
        try (BranchScope.Binding outside = BranchScope.bindNone()) {
            assertThat(client.send(listed, server, COPIED)).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void callWithoutAContextCarriesNothingThatWasReceived(CopyingClient client) throws Exception {
        known.recordReceived(MARKER);
        known.recordReceived(TransactionHeader.parse(TRANSACTION));
        transaction.close();

        assertThat(client.send(listed, server, COPIED)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void callAfterTheTransactionCarriesNothingThatWasIssued(CopyingClient client) throws Exception {
        String issued = CopyingClient.JDK.send(listed, server, Map.of()).get(0);
        transaction.close();

        assertThat(client.send(listed, server, Map.of(TransactionHeader.NAME, issued)))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void headersOfAHandWrittenInitiatorAreSent(CopyingClient client) throws Exception {
        known.recordReceived(TransactionHeader.parse(TRANSACTION.replace('7', '6')));
        transaction.close();

        assertThat(client.send(listed, server, COPIED)).containsExactly(TRANSACTION, MARKER);
    }

    @Test
    void lowerAdapterOnAnotherThreadKeepsTheHeaderOfTheCall() {
        JdkClientHttpConnector lower =
                new JdkClientHttpConnector(new PropagatingHttpClient(HttpClient.newHttpClient(), listed));
        WebClient client = WebClient.builder()
                .clientConnector((method, uri, request) -> Mono.fromCallable(() -> {
                            try (BranchScope.Binding none = BranchScope.bindNone()) {
                                return lower.connect(method, uri, request).toFuture();
                            }
                        })
                        .subscribeOn(Schedulers.boundedElastic())
                        .flatMap(Mono::fromFuture))
                .build();

        new BranchPropagationFilter(listed)
                .instrument(client)
                .get()
                .uri(server.url("/"))
                .retrieve()
                .toBodilessEntity()
                .block();

        assertThat(transaction.committed()).containsExactly("1");
    }

    @Test
    void copiedSnapshotDoesNotListAHost() {
        SnapshotHeader snapshot = new SnapshotHeader("cut", List.of(), Duration.ofMinutes(1), false);
        known.recordReceived(snapshot.format());

        try (BranchScope.Binding read =
                BranchScope.ofSnapshot(snapshot, System::nanoTime).bind()) {
            assertThatThrownBy(() ->
                            CopyingClient.JDK.send(unlisted, server, Map.of(ReadOnlyHeader.NAME, snapshot.format())))
                    .hasMessageContaining("would not receive the snapshot");
        }
        assertThat(server.requests).isEmpty();
    }
}
