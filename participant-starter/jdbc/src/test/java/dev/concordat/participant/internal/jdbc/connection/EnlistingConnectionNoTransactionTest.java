package dev.concordat.participant.internal.jdbc.connection;

import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.INSERT;
import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
import dev.concordat.participant.internal.jdbc.connection.OutsideWrites.Mode;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Tests a connection while no global transaction is active. */
@ExtendWith(OutputCaptureExtension.class)
class EnlistingConnectionNoTransactionTest {

    private static final String SESSION_OFF = "set default_transaction_read_only = off";
    private static final String QUERY = "pg_current_xact_id_if_assigned";
    private static final String WARNING = "A write outside of any global transaction is committed";

    private final OutsideWrites warned = outside(Mode.WARN);
    private final OutsideWrites refused = outside(Mode.REFUSE);
    private final ScriptedJdbcFixture warning = new ScriptedJdbcFixture(warned);
    private final ScriptedJdbcFixture refusing = new ScriptedJdbcFixture(refused);

    EnlistingConnectionNoTransactionTest() throws SQLException {}

    private static OutsideWrites outside(Mode mode) {
        return new OutsideWrites(
                mode, new CallSites(List.of("dev.concordat.participant")), () -> 0, ContextlessWork.rejecting());
    }

    @BeforeEach
    void leave() {
        refusing.outside();
        warned.onApplicationReady();
    }

    @AfterEach
    void end() {
        refusing.close();
        warning.close();
    }

    @Test
    void sessionIsReadOnlyUntilItIsReturned() throws SQLException {
        refused.onApplicationReady();
        Connection connection = refusing.connection();
        assertThat(connection.getAutoCommit()).isFalse();
        refusing.server.failOn("insert into note", "25006");

        assertThatThrownBy(() -> update(connection, INSERT))
                .hasMessageContaining("concordat.participant.writes-outside=refuse");
        connection.close();

        assertThat(refusing.server.sent()).containsExactly(INSERT, "rollback", SESSION_OFF);
        assertThat(refusing.server.calls())
                .as("in a transaction the setting would go with it")
                .endsWith("setAutoCommit true", "setAutoCommit false", "close");
    }

    @Test
    void writableLocalTransactionIsSetReadOnlyIndividually() throws SQLException {
        Connection connection = refusing.connection();
        refused.onApplicationReady();

        update(connection, "select 1");
        update(connection, "select 2");
        connection.commit();

        assertThat(refusing.server.sent())
                .containsExactly("set transaction read only", "select 1", "select 2", "commit");
    }

    @Test
    void transactionThatThePoolHasOpenedIsSetReadOnly() throws SQLException {
        Connection pooled = refusing.server.getConnection();
        pooled.setAutoCommit(false);
        update(pooled, "select 1");
        refused.onApplicationReady();

        update(
                new EnlistingDataSource(new SingleConnectionDataSource(pooled, false), refusing.enlistment)
                        .getConnection(),
                "select 2");

        assertThat(refusing.server.sent()).endsWith("select 1", "set transaction read only", "select 2");
    }

    @Test
    void autoCommitSessionIsSetReadOnlyOnce() throws SQLException {
        Connection connection = refusing.connection();
        connection.setAutoCommit(true);
        refused.onApplicationReady();

        update(connection, "select 1");
        update(connection, "select 2");

        assertThat(refusing.server.sent())
                .containsExactly("set default_transaction_read_only = on", "select 1", "select 2");
    }

    @Test
    void writeReportedByTheDriverIsLoggedWithoutAQuery(CapturedOutput output) throws SQLException {
        Connection connection = warning.connection();

        update(connection, INSERT);
        connection.commit();

        assertThat(warning.server.sent()).containsExactly(INSERT, "commit");
        assertThat(output).contains(WARNING);
    }

    @Test
    void possibleWriteIsCheckedBeforeTheCommit(CapturedOutput output) throws SQLException {
        Connection connection = warning.connection();
        warning.server.returnValue(QUERY, "77");

        update(connection, "select writes()");
        connection.commit();

        assertThat(warning.server.sent()).endsWith("select pg_catalog.pg_current_xact_id_if_assigned()", "commit");
        assertThat(output).contains(WARNING);
    }

    @Test
    void nextLocalTransactionIsCheckedAgainAfterAWrite() throws SQLException {
        Connection connection = warning.connection();
        update(connection, INSERT);
        connection.commit();

        update(connection, "select 1");
        connection.commit();

        assertThat(warning.hasSent(QUERY)).isTrue();
    }

    @Test
    void declaredReadOnlyTransactionIsNotChecked() throws SQLException {
        Connection connection = warning.connection();
        connection.setReadOnly(true);

        update(connection, "select 1");
        connection.commit();

        assertThat(warning.hasSent(QUERY)).isFalse();
    }

    @Test
    void commitWithoutWorkSendsNoQuery() throws SQLException {
        Connection connection = warning.connection();
        update(connection, "select 1");
        connection.rollback();
        warning.server.sent().clear();

        connection.commit();

        assertThat(warning.server.sent()).isEmpty();
    }
}
