package dev.concordat.participant.testapp;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.tools.SimpleResultSet;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.springframework.jdbc.datasource.AbstractDataSource;

/**
 * A fake database server for tests of how its responses are handled. A query is matched by a fragment of its text, and
 * the most recently scripted fragment wins; an unmatched query returns no rows. Everything that is sent is recorded in
 * order.
 */
public final class ScriptedDatabase extends AbstractDataSource {

    /** The backend process id of every session. */
    public static final int PROCESS = 7;

    private static final List<String> RECORDED_METHODS = List.of(
            "abort",
            "close",
            "releaseSavepoint",
            "setAutoCommit",
            "setCatalog",
            "setReadOnly",
            "setSavepoint",
            "setSchema");

    private static final int TIMEOUT_SECONDS = 20;

    private final List<String> sent = new CopyOnWriteArrayList<>();
    private final List<Script> scripts = new CopyOnWriteArrayList<>();
    private final String login;
    private volatile @Nullable String blockingSql;
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private volatile int session;
    private final AtomicInteger opened = new AtomicInteger();
    private volatile int process = PROCESS;
    private volatile long started;
    private volatile String ending = "prepare transaction";

    /** A scripted response. {@code state} is the SQLSTATE to fail with, or null to succeed. */
    private record Script(
            String piece,
            List<String> columns,
            List<Object[]> rows,
            @Nullable String state,
            boolean once) {}

    private static final Script NOTHING = new Script("", List.of("value"), List.of(), null, false);

    /** Creates a database whose connections log in as this role. */
    public ScriptedDatabase(String login) {
        this.login = login;
    }

    /** Returns the SQL that was sent, including COMMIT and ROLLBACK. */
    public List<String> sent() {
        return sent;
    }

    /** Makes statements that contain this text block until they are cancelled. */
    public ScriptedDatabase blockOn(String fragment) {
        blockingSql = fragment;
        return this;
    }

    /** Returns the calls on connections other than statements, as method names with their first arguments. */
    public List<String> calls() {
        return calls;
    }

    /** Returns the number of the connection that sent the last statement, counted from one. */
    public int session() {
        return session;
    }

    /** Returns how many connections were ever opened. */
    public int opened() {
        return opened.get();
    }

    /**
     * Returns these rows for matching queries, and their count for matching updates. Column names are separated by
     * commas.
     */
    public ScriptedDatabase returnRows(String fragment, String columns, Object[]... rows) {
        scripts.add(0, new Script(fragment, List.of(columns.split(",")), List.of(rows), null, false));
        return this;
    }

    /** Returns one value for matching queries. */
    public ScriptedDatabase returnValue(String fragment, @Nullable Object value) {
        return returnRows(fragment, "value", new Object[] {value});
    }

    /** Simulates a pooler, which gives the driver its own process id. Call it before {@link #withIdentity}. */
    public ScriptedDatabase behindPooler() {
        process = PROCESS + 1;
        return this;
    }

    /** Sets the server's start time, which distinguishes copies. Call it before {@link #withIdentity}. */
    public ScriptedDatabase startedAt(long micros) {
        started = micros;
        return this;
    }

    /** Scripts the connection metadata: the database with this oid on a single server, and the connection's role. */
    public ScriptedDatabase withIdentity(long database, String role, boolean standby) {
        return returnRows(
                "pg_database d",
                "server,oid,name,session_user_name,role_name,superuser,lock_timeout,standby,backend,started",
                new Object[] {"server", database, "db" + database, role, role, false, "0", standby, process, started});
    }

    /** Scripts the startup check: this many slots, one of them taken, and an existing fence table. */
    public ScriptedDatabase withSlots(int slots) {
        return returnRows("max_prepared_transactions", "slots,prepared,fence,writable,oldest", new Object[] {
            slots, new String[] {"somebody's"}, true, true, 7L
        });
    }

    /** Makes matching statements fail with this SQLSTATE every time. */
    public ScriptedDatabase failOn(String fragment, String state) {
        scripts.add(0, new Script(fragment, List.of(), List.of(), state, false));
        return this;
    }

    /** Makes the most recent script apply only once. */
    public ScriptedDatabase once() {
        Script last = scripts.remove(0);
        scripts.add(0, new Script(last.piece(), last.columns(), last.rows(), last.state(), true));
        return this;
    }

    private Script runScript(String sql) throws SQLException {
        sent.add(sql);
        Script script = scripts.stream()
                .filter(known -> sql.contains(known.piece()))
                .findFirst()
                .orElse(NOTHING);
        if (script.once()) {
            scripts.remove(script);
        }
        if (script.state() != null) {
            throw new SQLException("a test's: " + script.piece(), script.state());
        }
        return script;
    }

    /** Makes statements that contain this text end their transaction. */
    public ScriptedDatabase endTransactionOn(String fragment) {
        ending = fragment;
        return this;
    }

