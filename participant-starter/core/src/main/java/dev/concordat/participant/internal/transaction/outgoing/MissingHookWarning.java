package dev.concordat.participant.internal.transaction.outgoing;

import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once of one client from which the application has removed the starter's interceptor or filter. Thread-safe. */
public final class MissingHookWarning {

    private static final Logger LOG = LoggerFactory.getLogger(MissingHookWarning.class);

    private final CallOpener calls;
    private final String hook;
    private final AtomicBoolean warned = new AtomicBoolean();

    /** {@code hook} is the class of the interceptor or filter. */
    public MissingHookWarning(CallOpener calls, Class<?> hook) {
        this.calls = calls;
        this.hook = hook.getSimpleName();
    }

    /** Reports a call that the client makes in a global transaction. */
    public void onCall(URI address) {
        if (!calls.isExcluded(address) && warned.compareAndSet(false, true)) {
            LOG.warn(
                    "A global transaction called through a client from which the starter's interceptor or filter was"
                            + " removed, so the call does not participate and its writes are not atomic. Do not clear or"
                            + " replace that list. If the call must not participate, add its host to"
                            + " concordat.propagation.excluded-hosts, removed={}, target={}",
                    hook,
                    CallTarget.of(address));
        }
    }
}
