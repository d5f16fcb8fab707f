package dev.concordat.participant.internal.jdbc.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresDialect;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests reading and writing the rows of the fence table. */
class JdbcFenceJournalTest {

    private static final BranchKey KEY = new BranchKey(TransactionId.of(1, new byte[10]), new BranchId("1"));
    private static final String INSERT = "insert into";

    private final ScriptedDatabase database = new ScriptedDatabase("app")
            .returnValue("to_regclass", "the \"own\" schema")
            .returnValue(INSERT, 1);
    private final JdbcFenceJournal journal = new JdbcFenceJournal(
            database, new Gid.Owner("concordat", new ParticipantName("bank")), Duration.ofMillis(200));

    @Test
    void tableIsLookedUpOnceAndQualifiedWithItsSchema() {
        assertThat(journal.find(KEY)).isEmpty();
        assertThat(journal.find(KEY)).isEmpty();

        assertThat(database.sent()).hasSize(3);
        assertThat(database.sent().get(2))
                .contains(
                        "\"the \"\"own\"\" schema\".concordat_fence",
                        KEY.transaction().value());
    }

    @Test
    void missingTableIsExplained() {
        assertThatThrownBy(() ->
                        new PostgresDialect().fence(new ScriptedDatabase("app")).table())
                .hasMessageContaining("run the script in db/participant");
    }

    @Test
    void readsTheKindOfARow() {
        database.returnRows("select kind", "kind", new Object[] {"tombstone"});

        assertThat(journal.find(KEY)).contains(FenceKind.TOMBSTONE);
    }

    @Test
    void tombstoneIsWrittenInItsOwnTransactionWithALockTimeout() {
        assertThat(journal.writeTombstone(KEY)).isTrue();

        assertThat(database.sent()).hasSize(4).endsWith("commit").contains("set local lock_timeout = 200");
    }

    @Test
    void writesNoTombstoneIfARowExists() {
        database.returnRows(INSERT, "value");

        assertThat(journal.writeTombstone(KEY)).isFalse();
    }

    @Test
    void writesNoTombstoneIfTheKeyIsLocked() {
        database.failOn(INSERT, "55P03");

        assertThat(journal.writeTombstone(KEY)).isFalse();
        assertThat(database.sent()).endsWith("rollback");
    }

    @Test
    void otherFailuresArePropagated() {
        database.failOn(INSERT, "53100");

        assertThatThrownBy(() -> journal.writeTombstone(KEY)).isInstanceOf(DataAccessException.class);
        assertThat(database.sent()).endsWith("rollback");
    }

    @Test
    void keepsNoPhaseTwoConnectionForTheCallersTransaction() {
        TransactionSynchronization callback = new TransactionSynchronization() {};
        TransactionSynchronizationManager.initSynchronization();
        try {
            TransactionSynchronizationManager.registerSynchronization(callback);

            assertThat(journal.find(KEY)).isEmpty();
            assertThat(journal.writeTombstone(KEY)).isTrue();

            assertThat(TransactionSynchronizationManager.hasResource(database)).isFalse();
            assertThat(TransactionSynchronizationManager.getSynchronizations()).containsExactly(callback);
        } finally {
            TransactionSynchronizationManager.clearSynchronization();
        }
    }
}
