package dev.concordat.participant.internal.jdbc;

import static org.mockito.Mockito.spy;

import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.BranchSettings;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.connection.OutsideWrites;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A test fixture with one scripted participating database and connections that enlist in a global transaction. There is
 * no server.
 */
public final class ScriptedJdbcFixture implements AutoCloseable {

    public static final TransactionId ID = TransactionId.of(1, new byte[10]);
    public static final String INSERT = "insert into note values ('a')";

    /** The initial timeout of a global transaction, measured by {@link #nanos}. */
    public static final Duration TIME = Duration.ofSeconds(30);

    public final AtomicLong nanos = new AtomicLong();

    public final ScriptedDatabase server = new ScriptedDatabase("app")
            .returnValue("to_regclass", "public")
            .returnRows("select session_user", "session,current,superuser", new Object[] {"app", "app", false})
            .withIdentity(1, "app", false)
            .returnValue("insert into note", 1);

    public final Databases databases = new Databases();
    /** A setting that a test may change before the first statement. */
    public Duration lockTimeout = Duration.ofSeconds(10);

    public final DeferredCallbacks callbacks = spy(JdbcDefaults.callbacks());
    public final HeldTransactions held = new HeldTransactions("i-1", 2, callbacks);
    public final BranchRegistry registry = BranchRegistry.ofInitiator(JdbcFixture.OWNER.participant(), false);
    public final ParticipatingDatabase bank;
    public final EnlistingDataSource dataSource;
    public final BranchEnlistment enlistment;
    private TransactionRules rules = TestRules.CONVERSATION;
    private BranchScope.Binding binding;

    public ScriptedJdbcFixture() throws SQLException {
        this(JdbcDefaults.allowedWrites());
    }

    public ScriptedJdbcFixture(OutsideWrites outside) throws SQLException {
        this.bank = new ParticipatingDatabase(
                "bank",
                server,
                () -> {},
                databases.dialects(),
                phaseTwo -> new JdbcResource(
                        phaseTwo,
                        JdbcFixture.OWNER,
                        new JdbcFenceJournal(phaseTwo, JdbcFixture.OWNER, Duration.ofMillis(200)),
                        callbacks,
                        held,
                        new SlotAllocator(
                                new SlotAllocator.Limits(0, Duration.ofMillis(50), Duration.ofSeconds(5), 50))),
                transaction -> null);
        databases.add(bank);
        bank.fetchMetadata();
        this.enlistment = new BranchEnlistment(
                () -> new BranchSettings(JdbcFixture.OWNER, lockTimeout, WaitReporter.NONE),
                () -> databases,
                () -> callbacks,
                () -> outside,
                IndependentPackages.DEFAULTS);
        this.dataSource = new EnlistingDataSource(server, enlistment);
        this.binding = scope(TIME).bind();
    }

    private BranchScope scope(Duration timeLeft) {
        return scope(registry, timeLeft);
    }

    private BranchScope scope(BranchRegistry branches, Duration timeLeft) {
        return new BranchScope(ID, branches, timeLeft, nanos::get, rules, OwningCluster.STANDARD);
    }

    /** Replaces the conversation with a transaction that has these rules. Call it before the first statement. */
    public ScriptedJdbcFixture use(TransactionRules chosen) {
        rules = chosen;
        timeLeft(TIME);
        return this;
    }

    /** Sets the remaining time of this thread's global transaction. */
    public void timeLeft(Duration timeLeft) {
        binding.close();
        binding = scope(timeLeft).bind();
    }

    /** Makes subsequent work part of a call with this caller-assigned branch name. */
    public void bindCall(String branch) {
        binding.close();
        binding = scope(BranchRegistry.ofCall(new BranchId(branch), JdbcFixture.OWNER.participant()), TIME)
                .bind();
    }

    /** Unbinds this thread from its global transaction. */
    public void outside() {
        binding.close();
        binding = BranchScope.bindNone();
    }

    /** Opens an application connection with its local transaction. No statements are recorded yet. */
    public Connection connection() throws SQLException {
        Connection connection = dataSource.getConnection();
        connection.setAutoCommit(false);
        server.sent().clear();
        return connection;
    }

    public static void update(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    public boolean hasSent(String fragment) {
        return server.sent().stream().anyMatch(sql -> sql.contains(fragment));
    }

    @Override
    public void close() {
        held.close();
        binding.close();
    }
}