    @Override
    public Connection getConnection() {
        return new Session(opened.incrementAndGet()).connection();
    }

    @Override
    public Connection getConnection(String user, String password) {
        return getConnection();
    }

    /** The session state that the driver tracks and exposes. */
    private final class Session implements InvocationHandler {

        private final DatabaseMetaData metaData =
                proxy(DatabaseMetaData.class, (self, method, arguments) -> switch (method.getName()) {
                    case "getUserName" -> login;
                    case "getDatabaseProductName" -> "PostgreSQL";
                    default -> defaultValue(self, method, arguments);
                });
        private final int number;
        private boolean autoCommit = true;
        private TransactionState state = TransactionState.IDLE;
        private String readOnly = "off";
        private boolean onlyReads;

        private Session(int number) {
            this.number = number;
        }

        private Connection connection() {
            return proxy(BaseConnection.class, this);
        }

        @Override
        public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments) throws SQLException {
            Object first = arguments == null ? null : arguments[0];
            if (RECORDED_METHODS.contains(method.getName())) {
                calls.add(method.getName() + (first instanceof String || first instanceof Boolean ? " " + first : ""));
            }
            return switch (method.getName()) {
                case "createStatement" -> statement(null);
                case "prepareStatement", "prepareCall" -> statement((String) first);
                case "getMetaData" -> metaData;
                case "getTransactionState" -> state;
                case "getBackendPID" -> PROCESS;
                case "isValid" -> true;
                case "getParameterStatus" -> "session_authorization".equals(first) ? login : readOnly;
                case "isWrapperFor" -> ((Class<?>) Objects.requireNonNull(first)).isInstance(self);
                case "unwrap" -> self;
                case "getAutoCommit" -> autoCommit;
                case "setAutoCommit" -> {
                    autoCommit = Boolean.TRUE.equals(first);
                    yield null;
                }
                case "isReadOnly" -> onlyReads;
                case "setReadOnly" -> {
                    onlyReads = Boolean.TRUE.equals(first);
                    yield null;
                }
                case "commit", "rollback" -> {
                    if (state != TransactionState.IDLE) {
                        sent.add(method.getName() + (arguments == null ? "" : " to a savepoint"));
                    }
                    state = arguments == null ? TransactionState.IDLE : TransactionState.OPEN;
                    yield null;
                }
                default -> defaultValue(self, method, arguments);
            };
        }

        private PreparedStatement statement(@Nullable String prepared) {
            CountDownLatch cancelled = new CountDownLatch(1);
            return proxy(CallableStatement.class, (self, method, arguments) -> {
                if (method.getName().equals("cancel")) {
                    cancelled.countDown();
                }
                if (!method.getName().startsWith("execute")) {
                    return defaultValue(self, method, arguments);
                }
                String sql = prepared == null && arguments != null ? (String) arguments[0] : String.valueOf(prepared);
                if (blockingSql != null && sql.contains(blockingSql)) {
                    sent.add(sql);
                    boolean ended = cancelled.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                    throw new SQLException(ended ? "canceling statement" : "nobody cancels it", "57014");
                }
                session = number;
                Script script = run(sql);
                return switch (method.getName()) {
                    case "executeQuery" -> result(script);
                    case "executeUpdate" -> script.rows().size();
                    case "executeLargeUpdate" -> (long) script.rows().size();
                    case "executeBatch" -> new int[] {0, script.rows().size()};
                    case "executeLargeBatch" -> new long[] {0, script.rows().size()};
                    default -> false;
                };
            });
        }

        private Script run(String sql) throws SQLException {
            if (!autoCommit && state == TransactionState.IDLE) {
                state = TransactionState.OPEN;
            }
            if (sql.startsWith("set default_transaction_read_only = ")) {
                readOnly = sql.substring(sql.lastIndexOf(' ') + 1);
            }
            try {
                Script script = runScript(sql);
                if (sql.contains(ending) || sql.endsWith("; commit")) {
                    state = TransactionState.IDLE;
                }
                return script;
            } catch (SQLException e) {
                state = autoCommit ? TransactionState.IDLE : TransactionState.FAILED;
                throw e;
            }
        }
    }

    private static ResultSet result(Script script) {
        SimpleResultSet result = new SimpleResultSet();
        script.columns().forEach(column -> result.addColumn(column, Types.OTHER, 0, 0));
        script.rows().forEach(result::addRow);
        return result;
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    private static @Nullable Object defaultValue(Object self, Method method, @Nullable Object @Nullable [] arguments) {
        if (method.getName().equals("equals") && arguments != null) {
            return self == arguments[0];
        }
        Class<?> type = method.getReturnType();
        if (type == boolean.class) {
            return false;
        }
        return type == int.class ? 0 : null;
    }
}
