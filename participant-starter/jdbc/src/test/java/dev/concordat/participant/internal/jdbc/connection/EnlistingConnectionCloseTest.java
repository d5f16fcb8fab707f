package dev.concordat.participant.internal.jdbc.connection;

import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.INSERT;
import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.StrayThreadException;
import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresTestSupport;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.postgresql.core.BaseConnection;

/** Tests how a connection handles the end of a statement, and its own end. */
class EnlistingConnectionCloseTest {

    private final ScriptedJdbcFixture fixture = new ScriptedJdbcFixture();
    private final ScriptedDatabase server = fixture.server;
    private final Connection connection = fixture.connection();

    EnlistingConnectionCloseTest() throws SQLException {}

    @AfterEach
    void end() {
        fixture.close();
    }

    private EnlistingConnection enlisting() throws SQLException {
        return connection.unwrap(EnlistingConnection.class);
    }

    @Test
    void functionThatSwitchesReadOnlyModeOffForcesAnAbort() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        connection.setAutoCommit(true);
        BaseConnection driver = connection.unwrap(BaseConnection.class);
        update(driver, "set default_transaction_read_only = off");

        assertThatThrownBy(() -> enlisting().interceptor().onSuccess(DriverView.State.IDLE, false))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("@Transactional");

        assertThat(fixture.registry.rollbackCause())
                .get()
                .extracting(AbortCause::reason)
                .isEqualTo("auto-commit-write");
    }

    @Test
    void writeOnAStrayThreadIsExplained() throws Exception {
        server.failOn("insert into note", "25006");
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();

        new Thread(() -> {
                    try (Connection stray = fixture.dataSource.getConnection()) {
                        update(stray, INSERT);
                    } catch (Throwable e) {
                        thrown.complete(e);
                    }
                })
                .start();

        assertThat(thrown.get()).isInstanceOf(StrayThreadException.class);
    }

    @Test
    void endedTransactionIsAlsoDetectedAfterAFailure() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        BaseConnection driver = connection.unwrap(BaseConnection.class);
        server.failOn("select broken", "42601");
        assertThatThrownBy(() -> update(connection, "select broken")).isInstanceOf(SQLException.class);
        driver.rollback();

        assertThatThrownBy(() -> update(connection, INSERT)).hasMessageContaining("was ended by SQL");
    }

    /** For example a procedure that commits and then raises an error. */
    @Test
    void statementThatEndsTheTransactionAndFailsForcesAnAbort() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        update(connection, INSERT);
        connection.unwrap(BaseConnection.class).commit();
        SQLException failure = new SQLException("raised by the procedure", "P0001");

        Exception thrown = enlisting().interceptor().onFailure(failure, DriverView.State.OPEN);

        assertThat(thrown)
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("was ended by SQL")
                .hasSuppressedException(failure);
        assertThat(fixture.registry.rollbackCause()).isPresent();
    }

    @Test
    void brokenConnectionRollsBackItsBranch() throws SQLException {
        BaseConnection broken = mock(BaseConnection.class, delegatesTo(server.getConnection()));
        Connection own = new EnlistingConnection(broken, fixture.enlistment, () -> server.getConnection());
        own.setAutoCommit(false);
        update(own, INSERT);
        doReturn(true).when(broken).isClosed();

        own.close();

        fixture.registry.seal();
        assertThat(fixture.registry.rollbackCause())
                .get()
                .extracting(AbortCause::reason)
                .isEqualTo("rolled-back");
    }

    @Test
    void failedRollbackIsReportedWithTheOriginalFailure() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        BaseConnection broken = mock(BaseConnection.class, delegatesTo(server.getConnection()));
        Connection own = new EnlistingConnection(broken, fixture.enlistment, () -> server.getConnection());
        own.setAutoCommit(false);
        update(own, INSERT);
        server.failOn("prepare transaction", "42710");
        SQLException gone = new SQLException("gone", "08006");
        doThrow(gone).when(broken).rollback();

        assertThatThrownBy(own::commit)
                .isInstanceOf(BranchRefusedException.class)
                .hasSuppressedException(gone);
    }

    @Test
    void endedBranchIsNoLongerWatched() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        BranchStore store = fixture.bank.resource().branches().store();
        update(connection, INSERT);
        assertThat(PostgresTestSupport.watchesNoBranch(store)).isFalse();

        connection.commit();

        assertThat(PostgresTestSupport.watchesNoBranch(store)).isTrue();
    }

    /** That connection may already be back in its pool and in use by another caller. */
    @Test
    void abortDoesNotReachTheHeldConnection() throws SQLException {
        try (ScriptedJdbcFixture holding = new ScriptedJdbcFixture()) {
            Connection another = mock();
            Connection own = new EnlistingConnection(holding.server.getConnection(), holding.enlistment, () -> another);
            own.setAutoCommit(false);
            update(own, INSERT);

            own.abort(Runnable::run);

            verify(another).abort(any());
            assertThat(holding.server.calls()).doesNotContain("abort");
        }
    }

    @Test
    void heldConnectionIsReleasedAfterADriverError() throws Exception {
        try (ScriptedJdbcFixture holding = new ScriptedJdbcFixture()) {
            Connection own = holding.connection();
            update(own, INSERT);
            EnlistingConnection reported = own.unwrap(EnlistingConnection.class);
            reported.interceptor().beforeStatement(mock());

            reported.interceptor().afterStatement();

            CompletableFuture.runAsync(holding.held::close).get();
            assertThat(holding.server.sent()).endsWith("rollback");
            assertThat(holding.server.calls()).doesNotContain("abort");
        }
    }

    @Test
    void statementDoesNotOutliveTheWorkThatCreatedIt() throws SQLException {
        try (ScriptedJdbcFixture holding = new ScriptedJdbcFixture()) {
            Connection own = holding.connection();
            update(own, INSERT);
            Statement left = mock();
            own.unwrap(EnlistingConnection.class).create(Statement.class, null, on -> left);

            own.commit();

            verify(left).close();
        }
    }
}
