package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.conversation.HeldAdmission;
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
    private final ConversationDrain conversationDrain = new ConversationDrain(dataSources, LONGEST, null, () -> {});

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

    @Test
    void serverThatStopsEarlyWaitsOnlyForTheTimeoutAndLeavesConversationsOpen() {
        HeldAdmission admission = mock();
        when(orders.admission()).thenReturn(admission);
        when(stock.admission()).thenReturn(admission);
        Duration requests = Duration.ofSeconds(30);
        ConversationDrain graceful = new ConversationDrain(dataSources, LONGEST, requests, () -> {});
        graceful.start();

        graceful.beforeServerStops();

        verify(admission, times(2)).awaitDrained(LONGEST);
        verify(orders, never()).drain(any());
        assertThat(graceful.isRunning()).isTrue();

        graceful.stop();

        verify(orders).drain(requests);
    }
}
