package dev.concordat.participant.internal.jdbc.mysql;

import com.mysql.cj.NativeSession;
import com.mysql.cj.conf.PropertyKey;
import com.mysql.cj.jdbc.JdbcConnection;
import com.mysql.cj.jdbc.exceptions.SQLExceptionsMapping;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.mariadb.jdbc.client.socket.Writer;
import org.mariadb.jdbc.export.HaMode;
import org.springframework.util.ClassUtils;

/** The connection of one of the two drivers. A method sends nothing unless it says so. */
interface PhysicalConnection {

    /** The status flag of a session in the SQL mode of this name. */
    int NO_BACKSLASH_ESCAPES = 512;

    /** Returns the driver's connection; null if there is none, or a wrapper does not expose it. */
    static @Nullable PhysicalConnection find(Connection connection) throws SQLException {
        PhysicalConnection found = AvailableDrivers.MARIADB ? MariaDb.find(connection) : null;
        return found == null && AvailableDrivers.CONNECTOR_J ? ConnectorJ.find(connection) : found;
    }

    Connection connection();

    /** Returns the driver's object for the current server session. A connection to several hosts has several. */
    Object session();

    /** Returns the server's id of the session, which changes when the driver reconnects. */
    long id();

    /** Returns the server's status flags of the last response; zero if the driver has none. */
    int statusFlags();

    /** Whether the last response reported an open transaction. Unreliable after an error and while rows are streamed. */
    boolean inTransaction();

    /** Returns what {@link Connection#setReadOnly} has set. */
    boolean isReadOnly() throws SQLException;

    /** Whether a statement keeps running in the database that was current when it was created. */
    default boolean bindsStatementsToDatabase() {
        return false;
    }

    /** Whether the driver repeats an open transaction in a new session after it has lost the old one. */
    default boolean replaysTransactions() {
        return false;
    }

    /** Whether the URL lets the driver choose among several servers. */
    boolean hasSeveralHosts();

    /** Whether one broken connection makes the driver avoid its host in all connections of the JVM. */
    default boolean deniesHosts() {
        return false;
    }

    /** Whether the URL lets the session accept several statements in one text. */
    boolean alwaysAcceptsSeveralStatements();

    /** Switches that for this session, in one round trip. Returns false if the driver or a proxy cannot. */
    default boolean tryAcceptSeveralStatements(boolean accept) throws SQLException {
        return false;
    }

    /** Closes the socket while another thread waits for a response. A driver's {@code abort} may itself wait for that. */
    void closeSocket() throws SQLException;

    /** Which drivers are on the class path. The classes below are loaded only for those. */
    final class AvailableDrivers {
        private static final ClassLoader LOADER = AvailableDrivers.class.getClassLoader();
        private static final boolean MARIADB = ClassUtils.isPresent("org.mariadb.jdbc.client.Context", LOADER);
        private static final boolean CONNECTOR_J = ClassUtils.isPresent("com.mysql.cj.jdbc.JdbcConnection", LOADER);

        private AvailableDrivers() {}
    }

    /** MariaDB Connector/J 3 or later. */
    record MariaDb(org.mariadb.jdbc.Connection driver) implements PhysicalConnection {
        private static final int IN_TRANSACTION = 1;

        static @Nullable PhysicalConnection find(Connection connection) throws SQLException {
            return connection.isWrapperFor(org.mariadb.jdbc.Connection.class)
                    ? new MariaDb(connection.unwrap(org.mariadb.jdbc.Connection.class))
                    : null;
        }

        @Override
        public Connection connection() {
            return driver;
        }

        @Override
        public Object session() {
            return driver.getContext();
        }

        @Override
        public long id() {
            return driver.getThreadId();
        }

        @Override
        public int statusFlags() {
            return driver.getContext().getServerStatus();
        }

        @Override
        public boolean inTransaction() {
            return (statusFlags() & IN_TRANSACTION) != 0;
        }

        @Override
        public boolean isReadOnly() throws SQLException {
            return driver.isReadOnly();
        }

        @Override
        public boolean replaysTransactions() {
            return driver.getContext().getConf().transactionReplay();
        }

        @Override
        public boolean hasSeveralHosts() {
            return driver.getContext().getConf().addresses().size() > 1;
        }

        @Override
        public boolean alwaysAcceptsSeveralStatements() {
            return driver.getContext().getConf().allowMultiQueries();
        }

        @Override
        public boolean deniesHosts() {
            return hasSeveralHosts() && driver.getContext().getConf().haMode() != HaMode.NONE;
        }

        /** The driver offers the socket's writer only to a message. This one fails, so that the driver reads no response. */
        @Override
        public void closeSocket() throws SQLException {
            // Closing an idle TLS socket reads from it for as long as its timeout allows.
            driver.getClient().setSocketTimeout(1);
            driver.getClient()
                    .execute(
                            (writer, context) -> {
                                throw close(writer);
                            },
                            false);
        }

        /** {@code Writer} is an interface in some versions and a class in others, so a direct call would not link with both. */
        private static SQLException close(Writer writer) {
            try {
                Writer.class.getMethod("close").invoke(writer);
                return new SQLException("The starter has closed the socket");
            } catch (ReflectiveOperationException e) {
                return new SQLException("Could not close the socket", e);
            }
        }
    }

    /** MySQL Connector/J. It drops its session object when the connection is closed, so that is kept here. */
    record ConnectorJ(JdbcConnection driver, com.mysql.cj.Session session, long id) implements PhysicalConnection {
        static @Nullable PhysicalConnection find(Connection connection) throws SQLException {
            if (!connection.isWrapperFor(JdbcConnection.class)) {
                return null;
            }
            JdbcConnection driver = connection.unwrap(JdbcConnection.class);
            com.mysql.cj.Session session = driver.getSession();
            if (session == null || driver.isClosed()) {
                throw new SQLException("The connection is closed", "08003");
            }
            return new ConnectorJ(driver, session, session.getThreadId());
        }

        @Override
        public boolean bindsStatementsToDatabase() {
            return true;
        }

        @Override
        public Connection connection() {
            return driver;
        }

        @Override
        public int statusFlags() {
            return session.isClosed() ? 0 : session.getServerSession().getStatusFlags();
        }

        @Override
        public boolean inTransaction() {
            return !session.isClosed() && session.getServerSession().inTransactionOnServer();
        }

        @Override
        public boolean isReadOnly() throws SQLException {
            return driver.isReadOnly(false);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // A connection to one host is its own active connection.
        public boolean hasSeveralHosts() {
            return driver.getActiveMySQLConnection() != driver;
        }

        @Override
        public boolean alwaysAcceptsSeveralStatements() {
            return session.getPropertySet()
                    .getBooleanProperty(PropertyKey.allowMultiQueries)
                    .getValue();
        }

        @Override
        public boolean tryAcceptSeveralStatements(boolean accept) throws SQLException {
            if (!(session instanceof NativeSession server)) {
                return false;
            }
            try {
                if (accept) {
                    server.enableMultiQueries();
                } else {
                    server.disableMultiQueries();
                }
                return true;
            } catch (RuntimeException e) {
                SQLException failure = SQLExceptionsMapping.translateException(e);
                if (failure.getErrorCode() == MySqlErrors.UNKNOWN_COMMAND) {
                    return false;
                }
                // The driver has not seen this failure, and would read the missing response as that of the next
                // statement.
                closeSocket();
                throw failure;
            }
        }

        @Override
        public void closeSocket() {
            session.forceClose();
        }
    }
}
