package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import dev.concordat.verification.support.ClosedPort;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests that phase two connects to the database as the application does. No connection is opened. */
class PhaseTwoPoolTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final HikariDataSource application = new HikariDataSource();

    PhaseTwoPoolTest() {
        application.setPoolName("orders");
        application.setJdbcUrl("jdbc:postgresql://" + ClosedPort.ADDRESS + "/orders");
        application.setCredentials(Credentials.of("app", "secret"));
        application.setMaximumPoolSize(7);
    }

    @AfterEach
    void close() {
        application.close();
    }

    private PhaseTwoPool database() throws SQLException {
        return new PhaseTwoPool("orders", application, 3, TIMEOUT);
    }

    private static HikariDataSource pool(PhaseTwoPool database) {
        return (HikariDataSource) database.dataSource();
    }

    private static Credentials login(PhaseTwoPool database) {
        return pool(database).getCredentials();
    }

    @Test
    void copiesTheApplicationsConnectionSettings() throws SQLException {
        application.setDriverClassName("org.postgresql.Driver");
        application.setDataSourceClassName("org.postgresql.ds.PGSimpleDataSource");
        application.setDataSourceJNDI("java:orders");
        application.addDataSourceProperty("ssl", "true");
        application.setConnectionInitSql("set role app");
        application.setSchema("tenant");
        application.setCatalog("catalog");
        application.setConnectionTestQuery("select 1");
        application.setMaxLifetime(60_000);
        application.setAutoCommit(false);

        try (PhaseTwoPool database = database()) {
            HikariDataSource own = pool(database);
            assertThat(own)
                    .usingRecursiveComparison()
                    .comparingOnlyFields(
                            "jdbcUrl",
                            "driverClassName",
                            "dataSourceClassName",
                            "dataSourceJndiName",
                            "dataSourceProperties",
                            "connectionInitSql",
                            "schema",
                            "catalog",
                            "connectionTestQuery",
                            "maxLifetime")
                    .isEqualTo(application);
            assertThat(own.isAutoCommit()).isTrue();
            assertThat(own.getPoolName()).isEqualTo("concordat-phase-two-orders");
        }
    }

    @Test
    void poolIsSmallAndWaitsNoLongerThanACallback() throws SQLException {
        try (PhaseTwoPool database = database()) {
            HikariDataSource own = pool(database);

            assertThat(own.getMaximumPoolSize()).isEqualTo(3);
            assertThat(own.getMinimumIdle()).isZero();
            assertThat(own.getConnectionTimeout()).isEqualTo(TIMEOUT.toMillis());
            assertThat(own.getInitializationFailTimeout()).isNegative();
            assertThat(database.applicationPoolSize()).isEqualTo(7);
        }
    }

    @Test
    void followsAChangedPassword() throws SQLException {
        try (PhaseTwoPool database = database()) {
            application.setCredentials(Credentials.of("app", "changed"));

            assertThat(login(database).getPassword()).isEqualTo("changed");
            assertThat(database.hasLoginChanged()).isFalse();
        }
    }

    @Test
    void usesAnOverriddenGetPasswordExactlyWhenHikariDoes() throws SQLException {
        String property = "com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride";
        try (HikariDataSource tokens = new HikariDataSource() {
                    @Override
                    public String getPassword() {
                        return "token";
                    }
                };
                PhaseTwoPool database = new PhaseTwoPool("tokens", tokens, 3, TIMEOUT)) {
            tokens.setCredentials(Credentials.of("app", "configured"));
            assertThat(login(database).getPassword()).isEqualTo("configured");

            System.setProperty(property, "true");

            assertThat(login(database).getUsername()).isEqualTo("app");
            assertThat(login(database).getPassword()).isEqualTo("token");
        } finally {
            System.clearProperty(property);
        }
    }

    @Test
    void keepsTheFormerLoginWhenAnotherPoolTakesTheNewOne() throws SQLException {
        try (PhaseTwoPool database = database()) {
            application.setCredentialsProvider(() -> Credentials.of("next", "new"));
            assertThat(database.hasLoginChanged()).isTrue();
            assertThat(database.isFormerLogin()).isFalse();

            database.onLoginChanged(true);

            assertThat(database.isFormerLogin()).isTrue();
            assertThat(login(database).getUsername()).isEqualTo("app");
        }
    }

    @Test
    void switchesToTheNewLoginWhenNoOtherPoolTakesIt() throws SQLException {
        try (PhaseTwoPool database = database()) {
            application.setCredentials(Credentials.of("next", "new"));

            database.onLoginChanged(false);

            assertThat(database.hasLoginChanged()).isFalse();
            assertThat(database.isFormerLogin()).isFalse();
            assertThat(login(database).getUsername()).isEqualTo("next");
        }
    }

    @Test
    void closesTheApplicationsPoolOnlyOnRequest() throws SQLException {
        PhaseTwoPool database = database();

        database.close();
        assertThat(pool(database).isClosed()).isTrue();
        assertThat(database.isApplicationPoolClosed()).isFalse();

        database.closeApplicationPool();
        assertThat(application.isClosed()).isTrue();
        assertThat(database.isApplicationPoolClosed()).isTrue();
    }

    @Test
    void unpooledDataSourceIsSharedWithTheApplication() throws SQLException {
        DataSource plain = new DriverManagerDataSource();
        try (PhaseTwoPool database = new PhaseTwoPool("plain", plain, 3, TIMEOUT)) {
            assertThat(database.dataSource()).isSameAs(plain);
            assertThat(database.applicationDataSource()).isSameAs(plain);
            assertThat(database.applicationPoolSize()).isEqualTo(10);
            assertThat(database.hasLoginChanged()).isFalse();
            assertThat(database.isApplicationPoolClosed()).isFalse();
        }
    }
}
