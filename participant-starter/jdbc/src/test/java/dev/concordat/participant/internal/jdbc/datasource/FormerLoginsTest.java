package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** Tests that the connections of a rotated login are kept as long as they are usable. */
class FormerLoginsTest {

    private final DataSource orders = mock();
    private final DataSource stock = mock();

    private static DatabaseEntry member(DataSource of, boolean strange, boolean former) {
        PhaseTwoPool connections = mock();
        when(connections.applicationDataSource()).thenReturn(of);
        when(connections.hasLoginChanged()).thenReturn(strange);
        when(connections.isFormerLogin()).thenReturn(former);
        return new DatabaseEntry(connections, mock(ParticipatingDatabase.class), mock(), mock());
    }

    private static DatabaseEntry former(DataSource of) {
        return member(of, true, true);
    }

    private static DatabaseEntry refused(DataSource of, Exception reason) throws SQLException {
        DatabaseEntry entry = former(of);
        when(entry.database().fetchMetadata()).thenThrow(reason);
        return entry;
    }

    @Test
    void findsDataSourcesWhoseCurrentLoginHasNoConnections() {
        DatabaseEntry left = former(orders);
        DatabaseEntry leftToo = former(orders);
        DatabaseEntry known = member(stock, false, false);

        assertThat(FormerLogins.withChangedLogin(List.of(left, known, leftToo, former(stock))))
                .containsExactly(List.of(left, leftToo));
    }

    @Test
    void formerLoginIsKeptWhileTheServerAcceptsIt() throws SQLException {
        SQLException away = new SQLException("connection refused", "08001");

        assertThat(FormerLogins.retired(List.of(former(orders), refused(orders, away))))
                .isEmpty();
    }

    @Test
    void rejectedLoginIsRetiredEvenIfThePoolWrapsTheError() throws SQLException {
        SQLException pool = new SQLException(
                "no connection",
                new IllegalStateException(new SQLException("password authentication failed", "28P01")));
        DatabaseEntry retired = refused(orders, pool);
        DatabaseEntry inUse = member(orders, false, false);
        when(inUse.database().fetchMetadata()).thenThrow(pool);

        assertThat(FormerLogins.retired(List.of(retired, inUse))).containsExactly(retired);
    }

    @Test
    void oldestLoginsAreRetiredBeyondTheLimit() {
        List<DatabaseEntry> all =
                IntStream.range(0, 10).mapToObj(i -> former(orders)).toList();

        assertThat(FormerLogins.retired(all)).isEqualTo(all.subList(0, 2));
    }
}
