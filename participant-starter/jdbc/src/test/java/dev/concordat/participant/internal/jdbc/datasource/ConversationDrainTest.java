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
import dev.concordat.participant.internal.transaction.incoming.CallerConnections;
import dev.concordat.participant.internal.transaction.incoming.CallerConnections.Reuse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that a graceful shutdown drains every database within one limit, and that a restart resumes each. */
class ConversationDrainTest {

    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration LONG = Duration.ofHours(1);

    private final HeldTransactions orders = mock();
    private final HeldTransactions stock = mock();
    private final HeldAdmission admission = mock();
    private final DataSourceRegistry dataSources = mock();
    private final CallerConnections connections = new CallerConnections(System::nanoTime);
    private final List<Duration> remaining = new ArrayList<>();

    ConversationDrainTest() {
        List<DatabaseEntry> both = List.of(holding(orders), holding(stock));
        when(dataSources.entries()).thenReturn(both);
    }

    private DatabaseEntry holding(HeldTransactions held) {
        when(held.admission()).thenReturn(admission);
        JdbcResource resource = mock();
        when(resource.held()).thenReturn(held);
        ParticipatingDatabase database = mock();
        when(database.resource()).thenReturn(resource);
        return new DatabaseEntry(mock(), database, mock(), mock());
    }

    private ConversationDrain started(@Nullable Duration requestTimeout) {
        ConversationDrain drain =
                new ConversationDrain(dataSources, connections, SHORT, requestTimeout, () -> true, remaining::add);
        drain.start();
        return drain;
    }

    @Test
    void databasesAndWebServerShareOneLimit() {
        started(null).stop();

        verify(orders).drain(Duration.ZERO);
        verify(stock).drain(Duration.ZERO);
        assertThat(remaining).containsExactly(Duration.ZERO);
    }

    @Test
    void stuckCallUsesUpTheLimit() {
        when(admission.isDrained()).thenReturn(true);

        try (CallerConnections.Request stuck = connections.onRequest("a", Reuse.NONE, true)) {
            started(SHORT).stop();
        }

        assertThat(remaining).containsExactly(Duration.ZERO);
    }

    @Test
    void restartResumesEachDatabase() {
        started(null);

        verify(orders).resume();
        verify(stock).resume();
    }

    @Test
    void serverThatStopsEarlyWaitsOnlyForTheTimeoutAndLeavesConversationsOpen() {
        ConversationDrain graceful = started(LONG);

        graceful.beforeServerStops();

        verify(admission, times(2)).beginDrain();
        verify(orders, never()).drain(any());
        assertThat(graceful.isRunning()).isTrue();

        when(admission.isDrained()).thenReturn(true);
        graceful.stop();

        verify(orders).drain(any());
        assertThat(remaining.get(0)).isPositive().isLessThanOrEqualTo(LONG.minus(SHORT));
    }
}
