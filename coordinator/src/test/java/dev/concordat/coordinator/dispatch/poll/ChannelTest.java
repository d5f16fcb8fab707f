package dev.concordat.coordinator.dispatch.poll;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ChannelTest {

    private static final Duration WITHIN = Duration.ofSeconds(5);
    private static final List<BranchResult> DONE = List.of(new BranchResult("T", "1", "done", null));

    private final Channel channel = new Channel(0);

    private static PollOrder order(String id) {
        return new PollOrder(id, "commit", "concordat", List.of(new BranchCall("T", "1")), null);
    }

    private CompletableFuture<PollResponse> poll(int slot, long now) {
        return channel.poll(new PollRequest("bank", "c", slot, PollRequest.MAX_TIMEOUT, null, null), now);
    }

    private CompletableFuture<PollResponse> report(int slot, String order, long now) {
        return channel.poll(new PollRequest("bank", "c", slot, PollRequest.MAX_TIMEOUT, order, DONE), now);
    }

    @Test
    void givesAnOrderToAnOpenPollAndTakesItsResultsFromTheNext() {
        CompletableFuture<PollResponse> poll = poll(0, 0);
        CompletableFuture<CallResult> result = channel.offer(order("a"), WITHIN, 1);

        assertThat(poll).isCompletedWithValue(new PollResponse(order("a")));
        assertThat(result).isNotDone();
        assertThat(report(0, "a", 2)).isNotDone();
        assertThat(result).isCompletedWithValue(new CallResult.Responded(DONE));
    }

    @Test
    void redeliversAnOrderWhenItsSlotPollsAgainWithoutResults() {
        CompletableFuture<CallResult> result = channel.offer(order("a"), WITHIN, 0);
        assertThat(poll(0, 1)).isDone();

        assertThat(poll(1, 2)).as("another slot says nothing about the order").isNotDone();
        assertThat(poll(0, 3)).isCompletedWithValue(new PollResponse(order("a")));
        assertThat(result).isNotDone();
    }

    @Test
    void redeliversAnOrderOfAnySlotToAnInstanceThatIsIdle() {
        var unused = channel.offer(order("a"), WITHIN, 0);
        assertThat(poll(0, 1)).isDone();

        assertThat(channel.poll(new PollRequest("bank", "c", 1, WITHIN, null, null, true), 2))
                .isCompletedWithValue(new PollResponse(order("a")));
    }

    @Test
    void ignoresLateAndRepeatedResults() {
        var unused = channel.offer(order("a"), WITHIN, 0);
        assertThat(poll(0, 1)).isDone();
        assertThat(report(0, "a", 2)).isNotDone();
        CompletableFuture<CallResult> second = channel.offer(order("b"), WITHIN, 3);

        assertThat(report(0, "a", 4)).isCompletedWithValue(new PollResponse(order("b")));
        assertThat(second).isNotDone();
    }

    @Test
    void keepsOnePollPerSlot() {
        CompletableFuture<PollResponse> first = poll(0, 0);

        assertThat(poll(0, 1)).isNotDone();
        assertThat(first).isCompletedWithValue(new PollResponse(null));
    }

    @Test
    void aReportWithoutATimeoutTakesNoOrder() {
        var unused = channel.offer(order("a"), WITHIN, 0);

        assertThat(channel.poll(new PollRequest("bank", "c", 0, null, null, null), 1))
                .isCompletedWithValue(new PollResponse(null));
    }

    @Test
    void redeliversAnOrderFromAClosedConnectionWhenTheInstanceReconnects() {
        CompletableFuture<CallResult> result = channel.offer(order("a"), WITHIN, 0);
        assertThat(poll(0, 0)).isDone();
        channel.onDisconnected("a", 1);

        assertThat(poll(1, 2)).isCompletedWithValue(new PollResponse(order("a")));
        channel.check(2 + Channel.RECONNECT_MILLIS);
        assertThat(result).isNotDone();
    }

    @Test
    void failsOrdersOfAnInstanceThatDoesNotReconnect() {
        CompletableFuture<CallResult> result = channel.offer(order("a"), WITHIN, 0);
        assertThat(poll(0, 0)).isDone();
        channel.onDisconnected("a", 0);
        channel.check(Channel.RECONNECT_MILLIS);

        assertThat(result.getNow(null)).isInstanceOf(CallResult.NotReached.class);
        assertThat(channel.offer(order("b"), WITHIN, 300).getNow(null)).isInstanceOf(CallResult.NotReached.class);
    }

    @Test
    void detectsThroughTheSparePollThatABusyInstanceDied() {
        CompletableFuture<CallResult> result = channel.offer(order("a"), WITHIN, 0);
        assertThat(poll(0, 0)).isDone();
        CompletableFuture<PollResponse> spare = poll(1, 0);

        channel.check(Channel.PROBE_MILLIS);
        assertThat(spare).isCompletedWithValue(new PollResponse(null));
        channel.onDisconnected(null, Channel.PROBE_MILLIS);
        channel.check(Channel.PROBE_MILLIS + Channel.RECONNECT_MILLIS);

        assertThat(result.getNow(null)).isInstanceOf(CallResult.NoResponse.class);
    }

    @Test
    void anInstanceThatNeverPollsIsUnreachable() {
        CompletableFuture<CallResult> result = channel.offer(order("a"), WITHIN, 0);
        channel.check(Channel.PICKUP_MILLIS - 1);
        assertThat(result).isNotDone();

        channel.check(Channel.PICKUP_MILLIS);
        assertThat(result.getNow(null)).isInstanceOf(CallResult.NotReached.class);
    }

    @Test
    void aSlowInstanceIsNotUnreachableButItsOrdersTimeOut() {
        CompletableFuture<CallResult> taken = channel.offer(order("a"), WITHIN, 0);
        assertThat(poll(0, 0)).isDone();
        CompletableFuture<CallResult> queued = channel.offer(order("b"), WITHIN, 0);
        channel.check(WITHIN.toMillis() - 1);
        assertThat(queued).isNotDone();

        channel.check(WITHIN.toMillis());
        assertThat(List.of(taken.join(), queued.join())).hasOnlyElementsOfType(CallResult.NoResponse.class);
        assertThat(channel.isEmpty()).isTrue();
    }

    @Test
    void doesNotSendAWithdrawnOrder() {
        channel.offer(order("a"), WITHIN, 0).cancel(false);

        assertThat(poll(0, 1)).isNotDone();
    }

    @Test
    void aLeaderChangeEndsPollsAndBlamesNoInstance() {
        CompletableFuture<CallResult> result = channel.offer(order("a"), WITHIN, 0);
        assertThat(poll(0, 0)).isDone();
        CompletableFuture<PollResponse> spare = poll(1, 0);
        channel.close();

        assertThat(spare).isCompletedWithValue(new PollResponse(null));
        assertThat(result.getNow(null)).isInstanceOf(CallResult.NotCalled.class);
    }
}
