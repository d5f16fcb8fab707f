package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionHeader;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import org.apache.hc.client5.http.async.methods.SimpleRequestBuilder;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClients;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a task without a transaction context can read from a listed host, and only read. */
class ContextlessReadTest {

    @AutoClose
    private final ScriptedParticipant server = new ScriptedParticipant();

    @AutoClose("shutdownNow")
    private final ExecutorService pool = Executors.newSingleThreadExecutor();

    private final OutgoingCalls calls = new OutgoingCalls(new PropagationHosts(List.of("localhost"), List.of()));

    @BeforeEach
    void startPoolThread() throws Exception {

        pool.submit(() -> {}).get();
    }

    @ParameterizedTest
    @EnumSource
    void getCarriesTheMarkerAndFailsIfTheCalleeWrites(TestClient client) throws Exception {
        assertThat(onPool(() -> client.get(calls, server.url("/ok")))).isEqualTo(1);
        assertOneMarkedRequest();

        assertThatThrownBy(() -> onPool(() -> client.get(calls, server.url("/writes"))))
                .hasStackTraceContaining("task without a transaction context, so it is read-only");
    }

    @ParameterizedTest
    @EnumSource
    void threadThatATransactionStartedMayReadAndItsWriteAborts(TestClient client) throws Exception {
        try (BoundTransaction transaction = new BoundTransaction()) {
            assertThat(onNewThread(() -> client.get(calls, server.url("/ok")))).isEqualTo(1);
            assertOneMarkedRequest();
            assertThat(transaction.abortCause()).isEqualTo("none");

            assertThatThrownBy(() -> onNewThread(() -> client.get(calls, server.url("/writes"))))
                    .hasStackTraceContaining("read-only");
            assertThat(transaction.abortCause()).isEqualTo("stray-thread");
        }
    }

    @Test
    void asynchronousApacheClientMayOnlyRead() throws Exception {
        try (CloseableHttpAsyncClient client = new HttpComponentsPropagation(calls)
                .addTo(HttpAsyncClients.custom())
                .build()) {
            client.start();

            assertThatThrownBy(() -> onPool(() -> client.execute(
                                    SimpleRequestBuilder.post(server.url("/ok")).build(), null)
                            .get()))
                    .hasStackTraceContaining("Rejected a call to");
            onPool(() -> client.execute(
                            SimpleRequestBuilder.get(server.url("/ok")).build(), null)
                    .get());
        }

        assertOneMarkedRequest();
    }

    @ParameterizedTest
    @ValueSource(strings = {"HEAD", "OPTIONS"})
    void otherSafeMethodsAreReads(String method) throws Exception {
        assertThat(onPool(() -> calls.opener()
                        .open(null, method, URI.create(server.url("/ok")), null)
                        .orElseThrow()
                        .headerName()))
                .isEqualTo(ReadOnlyHeader.NAME);
    }

    @Test
    void threadThatHasLostNoContextSendsNoMarker() throws Exception {
        TestClient.JDK.get(calls, server.url("/ok"));

        assertThat(server.requests).singleElement().matches(headers -> !headers.containsKey(ReadOnlyHeader.NAME));
    }

    @ParameterizedTest
    @EnumSource(names = {"REST_CLIENT", "OKHTTP"})
    void getIsRejectedDuringAConsistentRead(TestClient client) {
        try (BranchScope.Binding reading = BranchScope.ofSnapshot(
                        new SnapshotHeader("cut", List.of(), Duration.ofMinutes(1), false), System::nanoTime)
                .bind()) {
            assertThatThrownBy(() -> onPool(() -> client.get(calls, server.url("/ok"))))
                    .hasStackTraceContaining("Rejected a call to");
            assertThatThrownBy(() -> onNewThread(() -> TestClient.JDK.get(calls, server.url("/ok"))))
                    .hasStackTraceContaining("outside the snapshot");
        }

        assertThat(server.requests).isEmpty();
    }

    private void assertOneMarkedRequest() {
        assertThat(server.requests)
                .singleElement()
                .matches(headers ->
                        headers.containsKey(ReadOnlyHeader.NAME) && !headers.containsKey(TransactionHeader.NAME));
    }

    private Object onPool(Callable<Object> task) throws Exception {
        return pool.submit(task).get();
    }

    private static Object onNewThread(Callable<Object> work) throws Exception {
        FutureTask<Object> task = new FutureTask<>(work);
        new Thread(task).start();
        return task.get();
    }
}
