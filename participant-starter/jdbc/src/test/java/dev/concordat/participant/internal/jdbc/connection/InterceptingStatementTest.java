package dev.concordat.participant.internal.jdbc.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.lostupdate.StatementGuard;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Answers;
import org.mockito.InOrder;

/** Tests how statements notify their connection. */
class InterceptingStatementTest {

    private static final String SQL = "update account set balance = 0";
    private static final DriverView.State BEFORE = DriverView.State.OPEN;

    private final EnlistingConnection connection = mock();
    private final StatementInterceptor interceptor = mock();
    private final PreparedStatement real = mock();
    private final Connection owner = mock();
    private PreparedStatement statement = real;

    @BeforeEach
    void watch() throws SQLException {
        when(connection.delegate()).thenReturn(owner);
        when(interceptor.rules()).thenReturn(mock());
        StatementGuard lostUpdates = mock();
        when(lostUpdates.observe(any(), any())).thenAnswer(call -> call.getArgument(1));
        when(interceptor.guardAgainstLostUpdates(any())).thenReturn(lostUpdates);
        when(interceptor.beforeStatement(any())).thenReturn(BEFORE);
        statement = InterceptingStatement.wrap(PreparedStatement.class, connection, interceptor, real, SQL, null);
    }

    private void assertIntercepted(boolean written) throws SQLException {
        verify(interceptor).onSuccess(BEFORE, written);
    }

    @Test
    void notifiesTheConnectionBeforeAndAfterExecution() throws SQLException {
        statement.executeUpdate();

        InOrder order = inOrder(interceptor, real);
        order.verify(interceptor).beginExecution(SQL, false);
        order.verify(interceptor).requireCurrentConnection(owner);
        order.verify(interceptor).beforeStatement(real);
        order.verify(real).executeUpdate();
        order.verify(interceptor).onSuccess(BEFORE, false);
    }

