package dev.concordat.verification.faults;

import static dev.concordat.verification.site.SharedServers.execute;
import static dev.concordat.verification.site.SharedServers.query;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A primary and its synchronous standby on the loopback address. A standby of MySQL or MariaDB is writable. */
sealed interface StallServers extends AutoCloseable {

    /** Returns the service's login at the primary. */
    Database database();

    /** Returns the administrator's login for the same database. */
    Database admin();

    /** Returns a JDBC URL with both hosts. */
    String url();

    /** Returns the statement that blocks all writes until its session ends. */
    String backupLock();

    /** Returns the statement that blocks reads and writes of the fence table until its session ends. */
    String fenceLock();

    /** Returns the query for the statements of the user's other sessions, which has a row for an idle one too. */
    String sessionsQuery();

    /** Returns how long a branch must write, so that its rollback takes about this long. */
    Duration writingFor(Duration rollback);

    /** Whether the server completes no commit while it rolls back a prepared branch. */
    default boolean rollbackBlocksCommits() {
        return false;
    }

    void stopStandby();

    void startStandby();

    @Override
    void close();

    record Postgres(LocalPostgres primary, LocalPostgres standby, Database database) implements StallServers {

        static Postgres start() {
            LocalPostgres primary = LocalPostgres.start();
            Database database = primary.createDatabase();
            LocalPostgres standby = primary.startStandby();
            execute(primary.admin(), "alter system set synchronous_standby_names = '*'", "select pg_reload_conf()");
            await().atMost(Shop.LIMIT)
                    .until(
                            () -> query(primary.admin(), "select sync_state from pg_stat_replication"),
                            List.of("sync")::equals);
            return new Postgres(primary, standby, database);
        }

        @Override
        public Database admin() {
            return new Database(database.name(), database.url(), "postgres", "");
        }

        @Override
        public String url() {
            return withSecondHost(database, standby.port()) + "?targetServerType=primary";
        }

        /** PostgreSQL's own backups block no writes. */
        @Override
        public String backupLock() {
            return "begin; lock table entry, concordat_fence in share mode";
        }

        @Override
        public String fenceLock() {
            return "begin; reindex table concordat_fence";
        }

        @Override
        public String sessionsQuery() {
            return "select query from pg_stat_activity where usename = current_user and pid <> pg_backend_pid()";
        }

        /** A rollback takes no time, however large it is. */
        @Override
        public Duration writingFor(Duration rollback) {
            return rollback.dividedBy(2);
        }

        @Override
        public void stopStandby() {
            standby.stop();
        }

        @Override
        public void startStandby() {
            standby.restart();
        }

        @Override
        public void close() {
            standby.close();
            primary.close();
        }
    }

    /** MySQL or MariaDB. The replica only receives the log, because applying it would take CPU time from the service. */
    record MySql(LocalMySql primary, LocalMySql replica, Database database) implements StallServers {

        static MySql start(Path home) {
            LocalMySql primary = start(home, 1);
            LocalMySql replica = start(home, 2);
            boolean mariaDb = primary.isMariaDb();
            String source = mariaDb ? "master" : "source";
            for (LocalMySql server : List.of(primary, replica)) {
                Database created = server.createDatabase("stock");
                server.execute("grant " + (mariaDb ? "replica monitor" : "replication client") + " on *.* to "
                        + created.user());
            }
            if (!mariaDb) {
                primary.execute("install plugin rpl_semi_sync_source soname 'semisync_source.so'");
                replica.execute("install plugin rpl_semi_sync_replica soname 'semisync_replica.so'");
            }
            for (String setting : List.of("wait_point = AFTER_SYNC", "timeout = 4294967295", "enabled = ON")) {
                primary.execute("set global rpl_semi_sync_" + source + "_" + setting);
            }
            replica.execute(
                    "set global rpl_semi_sync_" + (mariaDb ? "slave" : "replica") + "_enabled = ON",
                    (mariaDb ? "change master to " : "change replication source to ")
                            + "%1$s_host = '127.0.0.1', %1$s_port = %2$d, %1$s_user = 'root', %1$s_ssl = 0"
                                    .formatted(source, primary.port()),
                    "start replica io_thread");
            String url = primary.admin().url().replace("/?", "/stock?");
            return new MySql(primary, replica, new Database("stock", url, "stock", ReplicatedDatabase.PASSWORD));
        }

        private static LocalMySql start(Path home, int id) {
            return LocalMySql.start(
                    home, Ports.free(), "--server-id=" + id, "--log-bin", "--sync-binlog=1", "--binlog-format=ROW");
        }

        @Override
        public Database admin() {
            return new Database(database.name(), database.url(), "root", "");
        }

        @Override
        public String url() {
            return withSecondHost(database, replica.port());
        }

        @Override
        public String backupLock() {
            return "flush tables with read lock";
        }

        @Override
        public String fenceLock() {
            return "lock tables concordat_fence write";
        }

        @Override
        public String sessionsQuery() {
            return "select coalesce(info, '') from information_schema.processlist where user = 'stock' and id <> connection_id()";
        }

        @Override
        public Duration writingFor(Duration rollback) {
            return rollback.multipliedBy(5).dividedBy(2);
        }

        @Override
        public boolean rollbackBlocksCommits() {
            return !primary.isMariaDb();
        }

        @Override
        public void stopStandby() {
            replica.execute("stop replica io_thread");
        }

        @Override
        public void startStandby() {
            replica.execute("start replica io_thread");
        }

        @Override
        public void close() {
            primary.close();
            replica.close();
        }
    }

    private static String withSecondHost(Database database, int port) {
        return database.url().replaceFirst("//([^/:]+)(:\\d+)/", "//$1$2,$1:" + port + "/");
    }
}
