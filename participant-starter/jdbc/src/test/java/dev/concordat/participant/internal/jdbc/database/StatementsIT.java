package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.connection.NonClosingConnection;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.RefusedVoteException;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.CommitResult;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.PostgresServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Tests the actual effects of statements in a global transaction, against a real server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("postgresql")
class StatementsIT {

    private final Database database = PostgresServer.shared().createDatabase();
    private final JdbcFixture fixture = new JdbcFixture(database);

    @BeforeAll
    void createTables() {
        fixture.withTables();
        fixture.execute("create function writes(what text) returns text language plpgsql as"
                + " 'begin insert into note values (what); return what; end'");
        fixture.execute("create function tells(what text) returns text language plpgsql as"
                + " 'begin perform pg_notify(''channel'', what); return what; end'");
        fixture.execute("create function passes_on(what text) returns text language sql as 'select tells(what)'");
        fixture.execute("create procedure works(what text) language plpgsql as"
                + " 'begin insert into note values (what); end'");
    }

    @BeforeEach
    void clear() {
        fixture.prepared().forEach(gid -> fixture.execute("rollback prepared '" + gid + "'"));
        fixture.execute("truncate note, concordat_fence");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into note values ('x')",
                "select writes('x')",
                "explain analyze insert into note values ('x')",
                "select 'x' as text into copied",
                "select 1; insert into note values ('x')",
                "with w as (insert into note values ('x') returning text) select * from w",
                "create table made as select 1",
                "call works('x')",
                "do $$ begin insert into note values ('x'); end $$",
                "select lo_create(4711)",
                "truncate note",
                "commit; insert into note values ('x')",
                "begin; insert into note values ('x'); commit",
                "set transaction read write; insert into note values ('x')",
                "set transaction_read_only = off; insert into note values ('x')",
                "/* notify */ select pg_notify('channel', 'x')",
                "select passes_on('x')",
            })
    void outsideOfALocalTransactionNothingIsWritten(String sql) throws Exception {
        try (Connection listening = database.connect()) {
            JdbcFixture.execute(listening, "listen channel");
            BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
            try (Connection connection = fixture.connect()) {
                assertThatThrownBy(() -> JdbcFixture.execute(connection, sql))
                        .isInstanceOf(BranchRefusedException.class)
                        .hasMessageContaining("@Transactional");
            } finally {
                binding.close();
            }
            assertThat(listening.unwrap(PGConnection.class).getNotifications()).isNullOrEmpty();
        }
        assertThat(fixture.notes()).isEmpty();
        assertThat(fixture.query("select relname from pg_class where relname in ('copied', 'made')"))
                .isEmpty();
    }

    @Test
    void readsAreAllowedOutsideALocalTransaction() throws Exception {
        fixture.execute("insert into note values ('x')");
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try (Connection connection = fixture.connect();
                PreparedStatement statement = connection.prepareStatement("select text from note");
                ResultSet rows = statement.executeQuery()) {
            assertThat(rows.next()).isTrue();
        } finally {
            binding.close();
        }
        assertThat(fixture.branches().sealForCompletion()).isInstanceOf(CompletionIntent.NothingToCommit.class);
    }

    @Test
    void serverRejectsOtherWritesOutsideALocalTransaction() throws Exception {
        fixture.execute("insert into note values ('old')");
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try (Connection connection = fixture.connect()) {
            try (Statement batch = connection.createStatement()) {
                batch.addBatch("insert into note values ('batch')");
                assertThatThrownBy(batch::executeBatch).isInstanceOf(BranchRefusedException.class);
            }
            try (PreparedStatement keys =
                    connection.prepareStatement("insert into note values ('keys')", Statement.RETURN_GENERATED_KEYS)) {
                assertThatThrownBy(keys::executeUpdate).isInstanceOf(BranchRefusedException.class);
            }
            try (Statement cursor =
                            connection.createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE);
                    ResultSet rows = cursor.executeQuery("select text from note")) {
                rows.moveToInsertRow();
                rows.updateString(1, "cursor");
                assertThatThrownBy(rows::insertRow).isInstanceOf(BranchRefusedException.class);
            }
            assertThatThrownBy(() -> copyIn(connection, "copied")).isInstanceOf(SQLException.class);
        } finally {
            binding.close();
        }
        assertThat(fixture.notes()).containsExactly("old");
    }

    private static long copyIn(Connection connection, String text) throws SQLException {
        try {
            return connection
                    .unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyIn(
                            "copy note from stdin",
                            new ByteArrayInputStream((text + "\n").getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void statementCreatedBeforeTheGlobalTransactionCannotWriteWithEarlyPrepare() throws Exception {
        try (Connection connection = fixture.connect();
                PreparedStatement early = connection.prepareStatement("insert into note values ('x')")) {
            BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
            try {
                assertThatThrownBy(early::executeUpdate).isInstanceOf(BranchRefusedException.class);
            } finally {
                binding.close();
            }
            assertThat(early.executeUpdate()).isOne();
        }
        assertThat(fixture.notes()).containsExactly("x");
    }

    @Test
    void statementCreatedBeforeTheConversationJoinsIt() throws Exception {
        try (Connection connection = fixture.connect();
                PreparedStatement early = connection.prepareStatement("insert into note values ('x')");
                BranchScope.Binding binding = fixture.begin()) {
            assertThat(early.executeUpdate()).isOne();
            JdbcFixture.vote();
        }

        assertThat(fixture.notes()).isEmpty();
        assertThat(fixture.prepared()).hasSize(1);
    }

    @Test
    void readOnlyModeDoesNotLeakIntoThePool() throws Exception {
        try (Connection driver = database.connect()) {
            BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
            Connection connection = fixture.connect(new NonClosingConnection(driver));
            try {
                JdbcFixture.execute(connection, "select 1");
                connection.close();
            } finally {
                binding.close();
            }
            assertThat(driver.isReadOnly()).isFalse();
            assertThat(driver.getAutoCommit()).isTrue();
            JdbcFixture.execute(driver, "insert into note values ('x')");
        }
        assertThat(fixture.notes()).containsExactly("x");
    }

    @Test
    void afterReadingOutsideALocalTransactionMayWriteOnTheSameConnection() throws Exception {
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try (Connection connection = fixture.connect()) {
            JdbcFixture.execute(connection, "select 1");
            JdbcFixture.local(connection, local -> JdbcFixture.execute(local, "insert into note values ('x')"));
        } finally {
            binding.close();
        }
        assertThat(fixture.prepared()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "commit",
                "ROLLBACK",
                "commit and chain",
                "/* x */ End",
                "prepare transaction 'mine'",
                "insert into note values ('y'); commit; insert into note values ('z')"
            })
    void aTransactionCommandSentAsSqlIsRefusedBeforeItDoesAnything(String sql) throws Exception {
        assertThatThrownBy(() -> fixture.inBranch(connection -> {
                    JdbcFixture.execute(connection, "insert into note values ('x')");
                    JdbcFixture.execute(connection, sql);
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("sent as SQL");
        assertThat(fixture.notes()).isEmpty();
        assertThat(fixture.prepared()).isEmpty();
    }

    @Test
    void wordsOfTransactionCommandsElsewhereDoNoHarm() throws Exception {
        fixture.inBranch(connection -> {
            JdbcFixture.execute(connection, "insert into note values ('commit; rollback')");
            JdbcFixture.execute(connection, "savepoint here");
            JdbcFixture.execute(connection, "rollback to savepoint here");
            JdbcFixture.execute(connection, "prepare planned as select case when true then 1 end");
            JdbcFixture.execute(connection, "deallocate planned");
        });
        assertThat(fixture.prepared()).hasSize(1);
    }

    @Test
    void branchEndedOnTheDriverConnectionForcesAnAbort() throws Exception {
        assertThatThrownBy(() -> fixture.inBranch(TestRules.EARLY_PREPARE, connection -> {
                    JdbcFixture.execute(connection, "insert into note values ('x')");
                    connection.unwrap(org.postgresql.core.BaseConnection.class).commit();
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("was ended by SQL");
        assertThat(fixture.branches().sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
    }

    @Test
    void detectsANewTransactionOnTheDriversConnection() throws Exception {
        fixture.inBranch(TestRules.EARLY_PREPARE, connection -> {
            JdbcFixture.execute(
                    connection.unwrap(org.postgresql.core.BaseConnection.class), "insert into note values ('a')");
        });
        assertThat(fixture.prepared()).hasSize(1);

        assertThatThrownBy(() -> fixture.inBranch(TestRules.EARLY_PREPARE, connection -> {
                    Connection driver = connection.unwrap(org.postgresql.core.BaseConnection.class);
                    JdbcFixture.execute(driver, "insert into note values ('b')");
                    driver.commit();
                    JdbcFixture.execute(driver, "insert into note values ('c')");
                }))
                .hasMessageContaining("was ended by SQL");
        assertThat(fixture.branches().sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
    }

    @Test
    void rejectsAFunctionThatWritesLargeObjectsOutsideALocalTransaction() throws Exception {
        fixture.execute(
                "create function stores() returns void language plpgsql as $$begin execute 'select lo_' || 'creat(-1)'; end$$");
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try (Connection connection = fixture.connect()) {

            assertThatThrownBy(() -> JdbcFixture.execute(connection, "select stores()"))
                    .isInstanceOf(BranchRefusedException.class);
            assertThatThrownBy(() -> JdbcFixture.execute(connection, "select 1 / 0"))
                    .hasMessageContaining("zero");
            try (PreparedStatement query = connection.prepareStatement(
                            "select 1 from pg_largeobject_metadata where age(xmin) < (select age(xmin) from pg_proc where proname = 'stores')");
                    ResultSet stored = query.executeQuery()) {
                assertThat(stored.next()).isFalse();
            }
        } finally {
            binding.close();
        }
    }

    @Test
    void branchEndedDuringAStatementIsDetectedImmediately() throws Exception {
        assertThatThrownBy(() -> fixture.inBranch(TestRules.EARLY_PREPARE, connection -> {
                    JdbcFixture.execute(connection, "insert into note values ('x')");
                    // Dynamic SQL run through the driver itself, which no statement text reveals.
                    try (PreparedStatement hidden = connection.prepareStatement("select 1")) {
                        hidden.unwrap(PreparedStatement.class).execute();
                        connection
                                .unwrap(org.postgresql.core.BaseConnection.class)
                                .rollback();
                        hidden.execute();
                        hidden.getConnection().commit();
                    }
                }))
                .isInstanceOf(BranchRefusedException.class);
        assertThat(fixture.branches().sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select pg_notify('channel', 'x')",
                "notify channel, 'x'",
                "NOTIFY channel",
                "select passes_on('x')",
                "listen channel",
            })
    void aTransactionThatOnlyNotifiesIsNotTakenForReading(String sql) throws Exception {
        try (Connection listening = database.connect()) {
            JdbcFixture.execute(listening, "listen channel");
            assertThatThrownBy(() -> fixture.inBranch(connection -> JdbcFixture.execute(connection, sql)))
                    .isInstanceOf(RefusedVoteException.class)
                    .hasMessageContaining("NOTIFY")
                    .hasMessageContaining("@TransactionalEventListener");
            assertThat(listening.unwrap(PGConnection.class).getNotifications()).isNullOrEmpty();
        }
        assertThat(fixture.prepared()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select pg_notify('channel', 'x')",
                "notify channel, 'x'",
                "NOTIFY channel",
                "select passes_on('x')",
                "listen channel",
            })
    void aTransactionThatOnlyNotifiesIsNotTakenForReadingWithEarlyPrepare(String sql) throws Exception {
        try (Connection listening = database.connect()) {
            JdbcFixture.execute(listening, "listen channel");
            assertThatThrownBy(() -> fixture.inBranch(
                            TestRules.EARLY_PREPARE, connection -> JdbcFixture.execute(connection, sql)))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("NOTIFY")
                    .hasMessageContaining("@TransactionalEventListener");
            assertThat(listening.unwrap(PGConnection.class).getNotifications()).isNullOrEmpty();
        }
        assertThat(fixture.prepared()).isEmpty();
    }

    @Test
    void aColumnWhoseNameIsNotifyIsReadAsAnyOther() throws Exception {
        fixture.inBranch(connection -> {
            connection.setReadOnly(true);
            JdbcFixture.execute(connection, "select 1 as notify");
        });
        assertThat(fixture.prepared()).isEmpty();
        assertThat(fixture.branches().sealForCompletion()).isInstanceOf(CompletionIntent.NothingToCommit.class);
    }

    @Test
    void writeByAFunctionInASelectIsPrepared() throws Exception {
        fixture.inBranch(connection -> JdbcFixture.execute(connection, "select writes('x')"));
        assertThat(fixture.prepared()).hasSize(1);
    }

    @Test
    void copyOnTheDriverConnectionIsPrepared() throws Exception {
        fixture.inBranch(TestRules.EARLY_PREPARE, connection -> copyIn(connection, "x"));
        assertThat(fixture.prepared()).hasSize(1);
        assertThat(fixture.resource().commit(fixture.key("1")).result()).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("x");
    }

    @Test
    void theIsolationLevelMayBeSetByTheFirstStatement() {
        assertThatCode(() -> fixture.inBranch(connection -> {
                    JdbcFixture.execute(connection, "set transaction isolation level serializable");
                    JdbcFixture.execute(connection, "insert into note values ('x')");
                }))
                .doesNotThrowAnyException();
    }

    @Test
    void branchThatLocksATableFirstSeesEarlierCommits() throws Exception {
        Connection other = database.connect();
        other.setAutoCommit(false);
        JdbcFixture.execute(other, "lock table note");
        BranchScope.Binding binding = fixture.begin();
        try (Connection connection = fixture.connect()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setAutoCommit(false);
            try (Statement statement = connection.createStatement()) {
                // The starter must send nothing here, because that would take the snapshot before the lock is acquired.
                CompletableFuture<Void> freed = CompletableFuture.runAsync(() -> insertAndCommit(other));
                statement.execute("lock table note");
                try (ResultSet rows = statement.executeQuery("select count(*) from note where text = 'once'")) {
                    rows.next();
                    assertThat(rows.getInt(1)).isOne();
                }
                freed.join();
            }
            connection.commit();
        } finally {
            binding.close();
        }
    }

    private void insertAndCommit(Connection other) {
        try (other) {
            org.awaitility.Awaitility.await()
                    .atMost(Duration.ofSeconds(10))
                    .until(() -> !fixture.query("select 'x' from pg_locks where not granted")
                            .isEmpty());
            JdbcFixture.execute(other, "insert into note values ('once')");
            other.commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create temporary table gone (text text)|temporary table",
                "declare held cursor with hold for select 1|WITH HOLD",
                "select pg_export_snapshot()|snapshot",
                "select pg_advisory_lock(1), pg_advisory_xact_lock(1)|advisory lock",
            })
    void unpreparableWorkIsExplained(String row) throws Exception {
        String[] cells = row.split("\\|", -1);
        assertThatThrownBy(() -> fixture.inBranch(connection -> {
                    JdbcFixture.execute(connection, cells[0]);
                    JdbcFixture.execute(connection, "insert into note values ('x')");
                }))
                .isInstanceOf(RefusedVoteException.class)
                .hasMessageContaining("branch 1 cannot be prepared")
                .hasMessageContaining(cells[1]);
        assertThat(fixture.notes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create temporary table gone (text text)|temporary table",
                "declare held cursor with hold for select 1|WITH HOLD",
                "select pg_export_snapshot()|snapshot",
                "select pg_advisory_lock(1), pg_advisory_xact_lock(1)|advisory lock",
            })
    void unpreparableWorkIsExplainedWithEarlyPrepare(String row) throws Exception {
        String[] cells = row.split("\\|", -1);
        assertThatThrownBy(() -> fixture.inBranch(TestRules.EARLY_PREPARE, connection -> {
                    JdbcFixture.execute(connection, cells[0]);
                    JdbcFixture.execute(connection, "insert into note values ('x')");
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("branch 1 cannot be prepared")
                .hasMessageContaining(cells[1]);
        assertThat(fixture.notes()).isEmpty();
    }

    /** It has its own server, because only a superuser can create the extension. */
    @Test
    @Tag("slow")
    void foreignTableIsRejectedOnlyInABranchThatWrites() throws Exception {
        try (LocalPostgres server = LocalPostgres.start()) {
            Database admin = server.admin();
            JdbcFixture own = new JdbcFixture(admin);
            own.withTables();
            own.execute("""
                    create extension postgres_fdw;
                    create server self foreign data wrapper postgres_fdw options (host '127.0.0.1', port '%d', dbname '%s');
                    create user mapping for current_user server self options (user '%s', password '%s');
                    create foreign table remote (text text) server self options (table_name 'note')
                    """.formatted(server.port(), admin.name(), admin.user(), admin.password()));

            own.inBranch(connection -> JdbcFixture.execute(connection, "select * from remote"));

            assertThatThrownBy(() -> own.inBranch(connection ->
                            JdbcFixture.execute(connection, "insert into note select count(*) from remote")))
                    .isInstanceOf(RefusedVoteException.class)
                    .hasMessageContaining("read or written a postgres_fdw foreign table");
            assertThat(own.notes()).isEmpty();
            assertThat(own.prepared()).isEmpty();
        }
    }

    @Test
    void workAfterItsAbortIsRejectedWithTheReason() throws Exception {
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        fixture.resource().rollback(fixture.key("1"));
        try (Connection connection = fixture.connect()) {
            assertThatThrownBy(() -> JdbcFixture.local(
                            connection, local -> JdbcFixture.execute(local, "insert into note values ('x')")))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("has already ended; this work came too late");
        } finally {
            binding.close();
        }
    }

    @Test
    void statementsAndMetaDataReturnTheirOwnConnection() throws Exception {
        BranchScope.Binding binding = fixture.begin();
        try (Connection connection = fixture.connect();
                PreparedStatement statement = connection.prepareStatement("select ?")) {
            assertThat(statement.getConnection()).isSameAs(connection);
            assertThat(connection.getMetaData().getConnection()).isSameAs(connection);
            assertThat(statement.unwrap(org.postgresql.PGStatement.class)).isNotNull();
            assertThat(statement.isWrapperFor(PreparedStatement.class)).isTrue();
            assertThat(java.util.List.of(statement)).contains(statement);
        } finally {
            binding.close();
        }
    }

    @Test
    void aStatementOfNoTransactionOnTheConnectionOfABranchIsRefused() throws Exception {
        BranchScope.Binding binding = fixture.begin();
        try (Connection connection = fixture.connect()) {
            connection.setAutoCommit(false);
            JdbcFixture.execute(connection, "insert into note values ('x')");
            BranchScope.Binding none = BranchScope.bindNone();
            try {
                assertThatThrownBy(() -> JdbcFixture.execute(connection, "insert into note values ('y')"))
                        .isInstanceOf(BranchRefusedException.class)
                        .hasMessageContaining("REQUIRES_NEW");
            } finally {
                none.close();
            }
            connection.rollback();
        } finally {
            binding.close();
        }
        assertThat(fixture.notes()).isEmpty();
    }
}
