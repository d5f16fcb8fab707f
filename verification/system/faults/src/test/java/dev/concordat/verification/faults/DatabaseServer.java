package dev.concordat.verification.faults;

import static dev.concordat.verification.site.SharedServers.execute;
import static dev.concordat.verification.site.SharedServers.query;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.LocalPostgres;
import java.time.Duration;
import java.util.List;

/** A durable server with the database of one service. */
sealed interface DatabaseServer {

    Database database();

    int port();

    List<ProcessHandle> processes();

    void kill();

    void restart();

    /** Terminates the sessions of the service. */
    void closeConnections();

    int preparedBranches();

    /** Returns the login of the administrator. */
    Database admin();

    record Postgres(LocalPostgres server, Database database) implements DatabaseServer {

        Postgres(LocalPostgres server) {
            this(server, server.createDatabase("shop"));
        }

        @Override
        public int port() {
            return server.port();
        }

        @Override
        public List<ProcessHandle> processes() {
            return server.processes();
        }

        @Override
        public void kill() {
            server.crash();
        }

        @Override
        public void restart() {
            server.restart();
        }

        @Override
        public void closeConnections() {
            execute(server.admin(), "select pg_terminate_backend(pid) from pg_stat_activity where datname = 'shop'");
        }

        @Override
        public int preparedBranches() {
            return query(server.admin(), "select gid from pg_prepared_xacts").size();
        }

        @Override
        public Database admin() {
            return server.admin();
        }
    }

    /** MySQL or MariaDB. */
    record MySql(LocalMySql server, Database database) implements DatabaseServer {

        MySql(LocalMySql server) {
            this(server, server.createDatabase("shop"));
        }

        @Override
        public int port() {
            return server.port();
        }

        @Override
        public List<ProcessHandle> processes() {
            return List.of(server.process());
        }

        @Override
        public void kill() {
            server.crash();
        }

        @Override
        public void restart() {
            server.restart();
        }

        @Override
        public void closeConnections() {
            if (server.isMariaDb()) {
                server.execute("kill user shop");
                return;
            }
            String kills = "select concat('kill ', id) from information_schema.processlist where user = 'shop'";
            // A kill fails if its session has ended since the query.
            await().pollDelay(Duration.ZERO)
                    .atMost(Shop.LIMIT)
                    .ignoreException(IllegalStateException.class)
                    .untilAsserted(
                            () -> server.execute(query(server.admin(), kills).toArray(String[]::new)));
        }

        @Override
        public int preparedBranches() {
            return query(server.admin(), "xa recover").size();
        }

        @Override
        public Database admin() {
            return server.admin();
        }
    }
}
