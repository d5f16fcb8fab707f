package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.JdbcDefaults;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.BranchSettings;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests a connection that breaks while PREPARE is in flight, both before and after the server executes it. */
class LostPrepareResponseIT {

    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));

    private final Database database = PostgresServer.shared().createDatabase();
    private final DriverManagerDataSource plain =
            new DriverManagerDataSource(database.url(), database.user(), database.password());
    private final JdbcTemplate jdbc = new JdbcTemplate(plain);
    private final DeferredCallbacks callbacks = JdbcDefaults.callbacks();
    private final BranchRegistry registry = BranchRegistry.ofInitiator(OWNER.participant(), false);

    @BeforeEach
    void createTables() throws Exception {
        jdbc.execute(new ClassPathResource("db/participant/V1__concordat_fence.sql")
                .getContentAsString(StandardCharsets.UTF_8));
        jdbc.execute("create table note (text text)");
    }

    @Test
    void aPrepareThatHappenedIsAVote() throws Exception {
        work(true);

        assertThat(jdbc.queryForList("select gid from pg_prepared_xacts where database = current_database()"))
                .hasSize(1);
        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Commit.class);
    }

    @Test
    void aPrepareThatDidNotHappenIsARefusal() {
        assertThatThrownBy(() -> work(false)).isInstanceOf(SQLException.class).hasMessage("connection lost");

        assertThat(registry.sealForCompletion())
                .isInstanceOfSatisfying(
                        CompletionIntent.Abort.class,
                        abort -> assertThat(abort.requestRequired()).isTrue());
    }

    private void work(boolean prepareArrives) throws SQLException {
        Databases databases = new Databases();
        databases.add(new ParticipatingDatabase(
                "bank",
                plain,
                () -> {},
                databases.dialects(),
                phaseTwo -> JdbcDefaults.resource(
                        phaseTwo, OWNER, new JdbcFenceJournal(phaseTwo, OWNER, Duration.ofMillis(200)), callbacks),
                transaction -> null));
        BranchEnlistment enlistment = new BranchEnlistment(
                () -> new BranchSettings(OWNER, Duration.ofSeconds(1), WaitReporter.NONE),
                () -> databases,
                () -> callbacks,
                JdbcDefaults::allowedWrites,
                IndependentPackages.DEFAULTS);
        EnlistingDataSource enlisting = new EnlistingDataSource(
                new DelegatingDataSource(plain) {
                    @Override
                    public Connection getConnection() throws SQLException {
                        return breaking(super.getConnection(), prepareArrives);
                    }
                },
                enlistment);
        TransactionId id = TransactionId.of(System.currentTimeMillis(), new byte[10]);
        BranchScope.Binding binding = TestDefaults.scope(
                        id, registry, Duration.ofSeconds(30), System::nanoTime, TestRules.EARLY_PREPARE)
                .bind();
        try (Connection connection = enlisting.getConnection()) {
            connection.setAutoCommit(false);
            try (Statement statement = connection.createStatement()) {
                statement.execute("insert into note values ('x')");
            }
            connection.commit();
        } finally {
            binding.close();
        }
    }

    private static Connection breaking(Connection connection, boolean prepareArrives) {
        return wrap(Connection.class, connection, prepareArrives);
    }

    private static <T> T wrap(Class<T> type, T target, boolean prepareArrives) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    boolean prepares = method.getName().equals("execute")
                            && arguments[0] instanceof String sql
                            && sql.contains("prepare transaction");
                    try {
                        Object result = prepares && !prepareArrives ? null : method.invoke(target, arguments);
                        if (prepares) {
                            throw new SQLException("connection lost", "08006");
                        }
                        return result instanceof Statement statement
                                ? wrap(Statement.class, statement, prepareArrives)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }
}
