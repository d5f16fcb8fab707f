package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.ParticipatingDatabase;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** Tests that the connections of a rotated login are kept as long as they are usable. */
class FormerLoginsTest {

    private final DataSource orders = mock();
    private final DataSource stock = mock();

    private static Member member(DataSource of, boolean strange, boolean former) {
        PhaseTwoDatabase connections = mock();
        when(connections.plain()).thenReturn(of);
        when(connections.hasAnotherLogin()).thenReturn(strange);
        when(connections.isFormerLogin()).thenReturn(former);
        return new Member(connections, mock(ParticipatingDatabase.class), mock());
    }

    private static Member former(DataSource of) {
        return member(of, true, true);
    }

    private static Member refused(DataSource of, Exception why) throws SQLException {
        Member member = former(of);
        when(member.database().introduce()).thenThrow(why);
        return member;
    }

    @Test
    void findsDataSourcesWhoseCurrentLoginHasNoConnections() {
        Member left = former(orders);
        Member leftToo = former(orders);
        Member known = member(stock, false, false);

        assertThat(FormerLogins.strange(List.of(left, known, leftToo, former(stock))))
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
        Member retired = refused(orders, pool);
        Member inUse = member(orders, false, false);
        when(inUse.database().introduce()).thenThrow(pool);

        assertThat(FormerLogins.retired(List.of(retired, inUse))).containsExactly(retired);
    }

    @Test
    void oldestLoginsAreRetiredBeyondTheLimit() {
        List<Member> all = IntStream.range(0, 10).mapToObj(i -> former(orders)).toList();

        assertThat(FormerLogins.retired(all)).isEqualTo(all.subList(0, 2));
    }
}
