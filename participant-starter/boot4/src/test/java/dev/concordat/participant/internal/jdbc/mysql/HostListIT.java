package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.CommitResult;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.NeedsLocalMySql;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests JDBC URLs with several hosts. */
@Tag("slow")
@Tag("mysql")
@Timeout(300)
@NeedsLocalMySql
class HostListIT {

    private static Database withUrl(Database database, String url) {
        return new Database(database.name(), url, database.user(), database.password());
    }

    private static Database withSecondHost(Database database, int port) {
        return withUrl(database, database.url().replaceFirst("//([^/:]+)(:\\d+)/", "//$1$2,$1:" + port + "/"));
    }

    private static void grantChannels(MySqlServer server, Database database) {
        String privilege = server.isMariaDb() ? "replica monitor" : "replication client";
        server.execute("grant " + privilege + " on *.* to " + database.user());
    }

    private static void start(Database database) {
        try (StubCoordinator coordinator = new StubCoordinator()) {
            new MySqlService(coordinator, Map.of("orders", database)).close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sequential", "loadbalance", "replication"})
    void aFailoverModeOfTheMariaDbDriverFailsTheStart(String mode) {
        MySqlServer server = MySqlServer.shared();
        Database plain = withSecondHost(MySqlDriver.MARIADB.of(server.createDatabase()), server.port());
        grantChannels(server, plain);

        assertThatThrownBy(() -> start(withUrl(plain, plain.url().replace("mariadb://", "mariadb:" + mode + "://"))))
                .hasStackTraceContaining("has a failover mode");
    }

    @ParameterizedTest
    @EnumSource
    void aListOfHostsNeedsThePrivilegeToRecognizeAReplica(MySqlDriver driver) {
        MySqlServer server = MySqlServer.shared();
        Database database = withSecondHost(driver.of(server.createDatabase()), server.port());
        assertThatThrownBy(() -> start(database)).hasStackTraceContaining("which of them is a replica");

        grantChannels(server, database);

        start(database);
    }

    @Test
    void connectorJWritesToALaterHostOnlyIfItsUrlAllowsThat() {
        MySqlServer server = MySqlServer.shared();
        Database second = MySqlDriver.MYSQL.of(server.createDatabase());
        grantChannels(server, second);
        String url = second.url().replaceFirst("//", "//" + ClosedPort.ADDRESS + ",");

        JdbcTemplate byDefault = new JdbcTemplate(JdbcFixture.dataSource(withUrl(second, url)));
        assertThat(byDefault.execute((Connection connection) -> connection.isReadOnly()))
                .isTrue();

        String writable = url + (url.contains("?") ? "&" : "?") + "failOverReadOnly=false";
        try (XaFixture fixture = new XaFixture(withUrl(second, writable))) {
            assertThat(fixture.send(Order.COMMIT, fixture.prepare("a"))).isEqualTo(CommitResult.DONE);
            assertThat(fixture.notes()).containsExactly("a");
        }
    }

    @Test
    void aWritableReplicaFinishesNoBranchUntilItIsPromoted() {
        try (ReplicatedServers servers = new ReplicatedServers()) {
            Database database = servers.primary.createDatabase();
            grantChannels(servers.primary, database);
            servers.replica.execute("set global read_only = OFF");
            Database both = withSecondHost(MySqlDriver.MARIADB.of(database), servers.replica.port());
            try (XaFixture fixture = new XaFixture(both)) {
                BranchKey key = fixture.prepare("a");
                servers.applyRelayLog();

                servers.primary.crash();
                assertThat(await().ignoreExceptions().until(() -> fixture.send(Order.COMMIT, key), result -> true))
                        .isEqualTo(CommitResult.RETRY);
                assertThat(new JdbcTemplate(JdbcFixture.dataSource(servers.replica.admin())).queryForList("xa recover"))
                        .hasSize(1);
                servers.promote();

                await().atMost(Duration.ofMinutes(1))
                        .ignoreExceptions()
                        .until(() -> fixture.send(Order.COMMIT, key), CommitResult.DONE::equals);
                assertThat(fixture.notes()).containsExactly("a");
            }
        }
    }
}
