package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.SwitchingConnection;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Tests a driver wrapper that changes the physical connection during one checkout, with early prepare. */
@Tag("slow")
class SessionSwitchIT {

    private static final String INSERT = "insert into note values ('a') returning text";

    private final Database database = PostgresServer.shared().createDatabase();
    private final JdbcFixture fixture = new JdbcFixture(database).withTables();
    private final Connection writer = database.connect();
    private final Connection reader = database.connect();
    private final SwitchingConnection wrapper = new SwitchingConnection(writer, reader);
    private final Connection connection = fixture.connect(wrapper.connection());
    private final BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);

    SessionSwitchIT() throws SQLException {}

    @AfterEach
    void close() throws SQLException {
        binding.close();
        writer.close();
        reader.close();
        fixture.resource().inDoubt().forEach(branch -> fixture.resource().rollback(branch.branch()));
    }

    @ParameterizedTest
    @ValueSource(strings = {INSERT, "insert into note values ('a')"})
    void preparesAWriteThatFollowsAReadOnlyTransaction(String insert) throws SQLException {
        connection.setReadOnly(true);
        JdbcFixture.local(connection, local -> JdbcFixture.execute(local, "select text from note"));
        connection.setReadOnly(false);

        JdbcFixture.local(connection, local -> JdbcFixture.execute(local, insert));

        assertThat(fixture.notes()).isEmpty();
        assertThat(fixture.branches().local().prepared()).hasSize(1);
        fixture.resource()
                .commit(fixture.key(fixture.branches().local().prepared().get(0).value()));
        assertThat(fixture.notes()).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void guardsAutoCommitWritesInTheNewSessionAndRestoresBoth(boolean bySetReadOnly) throws SQLException {
        connection.setReadOnly(true);
        JdbcFixture.execute(connection, "select text from note");
        if (bySetReadOnly) {
            connection.setReadOnly(false);
        } else {
            wrapper.switchTo(writer);
        }

        assertThatThrownBy(() -> JdbcFixture.execute(connection, INSERT)).isInstanceOf(BranchRefusedException.class);
        connection.close();

        assertThat(fixture.notes()).isEmpty();
        assertThat(writer.unwrap(PGConnection.class).getParameterStatus("default_transaction_read_only"))
                .isEqualTo("off");
        assertThat(reader.unwrap(PGConnection.class).getParameterStatus("default_transaction_read_only"))
                .isEqualTo("off");
    }

    @Test
    void refusesAStatementAfterASwitchInsideABranch() throws SQLException {
        connection.setAutoCommit(false);
        JdbcFixture.execute(connection, INSERT);
        wrapper.switchTo(reader);

        assertThatThrownBy(() -> JdbcFixture.execute(connection, "insert into note values ('b')"))
                .hasMessageContaining("switched to another physical connection");

        assertThat(fixture.branches().rollbackCause()).isPresent();
        writer.commit();
        assertThat(fixture.notes()).isEmpty();
    }

    @Test
    void refusesTheVoteAfterASwitchInsideABranch() throws SQLException {
        connection.setAutoCommit(false);
        JdbcFixture.execute(connection, INSERT);
        wrapper.switchTo(reader);

        assertThatThrownBy(connection::commit).hasMessageContaining("switched to another physical connection");

        assertThat(fixture.branches().local().prepared()).isEmpty();
        writer.commit();
        assertThat(fixture.notes()).isEmpty();
    }

    @Test
    void rollsBackTheFormerSessionAfterASwitchInsideABranch() throws SQLException {
        connection.setAutoCommit(false);
        JdbcFixture.execute(connection, INSERT);
        wrapper.switchTo(reader);

        connection.rollback();

        writer.commit();
        assertThat(fixture.notes()).isEmpty();
    }

    @Test
    void refusesAStatementThatWasCreatedInTheFormerSession() throws SQLException {
        try (Statement statement = connection.createStatement()) {
            connection.setReadOnly(true);

            assertThatThrownBy(() -> statement.execute(INSERT)).isInstanceOf(BranchRefusedException.class);
        }
        assertThat(fixture.notes()).isEmpty();
    }
}
