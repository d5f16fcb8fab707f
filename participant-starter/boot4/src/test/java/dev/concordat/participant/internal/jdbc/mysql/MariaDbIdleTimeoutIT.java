package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.IdleTimeoutContract;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.verification.support.MySqlServer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MariaDbIdleTimeoutIT extends IdleTimeoutContract {

    private final XaFixture fixture = new XaFixture(MySqlServer.shared().createDatabase());

    MariaDbIdleTimeoutIT() {
        fixture.pool.setMaximumPoolSize(1);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait_timeout", "idle_write_transaction_timeout"})
    void otherVariablesNeitherLoseNorExtendTheirLimit(String variable) {
        assertLimitWith("set session " + variable + " = 40", 40);
        assertLimitWith("set session " + variable + " = 600", 600);
    }

    @Override
    protected DataSource dataSource() {
        return fixture.dataSource;
    }

    @Override
    protected JdbcResource resource() {
        return fixture.resource;
    }

    @Override
    protected String limitQuery() {
        return "select coalesce(nullif(@@idle_write_transaction_timeout, 0), nullif(@@idle_transaction_timeout, 0), @@wait_timeout)";
    }

    @Override
    protected String setLimit(int seconds) {
        return "set session idle_transaction_timeout = " + seconds;
    }
}
