package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresTestSupport;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests the cached state of one database, and when it is checked. */
@ExtendWith(OutputCaptureExtension.class)
class ParticipatingDatabaseTest {

    private static final String MOVED = "now connects to a different database";
    private static final String GID = new Gid(
                    JdbcFixture.OWNER, new BranchKey(ScriptedJdbcFixture.ID, new BranchId("1")), Duration.ofSeconds(5))
            .format();

    private final DatabaseIdentity identity = new DatabaseIdentity("server", 1, 0);
    private final ScriptedJdbcFixture fixture = new ScriptedJdbcFixture();
    private final ScriptedDatabase server = fixture.server;
    private final ParticipatingDatabase database = fixture.bank;

    ParticipatingDatabaseTest() throws SQLException {}

    @AfterEach
    void end() {
        fixture.close();
    }

    private long identityQueries() {
        return server.sent().stream()
                .filter(sql -> sql.contains("select session_user, current_user"))
                .count();
    }

    @Test
    void logsWhenTheDataSourceConnectsToADifferentDatabase(CapturedOutput output) throws SQLException {
        database.fetchMetadata();
        assertThat(output).doesNotContain(MOVED);

        server.withIdentity(2, "app", false);
        database.fetchMetadata();

        assertThat(output).contains(MOVED);
        assertThat(database).hasToString("bank (database db2, role app)");
    }

    @Test
    void connectionIsClosedIfTheMetadataQueryFails() {
        server.failOn("pg_database d", "08006").calls().clear();

        assertThatThrownBy(database::fetchMetadata).isInstanceOf(SQLException.class);

        assertThat(server.calls()).endsWith("close");
    }

    @Test
    void changedRoleRefreshesThePrepareRole() throws SQLException {
        PostgresTestSupport.lookUpRole(database.resource().branches().store(), "app");
        database.fetchMetadata();
        PostgresTestSupport.lookUpRole(database.resource().branches().store(), "app");
        assertThat(identityQueries()).isOne();

        server.withIdentity(1, "another", false);
        database.fetchMetadata();
        PostgresTestSupport.lookUpRole(database.resource().branches().store(), "app");

        assertThat(identityQueries()).isEqualTo(2);
    }

    @Test
    void idleDatabaseSkipsTheNextCheck() {
        assertThat(database.isScanDue()).as("nobody has looked").isTrue();
        database.recordScan(List.of());
        assertThat(database.isScanDue()).as("its slots are not known").isTrue();

        database.resource().slots().scan(identity, () -> new DatabaseStatus(5, List.of(), List.of(), 0));

        assertThat(database.isScanDue()).isFalse();
        database.recordScan(null);
        assertThat(database.isScanDue()).as("nobody could look").isTrue();
    }

    @Test
    void heldBranchIsListedEvenIfNothingIsPrepared() throws SQLException {
        Connection connection = fixture.connection();
        ScriptedJdbcFixture.update(connection, ScriptedJdbcFixture.INSERT);
        connection.commit();
        database.recordScan(List.of());
        server.sent().clear();

        assertThat(database.inDoubt()).hasSize(1);

        assertThat(server.sent()).isEmpty();
    }

    @Test
    void reportsBranchesThatItCannotFinish() {
        server.returnRows("pg_prepared_xacts p", "gid,owner,self,ours,ours_as_member,age", new Object[] {
            GID, "stranger", "app", false, false, 5_000L
        });

        assertThat(database.unfinishable()).singleElement().asString().contains("GRANT stranger TO app");
    }
}
