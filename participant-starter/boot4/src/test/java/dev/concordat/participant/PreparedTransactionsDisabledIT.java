package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests PostgreSQL with its default settings, which allow no prepared transactions. */
@Tag("slow")
class PreparedTransactionsDisabledIT {

    @Test
    void serverWithoutSlotsFailsStartupAndNamesTheSetting() throws SQLException {
        try (LocalPostgres server = LocalPostgres.start();
                StubCoordinator coordinator = new StubCoordinator()) {
            Database database = server.createDatabase();
            switchOffPreparedTransactions(server);

            assertThatThrownBy(() ->
                            RunningNotes.start(database, "bank", coordinator).close())
                    .asInstanceOf(type(UnfitDatabaseException.class))
                    .extracting(thrown -> thrown.findings().get(0).remedy())
                    .asString()
                    .contains("max_prepared_transactions in postgresql.conf");
        }
    }

    private static void switchOffPreparedTransactions(LocalPostgres server) throws SQLException {
        try (Connection connection = server.admin().connect();
                Statement statement = connection.createStatement()) {
            statement.execute("alter system set max_prepared_transactions = 0");
        }
        server.stop();
        server.restart();
    }
}
