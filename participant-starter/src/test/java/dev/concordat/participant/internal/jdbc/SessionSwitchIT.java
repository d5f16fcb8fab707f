package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Tests a driver wrapper that changes the physical connection during one checkout. */
class SessionSwitchIT {

    private static final String INSERT = "insert into note values ('a') returning text";

    private final Database database = PostgresServer.shared().createDatabase();
    private final Bench bench = new Bench(database).withTables();
    private final Connection writer = database.connect();
    private final Connection reader = database.connect();
    private final SwitchingConnection wrapper = new SwitchingConnection(writer, reader);
    private final Connection connection = bench.connect(wrapper.connection());
    private final BranchScope.Binding binding = bench.begin();

    SessionSwitchIT() throws SQLException {}

    @AfterEach
    void close() throws SQLException {
        binding.close();
        writer.close();
        reader.close();
        bench.resource().inDoubt().forEach(branch -> bench.resource().carryOut(Order.ABORT, branch.branch()));
    }

    @ParameterizedTest
    @ValueSource(strings = {INSERT, "insert into note values ('a')"})
    void preparesAWriteThatFollowsAReadOnlyTransaction(String insert) throws SQLException {
        connection.setReadOnly(true);
        Bench.local(connection, local -> Bench.execute(local, "select text from note"));
        connection.setReadOnly(false);

        Bench.local(connection, local -> Bench.execute(local, insert));

        assertThat(bench.notes()).isEmpty();
        assertThat(bench.branches().prepared()).hasSize(1);
        bench.resource()
                .carryOut(
                        Order.COMMIT,
                        bench.key(bench.branches().prepared().get(0).value()));
        assertThat(bench.notes()).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void guardsAutoCommitWritesInTheNewSessionAndRestoresBoth(boolean bySetReadOnly) throws SQLException {
        connection.setReadOnly(true);
        Bench.execute(connection, "select text from note");
        if (bySetReadOnly) {
            connection.setReadOnly(false);
        } else {
            wrapper.switchTo(writer);
        }

        assertThatThrownBy(() -> Bench.execute(connection, INSERT)).isInstanceOf(BranchRefusedException.class);
        connection.close();

        assertThat(bench.notes()).isEmpty();
        assertThat(writer.unwrap(PGConnection.class).getParameterStatus("default_transaction_read_only"))
                .isEqualTo("off");
        assertThat(reader.unwrap(PGConnection.class).getParameterStatus("default_transaction_read_only"))
                .isEqualTo("off");
    }

    @Test
    void refusesAStatementAfterASwitchInsideABranch() throws SQLException {
        connection.setAutoCommit(false);
        Bench.execute(connection, INSERT);
        wrapper.switchTo(reader);

        assertThatThrownBy(() -> Bench.execute(connection, "insert into note values ('b')"))
                .hasMessageContaining("switched to another physical connection");

        assertThat(bench.branches().rollbackOnly()).isPresent();
        writer.commit();
        assertThat(bench.notes()).isEmpty();
    }

    @Test
    void refusesTheVoteAfterASwitchInsideABranch() throws SQLException {
        connection.setAutoCommit(false);
        Bench.execute(connection, INSERT);
        wrapper.switchTo(reader);

        assertThatThrownBy(connection::commit).hasMessageContaining("switched to another physical connection");

        assertThat(bench.branches().prepared()).isEmpty();
        writer.commit();
        assertThat(bench.notes()).isEmpty();
    }

    @Test
    void rollsBackTheFormerSessionAfterASwitchInsideABranch() throws SQLException {
        connection.setAutoCommit(false);
        Bench.execute(connection, INSERT);
        wrapper.switchTo(reader);

        connection.rollback();

        writer.commit();
        assertThat(bench.notes()).isEmpty();
    }

    @Test
    void refusesAStatementThatWasCreatedInTheFormerSession() throws SQLException {
        try (Statement statement = connection.createStatement()) {
            connection.setReadOnly(true);

            assertThatThrownBy(() -> statement.execute(INSERT)).isInstanceOf(BranchRefusedException.class);
        }
        assertThat(bench.notes()).isEmpty();
    }
}
