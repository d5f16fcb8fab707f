package dev.concordat.participant.onephase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.retry.TransientFailures;
import dev.concordat.protocol.internal.OnePhase;
import dev.concordat.verification.support.PostgresServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.DataIntegrityViolationException;

/** Tests one-phase commit in PostgreSQL. */
@Tag("postgresql")
class PostgresOnePhaseIT extends OnePhaseContract {

    PostgresOnePhaseIT() throws IOException {
        super(PostgresServer.shared().createDatabase(), OnePhase.FENCE_BRANCH);
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "EARLY_JDBC"})
    void commitTakesAsManyRoundTripsAsALocalOne(Style style) {
        assertCommitAddsNoRoundTrip(style);
    }

    /** A conversation takes one to open its branch. */
    private void assertCommitAddsNoRoundTrip(Style style) {
        assertThat(extraRoundTrips(style)).isEqualTo(style == Style.JDBC ? 1 : 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "EARLY_JDBC"})
    void deferredConstraintFailsTheCommit(Style style) {
        plain.execute("create table if not exists seat (n int unique deferrable initially deferred)");

        assertThatThrownBy(() -> write(style, () -> jdbc.update("insert into seat values (1), (1)")))
                .isInstanceOf(
                        style == Style.JDBC
                                ? GlobalTransactionAbortedException.class
                                : DataIntegrityViolationException.class)
                .hasMessageContaining("seat_n_key")
                .doesNotMatch(new TransientFailures());

        assertThat(rows()).isZero();
        assertThat(coordinator.decisions()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void conflictAtTheCommitIsTransient(Style style) {
        plain.execute("create or replace function collide() returns trigger language plpgsql"
                + " as 'begin raise serialization_failure; end';"
                + " drop table if exists contested; create table contested (n int);"
                + " create constraint trigger late after insert on contested initially deferred"
                + " for each row execute function collide()");

        assertThatThrownBy(() -> write(style, () -> jdbc.update("insert into contested values (1)")))
                .matches(new TransientFailures());

        assertThat(rows()).isZero();
        assertThat(coordinator.decisions()).isEmpty();
    }

    /** A plain COMMIT would roll back without an error. */
    @ParameterizedTest
    @EnumSource(names = {"JDBC", "EARLY_JDBC"})
    void swallowedStatementFailureIsNotReportedAsACommit(Style style) {
        assertSwallowedFailureAborts(style);
    }

    private void assertSwallowedFailureAborts(Style style) {
        assertThatThrownBy(() -> write(style, () -> assertThatThrownBy(() -> jdbc.execute("select 1 / 0"))))
                .hasStackTraceContaining(
                        style == Style.JDBC ? "had failed, so it was rolled back" : "current transaction is aborted");

        assertThat(rows()).isZero();
    }

    /** The driver prepares a statement at the server on its fifth execution. */
    @ParameterizedTest
    @EnumSource(names = {"JDBC", "EARLY_JDBC"})
    void commitThatTheServerHasPreparedBehavesLikeTheFirst(Style style) {
        for (int i = 0; i < 8; i++) {
            write(style, () -> {});
        }
        assertThat(jdbc.queryForList("select statement from pg_prepared_statements", String.class))
                .anyMatch(sql -> sql.contains("concordat_fence"));
        reset();

        assertSwallowedFailureAborts(style);
        assertCommitAddsNoRoundTrip(style);
        reset();
        write(style, () -> jdbc.execute("deallocate all"));
        assertThat(rows()).isOne();
    }
}
