package dev.concordat.participant.internal.jdbc.postgresql;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import java.sql.Connection;
import java.sql.SQLException;

/** Gives the tests of the generic JDBC classes the parts of the PostgreSQL dialect that they need. */
public final class PostgresTestSupport {

    private PostgresTestSupport() {}

    /** Returns a mock that has PostgreSQL's conversation statements and rolls back as PostgreSQL does. */
    public static OpenBranch openBranch() throws SQLException {
        OpenBranch open = mock();
        when(open.conversation()).thenReturn(new PostgresConversation());
        doAnswer(call -> {
                    call.<Connection>getArgument(0).rollback();
                    return null;
                })
                .when(open)
                .rollBack(any());
        return open;
    }

    public static SqlRules rules() {
        return new PostgresRules();
    }

    public static DriverView driver(Connection connection) throws SQLException {
        return new PostgresDialect().driver(connection);
    }

    public static FenceTable publicFence() {
        return FenceLocation.inSchema("public");
    }

    public static String fenceScript() {
        return PostgresFenceSchema.sql();
    }

    public static boolean watchesNoBranch(BranchStore store) {
        return ((PostgresBranchStore) store).watchdog().stopIfIdle();
    }

    public static void lookUpRole(BranchStore store, String login) throws SQLException {
        ((PostgresBranchStore) store).roles().resetFor(login);
    }
}
