package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.time.Duration;

/** Base class for tests with two scripted databases of one service. */
abstract class TwoDatabases {

    static final TransactionId ID = TransactionId.of(1, new byte[10]);
    static final String WHO = "pg_database d";

    final ConnectionMetadataCache introductions = new ConnectionMetadataCache();
    final Databases databases = new Databases(introductions);
    final ScriptedDatabase orders = server(1, "app", false);
    final ScriptedDatabase stock = server(2, "app", false);

    static ScriptedDatabase server(long oid, String role, boolean standby) {
        return new ScriptedDatabase(role).says("to_regclass", "public").leadsTo(oid, role, standby);
    }

    final ParticipatingDatabase add(String source, ScriptedDatabase server) throws SQLException {
        ParticipatingDatabase database = ParticipatingDatabase.behind(
                source,
                server,
                introductions,
                phaseTwo -> new JdbcResource(
                        phaseTwo,
                        Bench.OWNER,
                        new JdbcFenceJournal(phaseTwo, Bench.OWNER, Duration.ofMillis(200)),
                        new DeferredCallbacks()),
                transaction -> null);
        databases.add(database);
        database.introduce();
        return database;
    }

    static BranchKey key(String branch) {
        return new BranchKey(ID, new BranchId(branch));
    }
}
