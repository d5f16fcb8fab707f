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
class PhaseTwoDatabaseTest {

    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final HikariDataSource application = new HikariDataSource();

    PhaseTwoDatabaseTest() {
        application.setPoolName("orders");
        application.setJdbcUrl("jdbc:postgresql://" + ClosedPort.ADDRESS + "/orders");
        application.setCredentials(Credentials.of("app", "secret"));
        application.setMaximumPoolSize(7);
    }

    @AfterEach
    void close() {
        application.close();
    }

    private PhaseTwoDatabase database() throws SQLException {
        return new PhaseTwoDatabase("orders", application, 3, PATIENCE);
    }

    private static HikariDataSource pool(PhaseTwoDatabase database) {
        return (HikariDataSource) database.dataSource();
    }

    private static Credentials login(PhaseTwoDatabase database) {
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

        try (PhaseTwoDatabase database = database()) {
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
        try (PhaseTwoDatabase database = database()) {
            HikariDataSource own = pool(database);

            assertThat(own.getMaximumPoolSize()).isEqualTo(3);
            assertThat(own.getMinimumIdle()).isZero();
            assertThat(own.getConnectionTimeout()).isEqualTo(PATIENCE.toMillis());
            assertThat(own.getInitializationFailTimeout()).isNegative();
            assertThat(database.applicationSize()).isEqualTo(7);
        }
    }

    @Test
    void followsAChangedPassword() throws SQLException {
        try (PhaseTwoDatabase database = database()) {
            application.setCredentials(Credentials.of("app", "changed"));

            assertThat(login(database).getPassword()).isEqualTo("changed");
            assertThat(database.hasAnotherLogin()).isFalse();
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
                PhaseTwoDatabase database = new PhaseTwoDatabase("tokens", tokens, 3, PATIENCE)) {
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
        try (PhaseTwoDatabase database = database()) {
            application.setCredentialsProvider(() -> Credentials.of("next", "new"));
            assertThat(database.hasAnotherLogin()).isTrue();
            assertThat(database.isFormerLogin()).isFalse();

            database.loginHasChanged(true);

            assertThat(database.isFormerLogin()).isTrue();
            assertThat(login(database).getUsername()).isEqualTo("app");
        }
    }

    @Test
    void switchesToTheNewLoginWhenNoOtherPoolTakesIt() throws SQLException {
        try (PhaseTwoDatabase database = database()) {
            application.setCredentials(Credentials.of("next", "new"));

            database.loginHasChanged(false);

            assertThat(database.hasAnotherLogin()).isFalse();
            assertThat(database.isFormerLogin()).isFalse();
            assertThat(login(database).getUsername()).isEqualTo("next");
        }
    }

    @Test
    void closesTheApplicationsPoolOnlyOnRequest() throws SQLException {
        PhaseTwoDatabase database = database();

        database.close();
        assertThat(pool(database).isClosed()).isTrue();
        assertThat(database.isOrphan()).isFalse();

        database.closeApplication();
        assertThat(application.isClosed()).isTrue();
        assertThat(database.isOrphan()).isTrue();
    }

    @Test
    void unpooledDataSourceIsSharedWithTheApplication() throws SQLException {
        DataSource plain = new DriverManagerDataSource();
        try (PhaseTwoDatabase database = new PhaseTwoDatabase("plain", plain, 3, PATIENCE)) {
            assertThat(database.dataSource()).isSameAs(plain);
            assertThat(database.plain()).isSameAs(plain);
            assertThat(database.applicationSize()).isEqualTo(10);
            assertThat(database.hasAnotherLogin()).isFalse();
            assertThat(database.isOrphan()).isFalse();
        }
    }
}
