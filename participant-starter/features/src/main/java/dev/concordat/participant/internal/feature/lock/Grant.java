package dev.concordat.participant.internal.feature.lock;

import dev.concordat.protocol.LockName;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One grant of a timed lock at the coordinators. Thread-safe. */
record Grant(LockClient client, LockName name, String holder, long token) {

    private static final Logger LOG = LoggerFactory.getLogger(Grant.class);

    /** Returns false if the lock has ended. */
    boolean renew(Duration ttl) {
        LockClient.Reply reply = client.renew(name, holder, ttl, token);
        if (hasFailed(reply)) {
            throw LockFailures.of(name, reply);
        }
        return reply.isOk();
    }

    void release() {
        releaseAfter(Duration.ZERO);
    }

    /** Lets the lock end after the delay, or immediately if that is not positive. A failure is logged. */
    void releaseAfter(Duration delay) {
        LockClient.Reply reply = delay.toMillis() > 0
                ? client.renew(name, holder, Duration.ofMillis(delay.toMillis()), token)
                : client.release(name, token);
        if (hasFailed(reply)) {
            LOG.warn(
                    "Could not release a lock, which ends when its time is over, lock={}, problem={}",
                    name,
                    reply.detail());
        }
    }

    private static boolean hasFailed(LockClient.Reply reply) {
        return !reply.isOk()
                && !reply.problem().equals("lock-held")
                && !reply.problem().equals("lock-lost");
    }
}
