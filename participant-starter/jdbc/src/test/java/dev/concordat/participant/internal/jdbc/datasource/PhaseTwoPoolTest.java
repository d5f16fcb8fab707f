package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import dev.concordat.participant.internal.jdbc.dialect.NoConnectionException;
import dev.concordat.participant.testapp.ScriptedDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Tests that phase two connects to the database as the application does. */
class PhaseTwoPoolTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final ScriptedDatabase server = new ScriptedDatabase("app");
    private final List<String> logins = new CopyOnWriteArrayList<>();
    private final DataSource recordingLogins = new DelegatingDataSource(server) {
        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            logins.add(user + "/" + password);
            return server.getConnection();
        }
    };
    private final HikariDataSource application = new HikariDataSource();

    PhaseTwoPoolTest() {
        application.setDataSource(recordingLogins);
        application.setCredentials(Credentials.of("app", "secret"));
        application.setMaximumPoolSize(7);
    }

    @AfterEach
    void close() {
        application.close();
    }

    private PhaseTwoPool database() {
        return new PhaseTwoPool("orders", application, 3, TIMEOUT);
    }

    private static HikariDataSource pool(PhaseTwoPool database) {
        return (HikariDataSource) database.dataSource();
    }

    private String nextLogin(PhaseTwoPool database) throws SQLException {
        database.reconnect();
        database.dataSource().getConnection().close();
        return logins.get(logins.size() - 1);
    }

    @Test
    void setsUpConnectionsAsTheApplicationsPoolDoesButInAutoCommitMode() throws SQLException {
        application.setConnectionInitSql("set role app");
        application.setSchema("tenant");
        application.setCatalog("catalog");
        application.setAutoCommit(false);

        try (PhaseTwoPool database = database();
                Connection connection = database.dataSource().getConnection()) {
            assertThat(server.sent()).contains("set role app");
            assertThat(String.join(",", server.calls())).containsSubsequence("catalog", "tenant");
            assertThat(connection.getAutoCommit()).isTrue();
            assertThat(application.isRunning()).isFalse();
        }
    }

    @Test
    void poolIsSmallAndWaitsNoLongerThanACallback() {
        application.setMaxLifetime(60_000);
        application.setKeepaliveTime(30_000);
        try (PhaseTwoPool database = database()) {
            HikariDataSource own = pool(database);

            assertThat(own.getPoolName()).isEqualTo("concordat-phase-two-orders");
            assertThat(own.getMaximumPoolSize()).isEqualTo(3);
            assertThat(own.getMinimumIdle()).isZero();
            assertThat(own.getKeepaliveTime()).isEqualTo(30_000);
            assertThat(own.getMaxLifetime()).isEqualTo(60_000);
            assertThat(own.getConnectionTimeout()).isEqualTo(TIMEOUT.toMillis());
            assertThat(own.getInitializationFailTimeout()).isNegative();
            assertThat(database.applicationPoolSize()).isEqualTo(7);
        }
    }

    @Test
    void followsAChangedPassword() throws SQLException {
        try (PhaseTwoPool database = database()) {
            application.setCredentials(Credentials.of("app", "changed"));

            assertThat(nextLogin(database)).isEqualTo("app/changed");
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
            tokens.setDataSource(recordingLogins);
            tokens.setCredentials(Credentials.of("app", "configured"));
            assertThat(nextLogin(database)).isEqualTo("app/configured");

            System.setProperty(property, "true");

            assertThat(nextLogin(database)).isEqualTo("app/token");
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
            assertThat(nextLogin(database)).isEqualTo("app/secret");
        }
    }

    @Test
    void switchesToTheNewLoginWhenNoOtherPoolTakesIt() throws SQLException {
        try (PhaseTwoPool database = database()) {
            application.setCredentials(Credentials.of("next", "new"));

            database.onLoginChanged(false);

            assertThat(database.hasLoginChanged()).isFalse();
            assertThat(database.isFormerLogin()).isFalse();
            assertThat(nextLogin(database)).isEqualTo("next/new");
        }
    }

    @Test
    void closesTheApplicationsPoolOnlyOnRequest() {
        PhaseTwoPool database = database();

        database.close();
        assertThatThrownBy(database.dataSource()::getConnection).isInstanceOf(NoConnectionException.class);
        assertThat(database.isApplicationPoolClosed()).isFalse();

        database.closeApplicationPool();
        assertThat(application.isClosed()).isTrue();
        assertThat(database.isApplicationPoolClosed()).isTrue();
    }

    @Test
    void unknownDataSourceIsSharedWithTheApplication() throws SQLException {
        try (PhaseTwoPool database = new PhaseTwoPool("plain", server, 3, TIMEOUT)) {
            database.dataSource().getConnection().close();

            assertThat(server.opened()).isOne();
            assertThat(database.isShared()).isTrue();
            assertThat(database.applicationPoolSize()).isEqualTo(10);
            assertThat(database.hasLoginChanged()).isFalse();
            assertThat(database.isApplicationPoolClosed()).isFalse();
        }
    }
}
