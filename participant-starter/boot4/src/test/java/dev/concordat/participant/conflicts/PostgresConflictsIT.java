package dev.concordat.participant.conflicts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.retry.TransientFailures;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionDefinition;

/** Runs the contract on PostgreSQL. */
@Tag("postgresql")
@Tag("slow")
class PostgresConflictsIT extends ConflictsContract {

    @AutoClose
    private final LocalPostgres server = LocalPostgres.start();

    private final Database database = server.createDatabase();

    @Override
    RunningNotes start(StubCoordinator coordinator) {
        return RunningNotes.startWithoutTables(
                ConflictsApplication.class, database, "stock", coordinator, "concordat.participant.lock-timeout=1m");
    }

    @Override
    Database rival() {
        return new Database(
                database.name(),
                database.url(),
                server.admin().user(),
                server.admin().password());
    }

    /** The session that finds the cycle is its victim. */
    @Override
    void protect(JdbcTemplate rival) {
        rival.execute("set deadlock_timeout = '1h'");
    }

    @Override
    String waits() {
        return "select 1 from pg_locks where not granted";
    }

    @Test
    void writeSkewAtAnEarlyPrepareIsTransient() {
        AtomicBoolean reachedCommit = new AtomicBoolean();
        Runnable skew = () -> inLocalTransaction(TransactionDefinition.ISOLATION_SERIALIZABLE, () -> {
            jdbc.queryForList("select sold from seat");
            jdbc.update(SELL + 1);
            service.execute("begin isolation level serializable; select sold from seat; " + SELL + "2; commit");
            reachedCommit.set(true);
        });

        Throwable thrown = catchThrowable(() -> run(
                GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_RETURN), () -> call("catching", 400, skew)));

        assertThat(reachedCommit).isTrue();
        assertThat(TransientFailures.isTransient(thrown)).isTrue();
    }
}
