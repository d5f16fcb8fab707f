package dev.concordat.participant.internal.jdbc.datasource;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a graceful shutdown drains every database, and that a restart resumes each. */
class ConversationDrainTest {

    private static final Duration LONGEST = Duration.ofSeconds(5);

    private final HeldTransactions orders = mock();
    private final HeldTransactions stock = mock();
    private final DataSourceRegistry dataSources = mock();
    private final ConversationDrain conversationDrain = new ConversationDrain(dataSources, LONGEST, () -> {});

    ConversationDrainTest() {
        List<DatabaseEntry> both = List.of(holding(orders), holding(stock));
        when(dataSources.entries()).thenReturn(both);
    }

    private static DatabaseEntry holding(HeldTransactions held) {
        JdbcResource resource = mock();
        when(resource.held()).thenReturn(held);
        ParticipatingDatabase database = mock();
        when(database.resource()).thenReturn(resource);
        return new DatabaseEntry(mock(), database, mock());
    }

    @Test
    void stopDrainsTheHeldTransactionsOfEachDatabase() {
        conversationDrain.stop();

        verify(orders).drain(LONGEST);
        verify(stock).drain(LONGEST);
    }

    @Test
    void restartResumesEachDatabase() {
        conversationDrain.start();

        verify(orders).resume();
        verify(stock).resume();
    }
}
