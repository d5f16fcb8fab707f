package dev.concordat.participant.internal.jdbc.postgresql;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.jdbc.IdleTimeoutContract;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.verification.support.PostgresServer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

@Tag("postgresql")
class PostgresIdleTimeoutIT extends IdleTimeoutContract {

    private final JdbcFixture fixture = new JdbcFixture(PostgresServer.shared().createDatabase()).withTables();
    private final HikariDataSource pool = new HikariDataSource();
    private final DataSource dataSource;

    PostgresIdleTimeoutIT() {
        pool.setDataSource(fixture.plain());
        pool.setMaximumPoolSize(1);
        dataSource = fixture.enlist(pool);
    }

    @AfterEach
    void close() {
        pool.close();
    }

    @Override
    protected DataSource dataSource() {
        return dataSource;
    }

    @Override
    protected JdbcResource resource() {
        return fixture.resource();
    }

    @Override
    protected String limitQuery() {
        return "select setting::int / 1000 from pg_settings where name = 'idle_in_transaction_session_timeout'";
    }

    @Override
    protected String setLimit(int seconds) {
        return "set idle_in_transaction_session_timeout = '" + seconds + "s'";
    }
}
