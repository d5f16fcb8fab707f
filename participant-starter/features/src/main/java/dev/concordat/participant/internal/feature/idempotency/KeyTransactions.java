package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.jdbc.connection.EnlistingConnection;
import dev.concordat.participant.internal.jdbc.connection.LimitedBorrow;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ExemptWrites;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import java.sql.Connection;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs the local transactions on the table of keys. It has its own transaction manager, because the application's would
 * flush an open-in-view persistence context. Thread-safe.
 */
final class KeyTransactions {

    private final Pool application;
    private final @Nullable Pool reserve;

    /** Uses the application's pool for all work. */
    KeyTransactions(DataSource dataSource, int poolIsolation) {
        this.application = Pool.of(dataSource, poolIsolation);
        this.reserve = null;
    }

    /** {@code reserve} has connections even if all of the application's wait for the locks of a transaction. */
    KeyTransactions(DataSource dataSource, int poolIsolation, DataSource reserve, int reserveIsolation) {
        this.application = Pool.of(dataSource, poolIsolation);
        this.reserve = Pool.of(reserve, reserveIsolation);
    }

    private record Pool(JdbcTemplate jdbc, TransactionTemplate template) {

        static Pool of(DataSource dataSource, int poolIsolation) {
            DataSourceTransactionManager manager = new DataSourceTransactionManager(dataSource);
            // Otherwise a suspended REQUIRES_NEW transaction would count as the current one, and nothing would be
            // enlisted.
            manager.addListener(new LocalTransactions(() -> true, false));
            TransactionTemplate template = new TransactionTemplate(manager);
            template.setName(LocalWorkResolver.KEY_TRANSACTION);
            // At higher levels, PostgreSQL and MariaDB reject statements on rows that concurrent calls have changed.
            if (poolIsolation != TransactionDefinition.ISOLATION_READ_COMMITTED) {
                template.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
            }
            return new Pool(new JdbcTemplate(dataSource), template);
        }

        <T> T run(Function<JdbcTemplate, T> work) {
            PersistenceContexts.releaseConnections();
            return Objects.requireNonNull(template.execute(status -> work.apply(jdbc)));
        }
    }

    /** Commits the work immediately, outside any global transaction. */
    <T> T independently(Function<JdbcTemplate, T> work) {
        return ExemptWrites.call(() -> application.run(work));
    }

    /** As {@link #independently}, with limited waits, for a thread of the starter. */
    <T> T independently(Wait purpose, Function<JdbcTemplate, T> work) {
        JdbcTemplate limited =
                new JdbcTemplate(Objects.requireNonNull(application.jdbc().getDataSource()));
        limited.setQueryTimeout(purpose.serverSeconds());
        return LimitedBorrow.call(purpose, () -> independently(jdbc -> work.apply(limited)));
    }

    /** As {@link #independently}, for work that a transaction must finish before it can release its locks. */
    <T> T independentlyFromReserve(Function<JdbcTemplate, T> work) {
        Duration timeLeft = timeLeft();
        return ExemptWrites.call(() -> inReserve(timeLeft, work));
    }

    /** Runs the work as a branch of the thread's global transaction. In a held one, it has that one's isolation level. */
    <T> T inBranch(Function<JdbcTemplate, T> work) {
        return inReserve(timeLeft(), work);
    }

    /** The transaction would abort after a timeout, so the work may wait as long as that transaction may. */
    private <T> T inReserve(Duration timeLeft, Function<JdbcTemplate, T> work) {
        if (reserve == null) {
            return application.run(work);
        }
        return reserve.run(jdbc -> {
            jdbc.execute((Connection connection) -> {
                EnlistingConnection.extendLimit(connection, timeLeft);
                return true;
            });
            return work.apply(jdbc);
        });
    }

    private static Duration timeLeft() {
        return BranchScope.current().map(BranchScope::timeLeft).orElse(Duration.ZERO);
    }
}
