package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.participant.internal.jdbc.CountingProxy;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.connection.NonClosingConnection;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.net.URI;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Tests the cost of a branch in statements and round trips, counted on the wire. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoundTripsIT {

    private final Database direct = PostgresServer.shared().createDatabase();
    private final CountingProxy wire = new CountingProxy(address(direct).getPort());
    private final Database counted = new Database(
            direct.name(),
            direct.url().replace(":" + address(direct).getPort() + "/", ":" + wire.port() + "/"),
            direct.user(),
            direct.password());
    private final SingleConnectionDataSource phaseTwo =
            new SingleConnectionDataSource(counted.url(), counted.user(), counted.password(), true);
    private final JdbcFixture fixture = new JdbcFixture(counted, phaseTwo);
    private Connection pooled;
    private Connection another;

    private static URI address(Database database) {
        return URI.create(database.url().substring("jdbc:".length()));
    }

    @BeforeAll
    void warmUp() throws SQLException {
        new JdbcFixture(direct).withTables();
        pooled = counted.connect();
        another = counted.connect();
        write("warm");
        fixture.resource().commit(fixture.key("1"));
        read();
        inEarlyBranch(another, connection -> JdbcFixture.execute(connection, "select text from note"));
    }

    @AfterAll
    void close() throws SQLException {
        pooled.close();
        another.close();
        phaseTwo.destroy();
        wire.close();
    }

    private void write(String text) throws SQLException {
        inEarlyBranch(connection -> {
            try (PreparedStatement insert = connection.prepareStatement("insert into note values (?)")) {
                insert.setString(1, text);
                insert.executeUpdate();
            }
        });
    }

    private void read() throws SQLException {
        inEarlyBranch(connection -> JdbcFixture.execute(connection, "select text from note"));
    }

    private void inEarlyBranch(JdbcFixture.Work work) throws SQLException {
        inEarlyBranch(pooled, work);
    }

    private void inEarlyBranch(Connection physical, JdbcFixture.Work work) throws SQLException {
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try (Connection connection = fixture.connect(new NonClosingConnection(physical))) {
            JdbcFixture.local(connection, work);
            connection.setAutoCommit(true);
        } finally {
            binding.close();
        }
    }

    @Test
    void aWritingBranchTakesTwoRoundTripsInPhaseOneAndOneInPhaseTwo() throws Exception {
        wire.reset();
        write("counted");

        assertThat(wire.roundTrips())
                .as("round trips of phase one: %s", wire.texts())
                .isEqualTo(2);
        // BEGIN, the insert itself; lock timeout, constraints, role, fence, PREPARE.
        assertThat(wire.statements())
                .as("statements of phase one: %s", wire.texts())
                .isEqualTo(7);

        wire.reset();
        assertThat(fixture.resource().commit(fixture.key("1")).result()).isEqualTo(CommitResult.DONE);
        assertThat(wire.roundTrips())
                .as("round trips of phase two: %s", wire.texts())
                .isEqualTo(1);
        assertThat(wire.statements())
                .as("statements of phase two: %s", wire.texts())
                .isEqualTo(1);
    }

    /** The server may flush now and then for reasons of its own, but not once for every second branch. */
    @Test
    void aBranchIsFlushedOnceInEachPhase() throws Exception {
        int version = pooled.getMetaData().getDatabaseMajorVersion();
        assumeTrue(
                version >= 15 && version <= 17, "pg_stat_force_next_flush and pg_stat_wal.wal_sync exist in 15 to 17");
        int branches = 50;
        long before = flushes();
        for (int i = 0; i < branches; i++) {
            write("flushed " + i);
            fixture.resource().commit(fixture.key("1"));
        }

        assertThat(flushes() - before).isBetween(2L * branches, 2L * branches + branches / 2);
    }

    /** Returns the number of WAL flushes. A session reports its statistics about once a second, or on request. */
    private long flushes() throws SQLException {
        JdbcFixture.execute(pooled, "select pg_stat_force_next_flush()");
        try (Connection phaseTwoConnection = phaseTwo.getConnection()) {
            JdbcFixture.execute(phaseTwoConnection, "select pg_stat_force_next_flush()");
        }
        return Long.parseLong(new JdbcFixture(direct)
                .query("select wal_sync from pg_stat_wal")
                .get(0));
    }

    @Test
    void conversationOutsideAPlainPoolReadsTheSchemaInEachCall() throws Exception {
        BranchScope scope = fixture.newScope(TestRules.CONVERSATION);
        BranchScope.Binding binding = scope.bind();
        try {
            // BEGIN; the schema, with the name and idle timeout of the session; the insert.
            // Then the schema; a savepoint; the insert.
            for (String text : List.of("first", "second")) {
                wire.reset();
                insertOn(text.equals("first") ? pooled : another, text);
                assertThat(wire.roundTrips())
                        .as("round trips of the %s call: %s", text, wire.texts())
                        .isEqualTo(text.equals("first") ? 2 : 3);
                assertThat(wire.statements())
                        .as("statements of the %s call: %s", text, wire.texts())
                        .isEqualTo(3);
            }
        } finally {
            binding.close();
        }
        scope.enlistments().endAll(HeldEnlistment.Outcome.KEPT);

        wire.reset();
        assertThat(fixture.resource().vote(fixture.key("1")).vote()).isEqualTo(Vote.PREPARED);
        assertThat(wire.roundTrips())
                .as("round trips of the vote: %s", wire.texts())
                .isEqualTo(1);

        wire.reset();
        fixture.resource().commit(fixture.key("1"));
        assertThat(wire.roundTrips())
                .as("round trips of phase two: %s", wire.texts())
                .isEqualTo(1);
    }

    private void insertOn(Connection physical, String text) throws SQLException {
        try (Connection connection = fixture.connect(new NonClosingConnection(physical))) {
            JdbcFixture.local(
                    connection, local -> JdbcFixture.execute(local, "insert into note values ('" + text + "')"));
            connection.setAutoCommit(true);
        }
    }

    @Test
    void aReadingBranchTakesTwoRoundTripsAndNoPhaseTwo() throws Exception {
        wire.reset();
        read();

        // The query with its BEGIN, COMMIT.
        assertThat(wire.roundTrips()).as("round trips: %s", wire.texts()).isEqualTo(2);
    }

    @Test
    void writingQueryIsPreparedAndTreatedAsReadOnlyOnlyOnce() throws Exception {
        new JdbcFixture(direct)
                .execute("create function scribble() returns void language sql as"
                        + " 'insert into note values (gen_random_uuid()::text)'");
        for (int roundTrips : new int[] {4, 3}) {
            wire.reset();
            inEarlyBranch(connection -> JdbcFixture.execute(connection, "select scribble()"));

            assertThat(wire.roundTrips()).as("round trips: %s", wire.texts()).isEqualTo(roundTrips);
            assertThat(fixture.resource().commit(fixture.key("1")).result()).isEqualTo(CommitResult.DONE);
        }
        assertThat(fixture.query("select text from note where length(text) = 36"))
                .hasSize(2);
    }

    @Test
    void outsideOfAGlobalTransactionNothingIsAdded() throws Exception {
        wire.reset();
        try (Connection connection = fixture.connect(new NonClosingConnection(pooled))) {
            JdbcFixture.local(connection, local -> JdbcFixture.execute(local, "insert into note values ('outside')"));
            connection.setAutoCommit(true);
            JdbcFixture.execute(connection, "delete from note where text = 'outside'");
        }

        // The insert with its BEGIN, COMMIT, the delete.
        assertThat(wire.roundTrips()).as("round trips: %s", wire.texts()).isEqualTo(3);
    }

    @Test
    void skipsTheInDoubtQueryAfterACheckWithoutOwnBranches() throws Exception {
        ParticipatingDatabase database = fixture.participating();
        String foreign = "concordat:concordat:" + fixture.key("1").transaction() + ":1:another:30000";
        String ours = foreign.replace("another", "bank");

        database.recordScan(List.of(ours));
        wire.reset();
        database.inDoubt();
        assertThat(wire.roundTrips()).as("something is ours: %s", wire.texts()).isEqualTo(1);

        database.recordScan(List.of(foreign));
        wire.reset();
        database.inDoubt();
        assertThat(wire.roundTrips()).as("nothing is ours: %s", wire.texts()).isZero();

        database.recordScan(null);
        assertThat(database.mayHavePreparedBranches()).as("nobody could look").isTrue();
    }
}
