package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.connection.BranchSettings;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.connection.EnlistingConnection;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.database.ConnectionMetadataCache;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Database;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** A test fixture with a database, the fence table, one data table and enlisting connections, but no application. */
public final class JdbcFixture {

    public static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));
    private static final AtomicInteger TRANSACTIONS = new AtomicInteger();

    private final DriverManagerDataSource plain;
    private final DeferredCallbacks callbacks = new DeferredCallbacks();
    private BranchRegistry registry = BranchRegistry.ofInitiator(OWNER.participant(), false);
    private TransactionId transaction = newId();
    private final ConnectionMetadataCache metadataCache = new ConnectionMetadataCache();
    private final Databases databases = new Databases(metadataCache);
    private final SlotAllocator slots = new SlotAllocator(new SlotAllocator.Limits(0, Duration.ofMillis(50), Duration.ofSeconds(5)));
    private final ParticipatingDatabase participating;
    private final JdbcResource resource;
    private Duration lockTimeout = Duration.ofSeconds(10);
    private BranchEnlistment enlistment = enlistment();

    public JdbcFixture(Database database) {
        this(database, dataSource(database));
    }

    public JdbcFixture(Database database, DataSource phaseTwo) {
        this.plain = dataSource(database);
        this.participating = ParticipatingDatabase.create(
                "bank",
                phaseTwo,
                metadataCache,
                connections -> new JdbcResource(
                        connections,
                        OWNER,
                        new JdbcFenceJournal(connections, OWNER, Duration.ofMillis(200)),
                        callbacks,
                        new HeldTransactions("i-1", 2, callbacks),
                        slots),
                transaction -> null);
        databases.add(participating);
        this.resource = participating.resource();
    }

    /** Returns a source of unwrapped driver connections. */
    public DriverManagerDataSource plain() {
        return plain;
    }

    /**
     * Returns the database with a socket timeout. A thread that reads from a socket cannot be interrupted, and an
     * unbounded wait must fail the test instead of hanging it.
     */
    public static Database withShortTimeout(Database database) {
        String separator = database.url().contains("?") ? "&" : "?";
        return new Database(
                database.name(), database.url() + separator + "socketTimeout=15", database.user(), database.password());
    }

    public static DriverManagerDataSource dataSource(Database database) {
        return new DriverManagerDataSource(database.url(), database.user(), database.password());
    }

    /** Creates the fence table and a table {@code note}. */
    public JdbcFixture withTables() {
        try {
            execute(new ClassPathResource("db/participant/V1__concordat_fence.sql")
                    .getContentAsString(StandardCharsets.UTF_8));
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
        execute("create table note (text text primary key)");
        return this;
    }

    private BranchEnlistment enlistment() {
        BranchSettings settings = new BranchSettings(OWNER, lockTimeout, false);
        return new BranchEnlistment(() -> settings, () -> databases, () -> callbacks);
    }

    public JdbcFixture withLockTimeout(Duration timeout) {
        lockTimeout = timeout;
        enlistment = enlistment();
        return this;
    }

    public void execute(String sql) {
        new JdbcTemplate(plain).execute(sql);
    }

    public List<String> query(String sql) {
        return new JdbcTemplate(plain)
                .queryForList(sql, String.class).stream().map(String::valueOf).toList();
    }

    public List<String> notes() {
        return query("select text from note order by text");
    }

    public List<String> prepared() {
        return query("select gid from pg_prepared_xacts where database = current_database() order by gid");
    }

    public static boolean isPrepared(JdbcResource resource, Gid gid) {
        return resource.branches().isPrepared(gid);
    }

    public SlotAllocator slots() {
        return slots;
    }

    public ParticipatingDatabase participating() {
        return participating;
    }

    public JdbcResource resource() {
        return resource;
    }

    public BranchRegistry branches() {
        return registry;
    }

    public BranchKey key(String branch) {
        return new BranchKey(transaction, new BranchId(branch));
    }

    /** Wraps a new driver connection, as a stateless pool would return it. */
    public Connection connect() throws SQLException {
        return connect(plain.getConnection());
    }

    public Connection connect(Connection driver) throws SQLException {
        return new EnlistingConnection(driver, enlistment, () -> lazyDataSource().getConnection());
    }

    private LazyConnectionDataSourceProxy lazyDataSource() {
        LazyConnectionDataSourceProxy lazyDataSource = new LazyConnectionDataSourceProxy();
        lazyDataSource.setTargetDataSource(plain);
        lazyDataSource.setDefaultAutoCommit(true);
        lazyDataSource.setDefaultTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        return lazyDataSource;
    }

    /** Begins another global transaction on this thread. */
    public BranchScope.Binding begin() {
        return begin(PrepareMode.ON_RETURN).bind();
    }

    /** Creates another global transaction. */
    public BranchScope begin(PrepareMode prepare) {
        registry = BranchRegistry.ofInitiator(OWNER.participant(), false);
        transaction = newId();
        return new BranchScope(transaction, registry, Duration.ofSeconds(30), System::nanoTime, prepare);
    }

    private static TransactionId newId() {
        byte[] random = new byte[10];
        random[9] = (byte) TRANSACTIONS.incrementAndGet();
        return TransactionId.of(System.currentTimeMillis(), random);
    }

    /** A test's work in a local transaction. */
    public interface Work {
        void on(Connection connection) throws SQLException;
    }

    /** Runs one local transaction of a global transaction up to its vote. */
    public void inBranch(Work work) throws SQLException {
        BranchScope.Binding binding = begin();
        try (Connection connection = connect()) {
            local(connection, work);
        } finally {
            binding.close();
        }
    }

    public static void local(Connection connection, Work work) throws SQLException {
        connection.setAutoCommit(false);
        try {
            work.on(connection);
            connection.commit();
        } catch (SQLException | RuntimeException e) {
            connection.rollback();
            throw e;
        }
    }

    public static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
