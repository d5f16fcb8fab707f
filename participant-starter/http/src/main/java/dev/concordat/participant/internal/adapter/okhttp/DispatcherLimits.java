package dev.concordat.participant.internal.adapter.okhttp;

import java.util.concurrent.atomic.AtomicBoolean;
import okhttp3.Dispatcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of a dispatcher whose limits can deadlock transactions. The starter does not raise them, because they also apply to
 * calls outside transactions. Thread-safe.
 */
final class DispatcherLimits {

    private static final Logger LOG = LoggerFactory.getLogger(DispatcherLimits.class);
    private static final int DEFAULT_PER_HOST = 5;

    private final Dispatcher dispatcher;
    private final AtomicBoolean warned = new AtomicBoolean();

    DispatcherLimits(Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
    }

    /** Checks the limits when an enqueued call of a transaction starts. Raised limits cause a warning only if calls are queued. */
    void check() {
        if (!warned.get()
                && (dispatcher.getMaxRequestsPerHost() <= DEFAULT_PER_HOST || dispatcher.queuedCallsCount() > 0)
                && warned.compareAndSet(false, true)) {
            LOG.warn(
                    "OkHttp's dispatcher limits the asynchronous calls of global transactions. If calls that wait for a"
                            + " locked row reach that limit, the row's holder cannot make its next call, and transactions"
                            + " time out. Allow one call for each concurrent transaction:"
                            + " client.dispatcher().setMaxRequestsPerHost(1000); client.dispatcher().setMaxRequests(1000);"
                            + " maxRequestsPerHost={}, maxRequests={}",
                    dispatcher.getMaxRequestsPerHost(),
                    dispatcher.getMaxRequests());
        }
    }
}
