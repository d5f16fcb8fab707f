package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.internal.support.WarnOnce;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs refusals at a limited rate, because under load there are many with the same cause. Thread-safe. */
public final class RefusalLog {

    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);

    private final AtomicLong suppressed = new AtomicLong();
    private final WarnOnce rate = new WarnOnce(Duration.ofSeconds(10));

    public void warn(RefusalResponse refusalResponse) {
        if (rate.tryAcquire()) {
            LOG.warn(
                    "Refused work of a global transaction, status={}, sinceLastLine={}",
                    refusalResponse.status(),
                    suppressed.getAndSet(0),
                    refusalResponse.refusal());
        } else {
            suppressed.incrementAndGet();
        }
    }
}
