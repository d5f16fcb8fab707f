package dev.concordat.coordinator.history;

import dev.concordat.coordinator.loop.Loop;
import java.time.Duration;

/** Writes the history on a dedicated thread for as long as the node runs. */
final class FeedLoop implements AutoCloseable {

    /** A pause that batches transactions which complete in quick succession. */
    private static final Duration GATHERING = Duration.ofMillis(200);

    private final Feeder feeder;
    private final FeedCondition condition;
    private final Backlog backlog;
    private final Loop loop;

    FeedLoop(Feeder feeder, FeedCondition condition, Backlog backlog) {
        this.feeder = feeder;
        this.condition = condition;
        this.backlog = backlog;
        this.loop = Loop.start(Thread.ofPlatform().daemon().name("history"), this::round);
    }

    private void round() throws InterruptedException {
        Duration pause = pause();
        backlog.keepActions();
        Thread.sleep(pause);
    }

    private Duration pause() {
        try {
            boolean more = feeder.step();
            condition.succeeded();
            return more ? Duration.ZERO : GATHERING;
        } catch (RuntimeException away) {
            return condition.failed(away);
        }
    }

    @Override
    public void close() {
        loop.close();
    }
}
