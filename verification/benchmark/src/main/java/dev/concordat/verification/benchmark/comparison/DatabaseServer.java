package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.support.CpuUsage;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A database server with durable commits, and a cache that holds all tables. */
sealed interface DatabaseServer extends AutoCloseable {

    static DatabaseServer start(Case.Engine engine, int maxSessions) {
        String sessions = "--max-connections=" + maxSessions;
        String cache = "--innodb-buffer-pool-size=512M";
        return switch (engine) {
            case POSTGRESQL -> Postgres.start(maxSessions);
            case MYSQL ->
                new MySql(
                        LocalMySql.start(mySqlHome(), Ports.free(), sessions, cache, "--innodb-redo-log-capacity=1G"));
            case MARIADB -> new MySql(LocalMySql.start(sessions, cache, "--innodb-log-file-size=1G"));
        };
    }

    Database createDatabase();

    /** Returns the columns of Seata's {@code undo_log} that differ between databases. */
    String undoLogColumns();

    /** Returns the number of client sessions, without that of this query. */
    int sessions();

    /** Returns the CPU time of the server, including its sessions that have ended. */
    Duration cpu();

    @Override
    void close();

    private static Path mySqlHome() {
        String home = System.getenv("MYSQL_SERVER_HOME");
        if (home == null) {
            throw new IllegalStateException("The MySQL cases need a server: export MYSQL_SERVER_HOME=$(.ci/mysql 8.4)");
        }
        return Path.of(home);
    }

    private static JdbcTemplate jdbc(Database database) {
        return new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()));
    }

    private static int count(Database admin, String rows) {
        return Objects.requireNonNull(jdbc(admin).queryForObject("select count(*) from " + rows, Integer.class));
    }

    record Postgres(LocalPostgres server) implements DatabaseServer {

        private static Postgres start(int maxSessions) {
            LocalPostgres server = InstalledPostgres.preferredIn(LocalPostgres::start);
            JdbcTemplate admin = jdbc(server.admin());
            admin.execute("alter system set max_connections = " + maxSessions);
            admin.execute("alter system set max_prepared_transactions = 200");
            admin.execute("alter system set shared_buffers = '512MB'");
            server.stop();
            server.restart();
            return new Postgres(server);
        }

        @Override
        public Database createDatabase() {
            return server.createDatabase();
        }

        @Override
        public String undoLogColumns() {
            return "id serial primary key, rollback_info bytea, log_created timestamp, log_modified timestamp";
        }

        @Override
        public int sessions() {
            return count(server.admin(), "pg_stat_activity where backend_type = 'client backend'") - 1;
        }

        @Override
        public Duration cpu() {
            List<ProcessHandle> processes = server.processes();
            return Deployment.cpuOf(processes).plus(CpuUsage.ofExitedChildren(processes.getFirst()));
        }

        @Override
        public void close() {
            server.close();
        }
    }

    /** MySQL or MariaDB. */
    record MySql(LocalMySql server) implements DatabaseServer {

        @Override
        public Database createDatabase() {
            return server.createDatabase();
        }

        @Override
        public String undoLogColumns() {
            return "rollback_info longblob, log_created datetime(6), log_modified datetime(6)";
        }

        @Override
        public int sessions() {
            return count(server.admin(), "information_schema.processlist") - 1;
        }

        @Override
        public Duration cpu() {
            return Deployment.cpuOf(List.of(server.process()));
        }

        @Override
        public void close() {
            server.close();
        }
    }
}
