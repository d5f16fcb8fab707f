package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.MySqlDriver;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/** A primary and its read-only replica, with the semisynchronous replication that the manual recommends. */
final class ReplicatedServers implements AutoCloseable {

    final LocalMySql primary = start(1);
    final LocalMySql replica = start(2);

    private final boolean mariaDb = primary.isMariaDb();
    private final String source = mariaDb ? "master" : "source";

    ReplicatedServers() {
        if (!mariaDb) {
            primary.execute("install plugin rpl_semi_sync_source soname 'semisync_source.so'");
            replica.execute("install plugin rpl_semi_sync_replica soname 'semisync_replica.so'");
        }
        boolean oldSyntax = mariaDb
                || String.valueOf(query(primary, "select version() v").get("v")).startsWith("8.0.");
        primary.execute(oldSyntax ? "reset master" : "reset binary logs and gtids");
        set("wait_point = AFTER_SYNC");
        set("timeout = 4294967295");
        set("enabled = ON");
        replica.execute(
                "set global read_only = ON",
                "set global rpl_semi_sync_" + (mariaDb ? "slave" : "replica") + "_enabled = ON",
                (mariaDb ? "change master to " : "change replication source to ")
                        + "%1$s_host = '127.0.0.1', %1$s_port = %2$d, %1$s_user = 'root', %1$s_ssl = 0"
                                .formatted(source, primary.port()),
                "start replica");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> query(primary, "show global status like 'rpl_semi_sync_%_clients'")
                        .containsValue("1"));
    }

    private static LocalMySql start(int id) {
        return LocalMySql.start("--server-id=" + id, "--log-bin", "--sync-binlog=1", "--binlog-format=ROW");
    }

    private static Map<String, @Nullable Object> query(LocalMySql server, String sql) {
        return new JdbcTemplate(JdbcFixture.dataSource(server.admin())).queryForMap(sql);
    }

    /** Sets one of the primary's semisynchronous variables, named without their common prefix. */
    void set(String assignment) {
        primary.execute("set global rpl_semi_sync_" + source + "_" + assignment);
    }

    Database onReplica(Database database) {
        String url = database.url().replace(":" + primary.port() + "/", ":" + replica.port() + "/");
        return new Database(database.name(), url, database.user(), database.password());
    }

    /** Returns the database with a URL that leads to the first server that is running. */
    Database onEither(Database database) {
        String url = MySqlDriver.MARIADB
                .of(database)
                .url()
                .replace("mariadb://", "mariadb:sequential://")
                .replace(":" + primary.port() + "/", ":" + primary.port() + ",127.0.0.1:" + replica.port() + "/");
        return new Database(database.name(), url, database.user(), database.password());
    }

    /** Waits until the replica has applied all that it has received. */
    void applyRelayLog() {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            Map<String, @Nullable Object> status = query(replica, "show replica status");
            assertThat(status.get("exec_" + source + "_log_pos"))
                    .as("%s", status)
                    .isEqualTo(status.get("read_" + source + "_log_pos"));
        });
    }

    void promote() {
        applyRelayLog();
        replica.execute("stop replica", "reset replica all", "set global read_only = OFF");
    }

    @Override
    public void close() {
        primary.close();
        replica.close();
    }
}
