package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests that with early prepare the caller gets the explanation even though HikariCP closes a connection whose work PostgreSQL cannot
 * prepare.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PooledRefusalsIT {

    private final Database database = PostgresServer.shared().createDatabase();
    private final JdbcFixture fixture = new JdbcFixture(database).withTables();
    private final HikariDataSource pool = new HikariDataSource();
    private final DataSource enlisting = new DelegatingDataSource(pool) {
        @Override
        public Connection getConnection() throws SQLException {
            return fixture.connect(super.getConnection());
        }
    };

    PooledRefusalsIT() {
        pool.setDataSource(fixture.plain());
        pool.setMaximumPoolSize(1);
    }

    @AfterAll
    void close() {
        pool.close();
    }

    @ParameterizedTest
    @CsvSource({
        "notify news, @TransactionalEventListener",
        "create temporary table scratch (id int), use an ordinary or unlogged table",
        "declare kept cursor with hold for select 1, open it without HOLD",
        "select pg_export_snapshot(), export it in a transaction of its own"
    })
    void springReportsWhyTheBranchCannotBePrepared(String sql, String remedy) {
        JdbcTemplate jdbc = new JdbcTemplate(enlisting);
        TransactionTemplate local = new TransactionTemplate(new JdbcTransactionManager(enlisting));
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try {
            assertThatThrownBy(() -> local.executeWithoutResult(status -> {
                        jdbc.update("insert into note values ('a')");
                        jdbc.execute(sql);
                    }))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining(remedy);
        } finally {
            binding.close();
        }
        assertThat(fixture.notes()).isEmpty();
        assertThat(fixture.prepared()).isEmpty();
    }

    @Test
    void plainJdbcCleanupDoesNotReplaceTheExplanation() throws SQLException {
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try (Connection connection = enlisting.getConnection()) {
            assertThatThrownBy(() -> {
                        try {
                            JdbcFixture.local(connection, local -> JdbcFixture.execute(local, "notify news"));
                        } finally {
                            connection.setAutoCommit(true);
                        }
                    })
                    .isInstanceOf(BranchRefusedException.class);
        } finally {
            binding.close();
        }
    }
}
