package dev.concordat.verification.probe;

import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.verification.counter.Counter;
import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.Ports;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.springframework.jdbc.support.JdbcUtils;

/** The MariaDB server and the Artemis broker that {@linkplain PlanOptions#mixed() mixed} plans need. Thread-safe. */
final class MixedServers implements AutoCloseable {

    /** The services' property with the broker's URL. */
    static final String BROKER = "probe.broker";

    static final String QUEUE = "marks";

    private final LocalMySql mariaDb = LocalMySql.start("--max-connections=600");
    private final String url = "tcp://127.0.0.1:" + Ports.free();
    private final EmbeddedActiveMQ broker = new EmbeddedActiveMQ();
    private final ActiveMQConnectionFactory connections = new ActiveMQConnectionFactory(url);
    private final JMSContext session;
    private final JMSConsumer consumer;
    /** The bodies by message id, as a consumer that drops duplicates sees them. */
    private final Map<String, String> received = new HashMap<>();

    /** Connections for the frequent checks, because a login costs far more than their queries. */
    private final Map<Database, Connection> readers = new HashMap<>();

    private volatile CompletableFuture<Void> restart = CompletableFuture.completedFuture(null);

    MixedServers() {
        try {
            ConfigurationImpl settings = new ConfigurationImpl()
                    .setPersistenceEnabled(false)
                    .setSecurityEnabled(false)
                    .setJMXManagementEnabled(false);
            settings.setMaxDiskUsage(-1);
            broker.setConfiguration(settings.addAcceptorConfiguration("tcp", url))
                    .start();
        } catch (Exception e) {
            throw new IllegalStateException("the broker did not start", e);
        }
        session = connections.createContext();
        consumer = session.createConsumer(session.createQueue(QUEUE));
    }

    /** Every service has both kinds of database, and the worker has both behind one routing data source. */
    static boolean isMariaDb(Place place) {
        return switch (place.service()) {
            case SHOP -> place.store() == Store.SECOND;
            case STOCK -> place.store() != Store.SECOND;
            case WORKER -> place.store() == Store.DEFAULT || place.store() == Store.TENANT_B;
        };
    }

    /** Creates a database for the same login as on PostgreSQL. Stores without JPA may use MySQL's driver, with which Hibernate cannot read MariaDB's metadata. */
    Database createDatabase(String name, Place place, Database login, boolean isTicketShop) {
        Database own = mariaDb.createDatabase(name);
        mariaDb.execute(
                "create user if not exists " + login.user() + " identified by '" + login.password() + "'",
                "grant all on " + name + ".* to " + login.user());
        String insert = "insert into marker (run, mark) values (r, m)";
        SharedServers.execute(
                own,
                "create table marker (id bigint auto_increment primary key, run varchar(40), mark varchar(80), key (run))",
                Counter.SCHEMA,
                "create function put(r text, m text) returns int modifies sql data begin " + insert + "; return 1; end",
                "create procedure put_row(r text, m text) " + insert);
        Database database = new Database(name, own.url() + "&allowMultiQueries=true", login.user(), login.password());
        return (place.store() == Store.SECOND && !isTicketShop) || place.store() == Store.TENANT_B
                ? MySqlDriver.MYSQL.of(database)
                : database;
    }

    Map<String, String> settings() {
        return Map.of(BROKER, url, "concordat.outbox.enabled", "true");
    }

    /** Kills MariaDB with SIGKILL and restarts it in the background. Returns false if it is still restarting. */
    synchronized boolean kill() {
        if (!restart.isDone()) {
            return false;
        }
        restart = new CompletableFuture<Void>();
        mariaDb.crash();
        var unused = restart.completeAsync(
                () -> {
                    mariaDb.restart();
                    return null;
                },
                Thread.ofPlatform().daemon()::start);
        return true;
    }

    void awaitRunning() {
        restart.join();
    }

    /** Reads when MariaDB is running, and again if it was killed in the meantime. */
    @SuppressWarnings("ReferenceEquality")
    <T> T read(Supplier<T> reader) {
        while (true) {
            CompletableFuture<Void> before = restart;
            before.join();
            try {
                return reader.get();
            } catch (IllegalStateException e) {
                if (restart == before) {
                    throw e;
                }
            }
        }
    }

    /** Returns the branches that are prepared or held on MariaDB, the open TCC branches and the unpublished messages. */
    List<String> open(Map<Place, Database> databases) {
        return read(() -> {
            List<String> open = new ArrayList<>();
            query(mariaDb.admin(), "xa recover", "data", open);
            databases.forEach((place, database) -> {
                if (isMariaDb(place)) {
                    query(
                            database,
                            "select concat('held ', transaction_id) o from concordat_fence where kind = 'held'",
                            "o",
                            open);
                }
                if (place.store() == Store.DEFAULT || place.store() == Store.SECOND) {
                    query(
                            database,
                            "select concat('TCC ', transaction_id) o from concordat_tcc where state in ('trying', 'tried')",
                            "o",
                            open);
                }
                query(database, "select concat('message ', message_id) o from concordat_outbox", "o", open);
            });
            return open;
        });
    }

    /** Reads uncommitted rows too, because that of a held branch is never committed. */
    private void query(Database database, String sql, String column, List<String> values) {
        synchronized (readers) {
            try (Statement statement = reader(database).createStatement();
                    ResultSet row = statement.executeQuery(sql)) {
                while (row.next()) {
                    values.add(row.getString(column));
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private Connection reader(Database database) throws SQLException {
        Connection connection = readers.get(database);
        if (connection == null || !connection.isValid(0)) {
            connection = database.connect();
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            JdbcUtils.closeConnection(readers.put(database, connection));
        }
        return connection;
    }

    /** Adds the messages that have arrived to the rows, by run and mark. */
    void addMessages(Map<String, Map<String, List<Place>>> rows) {
        synchronized (received) {
            try {
                for (Message message = consumer.receiveNoWait(); message != null; message = consumer.receiveNoWait()) {
                    // A message that was sent outside a global transaction has only the broker's id.
                    String id = message.getStringProperty(OutboxHeaders.MESSAGE_ID);
                    received.putIfAbsent(id == null ? message.getJMSMessageID() : id, message.getBody(String.class));
                }
            } catch (JMSException e) {
                throw new IllegalStateException(e);
            }
            for (String body : received.values()) {
                String[] words = body.split(" ", -1);
                rows.computeIfAbsent(words[0], run -> new HashMap<>())
                        .computeIfAbsent(words[1], mark -> new ArrayList<>())
                        .add(new Place(Service.valueOf(words[2]), Store.valueOf(words[3])));
            }
        }
    }

    @Override
    public void close() {
        synchronized (readers) {
            readers.values().forEach(JdbcUtils::closeConnection);
        }
        session.close();
        connections.close();
        mariaDb.close();
        try {
            broker.stop();
        } catch (Exception e) {
            throw new IllegalStateException("the broker did not stop", e);
        }
    }
}
