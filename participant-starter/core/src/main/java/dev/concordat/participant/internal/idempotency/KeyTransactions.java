package dev.concordat.participant.internal.idempotency;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.ExemptWrites;
import dev.concordat.participant.internal.context.LocalTransactions;
import dev.concordat.participant.internal.context.PersistenceContexts;
import dev.concordat.protocol.PrepareMode;
import java.util.Objects;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs the local transactions on the table of keys. It has its own transaction manager, because the application's would
 * flush an open-in-view persistence context. Thread-safe.
 */
final class KeyTransactions {

    private final JdbcTemplate jdbc;
    private final TransactionTemplate independent;
    private final TransactionTemplate enlisted;
    private final TransactionTemplate inConversation;

    KeyTransactions(DataSource dataSource, int poolIsolation) {
        // At higher levels, PostgreSQL and MariaDB reject statements on rows that concurrent calls have changed.
        int isolation = poolIsolation == TransactionDefinition.ISOLATION_READ_COMMITTED
                ? TransactionDefinition.ISOLATION_DEFAULT
                : TransactionDefinition.ISOLATION_READ_COMMITTED;
        DataSourceTransactionManager manager = new DataSourceTransactionManager(dataSource);
        // Otherwise a suspended REQUIRES_NEW transaction would count as the current one, and nothing would be enlisted.
        manager.addListener(new LocalTransactions(() -> true, false));
        jdbc = new JdbcTemplate(dataSource);
        independent = new TransactionTemplate(manager);
        independent.setIsolationLevel(isolation);
        enlisted = new TransactionTemplate(manager);
        enlisted.setName("the idempotency key");
        // A conversation's local transaction may already be open, and its level cannot change.
        inConversation = new TransactionTemplate(manager, enlisted);
        enlisted.setIsolationLevel(isolation);
    }

    /** Commits the work immediately, outside any global transaction. */
    <T> T independently(Function<JdbcTemplate, T> work) {
        return ExemptWrites.call(() -> run(independent, work));
    }

    /** Runs the work as a branch of the thread's global transaction. */
    <T> T inBranch(Function<JdbcTemplate, T> work) {
        boolean conversation = BranchScope.current().orElseThrow().prepareMode() == PrepareMode.ON_REQUEST;
        return run(conversation ? inConversation : enlisted, work);
    }

    private <T> T run(TransactionTemplate template, Function<JdbcTemplate, T> work) {
        PersistenceContexts.releaseConnections();
        return Objects.requireNonNull(template.execute(status -> work.apply(jdbc)));
    }
}
