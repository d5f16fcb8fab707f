package dev.concordat.participant.internal.jdbc.datasource;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.HeldTransactions;
import dev.concordat.participant.internal.jdbc.JdbcResource;
import dev.concordat.participant.internal.jdbc.ParticipatingDatabase;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a graceful shutdown drains every database, and that a restart resumes each. */
class DrainingTest {

    private static final Duration LONGEST = Duration.ofSeconds(5);

    private final HeldTransactions orders = mock();
    private final HeldTransactions stock = mock();
    private final DataSourceRegistry arrivals = mock();
    private final Draining draining = new Draining(arrivals, LONGEST, () -> {});

    DrainingTest() {
        List<Member> both = List.of(holding(orders), holding(stock));
        when(arrivals.members()).thenReturn(both);
    }

    private static Member holding(HeldTransactions held) {
        JdbcResource resource = mock();
        when(resource.held()).thenReturn(held);
        ParticipatingDatabase database = mock();
        when(database.resource()).thenReturn(resource);
        return new Member(mock(), database, mock());
    }

    @Test
    void stopDrainsTheHeldTransactionsOfEachDatabase() {
        draining.stop();

        verify(orders).drain(LONGEST);
        verify(stock).drain(LONGEST);
    }

    @Test
    void restartResumesEachDatabase() {
        draining.start();

        verify(orders).resume();
        verify(stock).resume();
    }
}