    @Test
    void sqlArgumentTakesPrecedenceOverThePreparedSql() throws SQLException {
        statement.execute("select 1");

        verify(interceptor).beginExecution("select 1", false);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true"})
    void updateCountIndicatesAWrite(int rows, boolean written) throws SQLException {
        when(real.executeUpdate()).thenReturn(rows);

        statement.executeUpdate();

        assertIntercepted(written);
    }

    @ParameterizedTest
    @CsvSource({"false, 1, true", "false, 0, false", "false, -1, false", "true, 1, false"})
    void executeChecksTheUpdateCountUnlessThereAreRows(boolean hasRows, int count, boolean written)
            throws SQLException {
        when(real.execute()).thenReturn(hasRows);
        when(real.getUpdateCount()).thenReturn(count);

        statement.execute();

        assertIntercepted(written);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true", Statement.SUCCESS_NO_INFO + ", true", Statement.EXECUTE_FAILED + ", false"})
    void oneUpdateInABatchIndicatesAWrite(int count, boolean written) throws SQLException {
        when(real.executeBatch()).thenReturn(new int[] {0, count});

        statement.executeBatch();

        assertIntercepted(written);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true", Statement.SUCCESS_NO_INFO + ", true", Statement.EXECUTE_FAILED + ", false"})
    void oneUpdateInALargeBatchIndicatesAWrite(long count, boolean written) throws SQLException {
        when(real.executeLargeBatch()).thenReturn(new long[] {0, count});

        statement.executeLargeBatch();

        assertIntercepted(written);
    }

    @Test
    void eachSqlTextOfABatchIsInspected() throws SQLException {
        statement.addBatch("commit");
        verify(interceptor).beginExecution("commit", false);
        verify(real).addBatch("commit");

        statement.addBatch();

        verify(interceptor).beginExecution(any(), anyBoolean());
        verify(real).addBatch();
    }

    @Test
    void aFailureIsExplainedByTheConnection() throws SQLException {
        SQLException failed = new SQLException("no");
        SQLException explained = new SQLException("why");
        when(real.executeQuery()).thenThrow(failed);
        when(interceptor.onFailure(failed, BEFORE)).thenReturn(explained);

        assertThatThrownBy(statement::executeQuery).isSameAs(explained);

        verify(interceptor, never()).onSuccess(any(), anyBoolean());
    }

    @Test
    void noStatementIsInFlightAfterADriverError() throws SQLException {
        when(real.executeQuery()).thenThrow(new IllegalStateException("the driver's"));

        assertThatThrownBy(statement::executeQuery).hasMessage("the driver's");

        verify(interceptor).afterStatement();
    }

    @Test
    void unwrapsToItselfAndToTheDriversStatement() throws SQLException {
        when(real.unwrap(String.class)).thenReturn("the driver's");

        assertThat(statement.unwrap(Statement.class)).isSameAs(statement);
        assertThat(statement.isWrapperFor(Statement.class)).isTrue();
        assertThat(statement.unwrap(String.class)).isEqualTo("the driver's");
        assertThat(statement.isWrapperFor(String.class)).isFalse();
    }

    @Test
    void equalsOnlyItself() {
        assertThat(List.of(statement)).contains(statement).doesNotContain(real);
        assertThat(statement.hashCode()).isEqualTo(System.identityHashCode(statement));
    }

    @Test
    void rowsThatCannotBeChangedAreNotWatched() throws SQLException {
        ResultSet rows = mock();
        when(real.executeQuery()).thenReturn(rows);
        when(real.getResultSetConcurrency()).thenReturn(ResultSet.CONCUR_READ_ONLY);

        assertThat(statement.executeQuery()).isSameAs(rows);
    }

    @Test
    void inspectedResultIsObtainedOnceAndEndsWithTheNextResultOrExecution() throws SQLException {
        StatementRecipe recipe = mock();
        ResultSet first = mock(Answers.RETURNS_MOCKS);
        ResultSet second = mock();
        ResultSet unread = mock(Answers.RETURNS_MOCKS);
        when(recipe.isComplete()).thenReturn(true);
        when(interceptor.isGuarded()).thenReturn(true);
        when(real.execute()).thenReturn(true);
        when(real.getResultSet()).thenReturn(first, second, unread).thenReturn(null);
        statement = InterceptingStatement.wrap(PreparedStatement.class, connection, interceptor, real, SQL, recipe);

        statement.execute();
        assertThat(statement.getResultSet()).isSameAs(first);

        statement.getMoreResults();
        assertThat(statement.getResultSet()).isSameAs(second);

        statement.execute();
        when(interceptor.isGuarded()).thenReturn(false);
        statement.executeUpdate();
        assertThat(statement.getResultSet()).isNull();
    }

    @Test
    void aChangeThroughTheCursorIsAStatementToo() throws SQLException {
        ResultSet rows = mock();
        when(real.getResultSet()).thenReturn(rows);
        when(real.getResultSetConcurrency()).thenReturn(ResultSet.CONCUR_UPDATABLE);
        ResultSet watched = statement.getResultSet();

        watched.getRow();
        watched.moveToInsertRow();
        watched.next();
        verify(interceptor, never()).beforeRowUpdate(any());
        watched.insertRow();

        InOrder order = inOrder(interceptor, rows);
        order.verify(interceptor).beforeRowUpdate(any());
        order.verify(interceptor).beforeStatement(real);
        order.verify(rows).insertRow();
        order.verify(interceptor).afterStatement();
    }

    @Test
    void aChangeThroughTheCursorThatFailsIsExplained() throws SQLException {
        ResultSet rows = mock();
        SQLException failed = new SQLException("no");
        SQLException explained = new SQLException("why");
        when(real.executeQuery()).thenReturn(rows);
        when(real.getResultSetConcurrency()).thenReturn(ResultSet.CONCUR_UPDATABLE);
        doThrow(failed).when(rows).updateRow();
        when(interceptor.onFailure(failed, BEFORE)).thenReturn(explained);
        ResultSet watched = statement.executeQuery();

        assertThatThrownBy(watched::updateRow).isSameAs(explained);
    }
}
