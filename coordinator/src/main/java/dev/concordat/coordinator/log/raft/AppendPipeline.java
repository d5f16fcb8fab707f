package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.Replica;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The components that every entry passes through on this node, regardless of its origin.
 *
 * @param executor runs the tasks that wait for an entry
 */
record AppendPipeline(
        AppendBatcher batcher, ForwardingTracker forwardingTracker, DurableAppends appends, ExecutorService executor) {

    /** Maximum delay of a follower's reply. The leader retries automatically before that. */
    private static final Duration MAX_REPLY_DELAY = Duration.ofSeconds(5);

    static AppendPipeline of(RaftOptions options, Replica replica) {
        ExecutorService executor = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("log-", 0).factory());
        ForwardingTracker forwardingTracker = new ForwardingTracker(System::nanoTime);
        AppendBatcher batcher = new AppendBatcher(
                () -> replica.applied().state().nodes().level(),
                forwardingTracker::hasRecentTransactions,
                options.timing().leaderTimeout(),
                executor);
        return new AppendPipeline(batcher, forwardingTracker, new DurableAppends(MAX_REPLY_DELAY), executor);
    }
}
