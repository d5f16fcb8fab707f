package dev.concordat.participant.internal.jdbc.mysql;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.JdbcDefaults;
import dev.concordat.participant.internal.jdbc.PooledService;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.BranchSettings;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.internal.jdbc.pool.ApplicationPool;
import dev.concordat.participant.internal.jdbc.pool.DedicatedPool;
import dev.concordat.participant.internal.jdbc.pool.Login;
import dev.concordat.participant.internal.recovery.delivery.DirectOrders;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.verification.support.Database;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** One instance of a service on a database with the fence and a table {@code note}, without an application context. */
final class XaFixture implements AutoCloseable {

    static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));

    final Database database;
    final HikariDataSource pool;
    final HikariDataSource phaseTwo;
    final ParticipatingDatabase participating;
    final JdbcResource resource;
    final BranchEnlistment enlistment;
    final DataSource dataSource;
    final JdbcTemplate jdbc;
    final TransactionTemplate local;

    /** Connections that the starter does not see. */
    final JdbcTemplate plain;

    XaFixture(Database database) {
        this(database, database, OWNER, "i-1");
    }

    /** The application's pool connects to {@code application}, which is the same database by another route. */
    XaFixture(Database database, Database application, Gid.Owner owner, String instance) {
        this(database, application, owner, instance, pool(database));
    }

    /** Gives phase two a pool of the starter's own, as in a service. */
    static XaFixture withDedicatedPool(Database database) {
        try (HikariDataSource template = pool(database)) {
            ApplicationPool application = ApplicationPool.of(template).orElseThrow();
            Login login = application.login();
            DedicatedPool dedicated = DedicatedPool.create(
                    new DedicatedPool.Settings("phase-two", 4, 0, Duration.ofSeconds(30)), application, () -> login);
            return new XaFixture(database, database, OWNER, "i-1", (HikariDataSource) dedicated);
        }
    }

    private XaFixture(
            Database database, Database application, Gid.Owner owner, String instance, HikariDataSource phaseTwo) {
        this.database = database;
        this.pool = pool(application);
        this.phaseTwo = phaseTwo;
        this.plain = new JdbcTemplate(phaseTwo);
        try {
            new MySqlDialect().fence(phaseTwo).create();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        plain.execute("create table if not exists note (text varchar(64) primary key, n int not null default 0)");
        DeferredCallbacks callbacks = JdbcDefaults.callbacks();
        Databases databases = new Databases();
        this.participating = new ParticipatingDatabase(
                "bank",
                phaseTwo,
                () -> {},
                databases.dialects(),
                connections -> new JdbcResource(
                        connections,
                        owner,
                        new JdbcFenceJournal(connections, owner, Duration.ofMillis(200)),
                        callbacks,
                        new HeldTransactions(instance, 2, callbacks),
                        new SlotAllocator(new SlotAllocator.Limits(0, Duration.ZERO, Duration.ZERO, 50))),
                transaction -> null);
        databases.add(participating);
        this.resource = participating.resource();
        BranchSettings settings = new BranchSettings(owner, Duration.ofSeconds(1), WaitReporter.NONE);
        this.enlistment = new BranchEnlistment(
                () -> settings,
                () -> databases,
                () -> callbacks,
                JdbcDefaults::allowedWrites,
                IndependentPackages.DEFAULTS);
        this.dataSource = new EnlistingDataSource(pool, enlistment);
        this.jdbc = new JdbcTemplate(dataSource);
        this.local = new TransactionTemplate(new DataSourceTransactionManager(dataSource));
    }

    static HikariDataSource pool(Database database) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(4);
        pool.setMinimumIdle(0);
        return pool;
    }

    /** Runs a call of a conversation, requests the votes, and returns the branches that are prepared. */
    List<BranchKey> call(BranchKey key, Runnable work) {
        return Callee.prepare(resource, key, work);
    }

    /** Runs a call with one local transaction up to its vote. */
    List<BranchKey> branch(BranchKey key, Runnable work) {
        return call(key, () -> local.executeWithoutResult(status -> work.run()));
    }

    /** Runs a call with one local transaction and early prepare. */
    List<BranchKey> earlyBranch(BranchKey key, Runnable work) {
        return Callee.prepareEarly(key, () -> local.executeWithoutResult(status -> work.run()));
    }

    /** Prepares a branch of a new transaction that inserts this note. */
    BranchKey prepare(String text) {
        return branch(PooledService.newKey("1"), () -> write(text)).get(0);
    }

    void write(String text) {
        jdbc.update("insert into note (text) values (?)", text);
    }

    Object send(Order order, BranchKey key) {
        return DirectOrders.send(resource, order, key).result();
    }

    List<BranchKey> inDoubt() {
        return resource.inDoubt().stream().map(found -> found.branch()).toList();
    }

    List<String> notes() {
        return plain.query("select text from note order by text", (row, number) -> row.getString(1));
    }

    /** Rolls back what is prepared, and empties the tables. */
    void clear() {
        inDoubt().forEach(key -> send(Order.ABORT, key));
        plain.execute("delete from note");
        plain.execute("delete from concordat_fence");
    }

    @Override
    public void close() {
        resource.held().close();
        pool.close();
        phaseTwo.close();
    }
}
