package dev.concordat.coordinator.dispatch.poll;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.coordinator.runtime.OverloadedException;
import dev.concordat.coordinator.runtime.UnavailableException;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.mock.env.MockEnvironment;

class OpenPollsTest {

    private static final String ADDRESS = Instance.address("bank", "c");
    private static final PollOrder ORDER = new PollOrder("a", "commit", "concordat", List.of(), null);

    private final Channels channels = new Channels();
    private final LeaderChannels leader = new LeaderChannels(channels, new LeaderRelay() {
        @Override
        public void serve(UnaryOperator<byte[]> handler) {}

        @Override
        public byte[] send(byte[] request, Duration timeout) throws IOException {
            throw new IOException("no leader");
        }
    });
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    private static PollRequest request(@Nullable String order) {
        return new PollRequest("bank", "c", 0, PollRequest.MAX_TIMEOUT, order, List.of());
    }

    @Test
    void aFullNodeHoldsNoPollOpenButStillDeliversOrdersAndTakesResults() throws Exception {
        channels.onLeaderReady(CoordinatorState.empty());
        OpenPolls full = new OpenPolls(leader, 0);
        assertThatThrownBy(() -> full.poll(request(null), false, () -> false)).isInstanceOf(OverloadedException.class);

        Future<Optional<CallResult>> result =
                threads.submit(() -> Optional.ofNullable(channels.deliver(ADDRESS, ORDER, Duration.ofMinutes(1))));
        await().ignoreException(OverloadedException.class)
                .until(() -> ORDER.equals(
                        full.poll(request(null), false, () -> false).order()));
        assertThatThrownBy(() -> full.poll(request("a"), false, () -> false)).isInstanceOf(OverloadedException.class);

        assertThat(result.get()).contains(new CallResult.Responded(List.of()));
    }

    @Test
    void aStoppingNodeEndsItsPolls() {
        channels.onLeaderReady(CoordinatorState.empty());
        OpenPolls polls = new OpenPolls(leader, 1);
        Future<PollResponse> open = threads.submit(() -> polls.poll(request(null), false, () -> false));

        polls.stop();

        assertThatThrownBy(open::get).hasCauseInstanceOf(UnavailableException.class);
    }

    @Test
    void aNodeWithoutALeaderSendsTheInstanceElsewhere() {
        assertThatThrownBy(() -> new OpenPolls(leader, 1).poll(request(null), false, () -> false))
                .isInstanceOf(UnavailableException.class);
    }

    @Test
    void http2HalvesTheLimit() {
        PollConfiguration configuration = new PollConfiguration();
        MockEnvironment environment = new MockEnvironment();
        long heap = 400_000 * 1024;

        assertThat(OpenPolls.limitFor(heap, configuration.pollMode(environment)))
                .isEqualTo(2_000);
        environment.setProperty("server.http2.enabled", "true");
        assertThat(OpenPolls.limitFor(heap, configuration.pollMode(environment)))
                .isEqualTo(1_000);
    }
}
