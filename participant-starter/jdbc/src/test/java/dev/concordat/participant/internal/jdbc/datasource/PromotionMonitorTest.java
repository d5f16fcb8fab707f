package dev.concordat.participant.internal.jdbc.datasource;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests how often standbys are polled. */
class PromotionMonitorTest {

    private final AtomicLong nanos = new AtomicLong();
    private final Databases databases = mock();
    private final ParticipatingDatabase standby = mock();
    private final PromotionMonitor watch = new PromotionMonitor(databases, nanos::get);

    private void pollBeforeAtAndAfterTheSlowInterval() {
        watch.poll(List.of(standby));
        nanos.addAndGet(PromotionMonitor.SLOW_POLL_INTERVAL.toNanos());
        watch.poll(List.of(standby));
        watch.poll(List.of(standby));
    }

    @Test
    void pollsAStandbyEveryTimeAndReconnectsAtTheSlowInterval() {
        pollBeforeAtAndAfterTheSlowInterval();

        verify(standby, times(3)).refresh();
        verify(standby).reconnect();
    }

    @Test
    void pollsAReplicaOnlyAtTheSlowInterval() {
        when(databases.isReplica(standby)).thenReturn(true);

        pollBeforeAtAndAfterTheSlowInterval();

        verify(standby).refresh();
        verify(standby, never()).reconnect();
    }
}
