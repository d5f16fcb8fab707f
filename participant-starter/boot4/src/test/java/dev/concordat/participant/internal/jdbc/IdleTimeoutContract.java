package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the limit with which the server ends the transaction of a frozen holder. Each test has a pool of one connection. */
public abstract class IdleTimeoutContract {

    protected abstract DataSource dataSource();

    protected abstract JdbcResource resource();

    /** Returns the query for the idle time, in seconds, after which the server ends a transaction that has written. */
    protected abstract String limitQuery();

    protected abstract String setLimit(int seconds);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void limitLastsUntilTheVoteOrTheRollback(boolean votes) {
        int original = limit();
        BranchKey key = PooledService.newKey("1");

        assertThat(limitWhileHeld(key)).isEqualTo(62);
        if (votes) {
            assertThat(resource().vote(key).vote()).isEqualTo(Vote.PREPARED);
            assertThat(limit()).isEqualTo(original);
        }
        resource().rollback(key);

        assertThat(limit()).isEqualTo(original);
    }

    @Test
    void sessionKeepsAStricterLimitAndGetsItsOwnBack() {
        for (int own : List.of(40, 40, 600, 60, 3_600)) {
            assertLimitWith(setLimit(own), own);
        }
    }

    protected void assertLimitWith(String setting, int own) {
        new JdbcTemplate(dataSource()).execute(setting);
        BranchKey key = PooledService.newKey("1");

        assertThat(limitWhileHeld(key)).isEqualTo(Math.min(own, 62));
        resource().rollback(key);

        assertThat(limit()).isEqualTo(own);
    }

    private int limit() {
        return Objects.requireNonNull(new JdbcTemplate(dataSource()).queryForObject(limitQuery(), Integer.class));
    }

    /** The scope's clock does not advance, so that it has exactly a minute left. */
    private int limitWhileHeld(BranchKey key) {
        BranchScope scope = new BranchScope(
                key.transaction(),
                BranchRegistry.ofCall(key.branch(), JdbcFixture.OWNER.participant()),
                Duration.ofMinutes(1),
                () -> 0,
                TestRules.CONVERSATION,
                OwningCluster.STANDARD);
        try (BranchScope.Binding binding = scope.bind()) {
            return new TransactionTemplate(new DataSourceTransactionManager(dataSource())).execute(status -> {
                new JdbcTemplate(dataSource())
                        .update(
                                "insert into note (text) values (?)",
                                key.transaction().value());
                return limit();
            });
        } finally {
            scope.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
        }
    }
}
