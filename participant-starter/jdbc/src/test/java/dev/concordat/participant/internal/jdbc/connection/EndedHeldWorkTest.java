package dev.concordat.participant.internal.jdbc.connection;

import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.INSERT;
import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a local transaction whose held transaction ends during a statement, which returns its connection to the pool. */
@ParameterizedClass
@EnumSource
class EndedHeldWorkTest {

    enum Ending {
        ABORT_CANCELS_THE_STATEMENT,
        ABORT_FOLLOWS_THE_STATEMENT,
        SQL
    }

    private final ScriptedJdbcFixture fixture = new ScriptedJdbcFixture();
    private final Connection connection = fixture.connection();
    private final Ending ending;

    EndedHeldWorkTest(Ending ending) throws SQLException {
        this.ending = ending;
    }

    @BeforeEach
    void endTheHeldTransaction() throws SQLException {
        update(connection, INSERT);
        StatementInterceptor interceptor =
                connection.unwrap(EnlistingConnection.class).interceptor();
        switch (ending) {
            case ABORT_CANCELS_THE_STATEMENT -> {
                abort();
                assertThat(interceptor.onFailure(new SQLException("cancelled", "57014"), DriverView.State.OPEN))
                        .hasStackTraceContaining("it is aborted");
            }
            case ABORT_FOLLOWS_THE_STATEMENT -> {
                abort();
                assertThatThrownBy(() -> interceptor.onSuccess(DriverView.State.OPEN, true))
                        .hasMessageContaining("it is aborted");
            }
            case SQL -> {
                fixture.server.endTransactionOn("call commits");
                assertThatThrownBy(() -> update(connection, "call commits()")).hasMessageContaining("ended by SQL");
            }
        }
        assertThat(fixture.held.holds(ScriptedJdbcFixture.ID)).isFalse();
        fixture.server.sent().clear();
    }

    private void abort() {
        fixture.held.abortIfHeld(fixture.held.awaitingVote().get(0).branch(), "it is aborted");
    }

    @AfterEach
    void end() {
        fixture.close();
    }

    @Test
    void rollbackSucceedsWithoutTheReturnedConnection() throws SQLException {
        connection.rollback();
        connection.close();

        assertThat(fixture.server.sent()).isEmpty();
    }

    @Test
    void commitIsRefused() {
        assertThatThrownBy(connection::commit).isInstanceOf(BranchRefusedException.class);

        assertThat(fixture.server.sent()).isEmpty();
    }

    @Test
    void nextStatementIsRefused() {
        assertThatThrownBy(() -> update(connection, INSERT)).isInstanceOf(BranchRefusedException.class);

        assertThat(fixture.server.sent()).isEmpty();
    }
}
