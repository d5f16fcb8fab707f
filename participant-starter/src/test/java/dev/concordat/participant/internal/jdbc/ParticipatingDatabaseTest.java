package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresParts;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.PrepareMode;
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
    private static final String GID =
            new Gid(Bench.OWNER, new BranchKey(ScriptedBench.ID, new BranchId("1")), Duration.ofSeconds(5)).format();

    private final DatabaseIdentity here = new DatabaseIdentity("server", 1);
    private final ScriptedBench bench = new ScriptedBench(PrepareMode.ON_REQUEST);
    private final ScriptedDatabase server = bench.server;
    private final ParticipatingDatabase database = bench.bank;

    ParticipatingDatabaseTest() throws SQLException {}

    @AfterEach
    void end() {
        bench.close();
    }

    private long askedWhoItIs() {
        return server.sent().stream()
                .filter(sql -> sql.contains("select session_user, current_user"))
                .count();
    }

    @Test
    void logsWhenTheDataSourceConnectsToADifferentDatabase(CapturedOutput output) throws SQLException {
        database.introduce();
        assertThat(output).doesNotContain(MOVED);

        server.leadsTo(2, "app", false);
        database.introduce();

        assertThat(output).contains(MOVED);
        assertThat(database).hasToString("bank (database db2, role app)");
    }

    @Test
    void connectionIsClosedIfTheMetadataQueryFails() {
        server.fails("pg_database d", "08006").told().clear();

        assertThatThrownBy(database::introduce).isInstanceOf(SQLException.class);

        assertThat(server.told()).endsWith("close");
    }

    @Test
    void changedRoleRefreshesThePrepareRole() throws SQLException {
        PostgresParts.lookUpRole(database.resource().branches().store(), "app");
        database.introduce();
        PostgresParts.lookUpRole(database.resource().branches().store(), "app");
        assertThat(askedWhoItIs()).isOne();

        server.leadsTo(1, "another", false);
        database.introduce();
        PostgresParts.lookUpRole(database.resource().branches().store(), "app");

        assertThat(askedWhoItIs()).isEqualTo(2);
    }

    @Test
    void idleDatabaseSkipsTheNextCheck() {
        assertThat(database.isWorthALook()).as("nobody has looked").isTrue();
        database.saw(List.of());
        assertThat(database.isWorthALook()).as("its slots are not known").isTrue();

        database.resource().slots().look(here, List::<String>of, gids -> new SlotGate.Seen(5, gids));

        assertThat(database.isWorthALook()).isFalse();
        database.saw(null);
        assertThat(database.isWorthALook()).as("nobody could look").isTrue();
    }

    @Test
    void heldBranchIsListedEvenIfNothingIsPrepared() throws SQLException {
        Connection connection = bench.connection();
        ScriptedBench.update(connection, ScriptedBench.INSERT);
        connection.commit();
        database.saw(List.of());
        server.sent().clear();

        assertThat(database.inDoubt()).hasSize(1);

        assertThat(server.sent()).isEmpty();
    }

    @Test
    void reportsBranchesThatItCannotFinish() {
        server.answers("pg_prepared_xacts p", "gid,owner,self,ours,ours_as_member,age", new Object[] {
            GID, "stranger", "app", false, false, 5_000L
        });

        assertThat(database.unfinishable()).singleElement().asString().contains("GRANT stranger TO app");
    }
}
