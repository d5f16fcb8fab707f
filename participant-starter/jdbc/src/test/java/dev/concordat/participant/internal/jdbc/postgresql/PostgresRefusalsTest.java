package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how PostgreSQL's errors for a transaction that it cannot prepare are explained to the user. */
class PostgresRefusalsTest {

    private static final BranchKey KEY = new BranchKey(TransactionId.of(1, new byte[10]), new BranchId("1"));

    @ParameterizedTest
    @CsvSource({
        "0A000, 'cannot PREPARE a transaction that has executed LISTEN, UNLISTEN, or NOTIFY', notify after the outcome",
        "0A000, cannot PREPARE a transaction that has operated on temporary objects, use an ordinary or unlogged table",
        "0A000, cannot PREPARE a transaction that has created a cursor WITH HOLD, open it without HOLD",
        "0A000, cannot PREPARE a transaction that has exported snapshots, export it in a transaction of its own",
        "0A000, something new, PostgreSQL cannot prepare it: something new",
        "55006, cannot PREPARE while holding both session-level and transaction-level locks on the same object,"
                + " pg_advisory_xact_lock only",
        "42710, transaction identifier is already in use, another execution of this call",
        "42501, permission denied for table concordat_fence, 'GRANT SELECT, INSERT ON concordat_fence'",
        "42501, permission denied to set role, GRANT the role of phase two",
        "42P01, relation concordat_fence does not exist, restart this service",
        "23505, duplicate key in concordat_fence, this work came too late",
        "25006, cannot execute INSERT in a read-only transaction, remove readOnly",
    })
    void unpreparableWorkIsExplainedWithARemedy(String state, String message, String remedy) {
        SQLException failed = new SQLException(message, state);

        assertThat(PostgresRefusals.translate(KEY, failed))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining(remedy)
                .hasCause(failed);
    }

    @ParameterizedTest
    @CsvSource({"23505, duplicate key in account", "42P01, relation account does not exist", "22012, division by zero"})
    void applicationErrorsAreUnchanged(String state, String message) {
        SQLException failed = new SQLException(message, state);

        assertThat((Throwable) PostgresRefusals.translate(KEY, failed)).isSameAs(failed);
    }

    @Test
    void rejectedOutsideWriteIncludesTheServersMessage() {
        SQLException failed = new SQLException("cannot execute INSERT", "25006");

        assertThat(Refusals.autoCommitWrite(KEY.transaction(), failed)).hasMessageEndingWith(": cannot execute INSERT");
        assertThat(Refusals.autoCommitWrite(KEY.transaction(), null)).hasMessageEndingWith("read-only");
    }
}
