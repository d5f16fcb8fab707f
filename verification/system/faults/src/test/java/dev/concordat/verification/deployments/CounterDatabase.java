package dev.concordat.verification.deployments;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.counter.Counter;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** The database of one participant, which is named after it. */
record CounterDatabase(Database database) {

    static CounterDatabase create(String name) {
        Database database = SharedServers.shared().createDatabase(name);
        SharedServers.execute(database, Counter.SCHEMA);
        return new CounterDatabase(database);
    }

    String participant() {
        return database.name().replace('_', '-');
    }

    /** The committed value. */
    int value() {
        return Integer.parseInt(SharedServers.query(database, Counter.VALUE).getFirst());
    }

    List<String> prepared() {
        return SharedServers.query(database, "select gid from pg_prepared_xacts where database = current_database()");
    }

    /** Blocks increments until the returned connection is rolled back or closed. */
    Connection lock() throws SQLException {
        Connection connection = database.connect();
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute(Counter.VALUE + " for update");
        }
        return connection;
    }

    /** Waits until an increment is blocked by {@link #lock}. */
    void awaitBlockedIncrement() {
        String blocked = "select pid from pg_stat_activity where datname = current_database()"
                + " and wait_event_type = 'Lock' and query like 'update counter%'";
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !SharedServers.query(database, blocked).isEmpty());
    }
}
