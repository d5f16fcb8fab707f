package dev.concordat.participant.internal.feature.lock;

import dev.concordat.protocol.LockName;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Releases the locks that were granted to interrupted requests. A coordinator notices a closed connection only at its next
 * check, and a lock that it grants until then would stay held for its whole ttl. Thread-safe.
 */
final class AbandonedRequests implements AutoCloseable {

    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LAST_PAUSE_MILLIS = 6_400;
    private static final int PAUSE_FACTOR = 4;

    private final ScheduledThreadPoolExecutor thread = LockThreads.create("concordat-lock-cleanup", 1);

    /** A request whose response was not read. No other request has its holder. */
    record Request(LockClient client, LockName name, String holder) {}

    AbandonedRequests() {
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    void add(Request request) {
        schedule(request, FIRST_PAUSE_MILLIS);
    }

    private void schedule(Request request, long pauseMillis) {
        var unused = thread.schedule(() -> check(request, pauseMillis), pauseMillis, TimeUnit.MILLISECONDS);
    }

    private void check(Request request, long lastPause) {
        LockClient.Reply found = request.client().find(request.name());
        if (found.holder().equals(request.holder())) {
            new Grant(request.client(), request.name(), request.holder(), found.token()).release();
        } else if (lastPause < LAST_PAUSE_MILLIS) {
            schedule(request, PAUSE_FACTOR * lastPause);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
