package dev.concordat.participant.onephase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.protocol.internal.OnePhase;
import dev.concordat.verification.support.PostgresServer;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataIntegrityViolationException;

/** Tests one-phase commit in PostgreSQL. */
class PostgresOnePhaseIT extends OnePhaseContract {

    PostgresOnePhaseIT() throws IOException {
        super(PostgresServer.shared().createDatabase(), OnePhase.FENCE_BRANCH);
    }

    @Test
    void takesAsManyRoundTripsAsALocalTransaction() {
        assertThat(extraRoundTrips()).isZero();
    }

    @Test
    void deferredConstraintFailsAsInALocalTransaction() {
        plain.execute("create table seat (n int unique deferrable initially deferred)");

        assertThatThrownBy(() -> write(Style.JDBC, () -> jdbc.update("insert into seat values (1), (1)")))
                .isInstanceOf(DataIntegrityViolationException.class);

        assertThat(rows()).isZero();
        assertThat(coordinator.decisions()).isEmpty();
    }

    /** A plain COMMIT would roll back without an error. */
    @Test
    void swallowedStatementFailureIsNotReportedAsACommit() {
        assertSwallowedFailureAborts();
    }

    private void assertSwallowedFailureAborts() {
        assertThatThrownBy(() -> write(Style.JDBC, () -> assertThatThrownBy(() -> jdbc.execute("select 1 / 0"))))
                .hasStackTraceContaining("current transaction is aborted");

        assertThat(rows()).isZero();
    }

    /** The driver prepares a statement at the server on its fifth execution. */
    @Test
    void commitThatTheServerHasPreparedBehavesLikeTheFirst() {
        for (int i = 0; i < 8; i++) {
            methods.jdbc(this::insert);
        }
        assertThat(jdbc.queryForList("select statement from pg_prepared_statements", String.class))
                .anyMatch(sql -> sql.contains("concordat_fence"));
        reset();

        assertSwallowedFailureAborts();
        assertThat(extraRoundTrips()).isZero();
        reset();
        write(Style.JDBC, () -> jdbc.execute("deallocate all"));
        assertThat(rows()).isOne();
    }
}
