package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.druid.pool.DruidDataSource;
import com.mchange.v2.c3p0.AbstractConnectionCustomizer;
import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.jdbc.pool.ApplicationPool;
import dev.concordat.participant.internal.jdbc.pool.Login;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.agroal.api.security.SimplePassword;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the starter's own connections get the settings of the application's pool. */
@Tag("slow")
class PoolSettingsIT {

    private static final String INIT_SQL = "set @init = 'sql'";
    private static final String PROPERTY = "sessionVariables";
    private static final String VALUE = "wait_timeout=1234";

    private final Database database = Server.MARIADB.createDatabase();

    @ParameterizedTest
    @EnumSource
    void connectionsHaveTheDriverPropertiesAndInitializationSql(Pool kind) throws SQLException {
        DataSource pool = kind == Pool.AGROAL ? agroal() : configure(kind.create(database, 1, false));
        try {
            assertThat(query(login(pool), "concat(@init, @@wait_timeout, @@autocommit + 0)"))
                    .isEqualTo("sql12341");
        } finally {
            Pool.close(pool);
        }
    }

    @Test
    void connectionsUseAPasswordInTheUrlOfTomcatsPool() throws SQLException {
        var pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setDriverClassName("org.mariadb.jdbc.Driver");
        pool.setUrl(database.url() + (database.url().contains("?") ? "&" : "?") + "user=" + database.user()
                + "&password=" + database.password());
        try {
            assertThat(query(login(pool), "current_user()")).isEqualTo(database.user() + "@%");
        } finally {
            Pool.close(pool);
        }
    }

    @Test
    void connectionsExecuteAllInitializationStatementsOfTomcatsPool() throws SQLException {
        var pool = (org.apache.tomcat.jdbc.pool.DataSource) Pool.TOMCAT.create(database, 1, true);
        pool.setInitSQL("set @replaced = 'single'");
        pool.setInitSQLs(List.of(INIT_SQL, "set @init = concat(@init, 's')"));
        try {
            assertThat(query(login(pool), "concat_ws(',', @init, @replaced)")).isEqualTo("sqls");
        } finally {
            Pool.close(pool);
        }
    }

    /** Agroal's user is fixed. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "AGROAL")
    void newConnectionsFollowRotatedCredentialsAndTheFormerLoginRemains(Pool kind) throws Exception {
        String next = database.user() + "_next";
        MySqlServer.shared()
                .execute(
                        "create user " + next + " identified by 'rotated'",
                        "grant all on " + database.name() + ".* to " + next);
        DataSource pool = kind.create(database, 1, true);
        try {
            pool.getConnection().close();
            ApplicationPool adapter = ApplicationPool.of(pool).orElseThrow();
            Login former = adapter.login();

            rotate(pool, next, "rotated");

            assertThat(adapter.login().user()).isEqualTo(next);
            assertThat(query(adapter.login(), "current_user()")).isEqualTo(next + "@%");
            assertThat(query(former, "current_user()")).isEqualTo(database.user() + "@%");
            assertThat(adapter.isClosed()).isFalse();
            adapter.close();
            assertThat(adapter.isClosed()).isTrue();
        } finally {
            Pool.close(pool);
        }
    }

    private static Login login(DataSource pool) {
        return ApplicationPool.of(pool).orElseThrow().login();
    }

    private static String query(Login login, String expression) throws SQLException {
        try (Connection connection = login.open();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select " + expression)) {
            row.next();
            return row.getString(1);
        }
    }

    private static DataSource configure(DataSource pool) {
        switch (pool) {
            case HikariDataSource hikari -> {
                hikari.addDataSourceProperty(PROPERTY, VALUE);
                hikari.setConnectionInitSql(INIT_SQL);
            }
            case org.apache.tomcat.jdbc.pool.DataSource tomcat -> {
                tomcat.getPoolProperties().getDbProperties().setProperty(PROPERTY, VALUE);
                tomcat.setInitSQL(INIT_SQL);
            }
            case BasicDataSource dbcp -> {
                dbcp.addConnectionProperty(PROPERTY, VALUE);
                dbcp.setConnectionInitSqls(List.of(INIT_SQL));
            }
            case DruidDataSource druid -> {
                druid.addConnectionProperty(PROPERTY, VALUE);
                druid.setConnectionInitSqls(List.of(INIT_SQL));
            }
            case ComboPooledDataSource c3p0 -> {
                Properties properties = c3p0.getProperties();
                properties.setProperty(PROPERTY, VALUE);
                c3p0.setProperties(properties);
                c3p0.setConnectionCustomizerClassName(InitSql.class.getName());
            }
            default -> throw new IllegalArgumentException(pool.toString());
        }
        return pool;
    }

    private DataSource agroal() throws SQLException {
        return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pool -> pool.maxSize(1)
                        .connectionFactoryConfiguration(factory -> factory.jdbcUrl(database.url())
                                .principal(new NamePrincipal(database.user()))
                                .credential(new SimplePassword(database.password()))
                                .autoCommit(false)
                                .jdbcProperty(PROPERTY, VALUE)
                                .initialSql(INIT_SQL))));
    }

    private static void rotate(DataSource pool, String user, String password) throws SQLException {
        switch (pool) {
            case HikariDataSource hikari -> {
                hikari.setUsername(user);
                hikari.setPassword(password);
            }
            case org.apache.tomcat.jdbc.pool.DataSource tomcat -> {
                tomcat.setUsername(user);
                tomcat.setPassword(password);
            }
            case BasicDataSource dbcp -> {
                dbcp.setUsername(user);
                dbcp.setPassword(password);
                dbcp.restart();
            }
            case DruidDataSource druid -> {
                Properties properties = new Properties();
                properties.setProperty("druid.username", user);
                properties.setProperty("druid.password", password);
                druid.configFromProperties(properties);
            }
            case ComboPooledDataSource c3p0 -> {
                c3p0.setUser(user);
                c3p0.setPassword(password);
            }
            default -> throw new IllegalArgumentException(pool.toString());
        }
    }

    /** c3p0's form of initialization SQL. */
    public static final class InitSql extends AbstractConnectionCustomizer {
        @Override
        public void onAcquire(Connection connection, String pool) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.execute(INIT_SQL);
            }
        }
    }
}
