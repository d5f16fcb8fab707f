package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.time.Duration;

/** Base class for tests with two scripted databases of one service. */
public abstract class TwoDatabasesFixture {

    static final TransactionId ID = TransactionId.of(1, new byte[10]);
    public static final String IDENTITY_QUERY = "pg_database d";

    public final Databases databases = new Databases();
    public final ScriptedDatabase orders = server(1, "app", false);
    public final ScriptedDatabase stock = server(2, "app", false);

    public static ScriptedDatabase server(long oid, String role, boolean standby) {
        return new ScriptedDatabase(role).returnValue("to_regclass", "public").withIdentity(oid, role, standby);
    }

    public final ParticipatingDatabase add(String source, ScriptedDatabase server) throws SQLException {
        ParticipatingDatabase database = new ParticipatingDatabase(
                source,
                server,
                () -> {},
                databases.dialects(),
                phaseTwo -> JdbcDefaults.resource(
                        phaseTwo,
                        JdbcFixture.OWNER,
                        new JdbcFenceJournal(phaseTwo, JdbcFixture.OWNER, Duration.ofMillis(200)),
                        JdbcDefaults.callbacks()),
                transaction -> null);
        databases.add(database);
        database.fetchMetadata();
        return database;
    }

    public static BranchKey key(String branch) {
        return new BranchKey(ID, new BranchId(branch));
    }
}
