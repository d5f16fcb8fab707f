package dev.concordat.participant.internal.jdbc.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.JdbcDefaults;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.connection.OutsideWrites.Mode;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that session settings for work outside global transactions do not leak into the pool. */
class SessionResetIT {

    private final JdbcFixture fixture = new JdbcFixture(PostgresServer.shared().createDatabase()).withTables();

    private static EnlistingConnection refusing(Connection pooled) {
        OutsideWrites outside =
                new OutsideWrites(Mode.REFUSE, new CallSites(List.of()), System::nanoTime, ContextlessWork.rejecting());
        outside.onApplicationReady();
        return new EnlistingConnection(
                pooled,
                new BranchEnlistment(
                        () -> new BranchSettings(JdbcFixture.OWNER, Duration.ZERO, WaitReporter.NONE),
                        Databases::new,
                        JdbcDefaults::callbacks,
                        () -> outside,
                        IndependentPackages.DEFAULTS),
                () -> {
                    throw new AssertionError("nothing is held open");
                });
    }

    @Test
    void sessionReturnedMidTransactionIsNotLeftReadOnly() throws SQLException {
        try (Connection driver = fixture.plain().getConnection()) {
            Connection pooled = new NonClosingConnection(driver);
            EnlistingConnection refusing = refusing(pooled);
            refusing.setAutoCommit(false);
            assertThatThrownBy(() -> JdbcFixture.execute(refusing, "insert into note values ('outside')"))
                    .hasStackTraceContaining("concordat.participant.writes-outside");
            refusing.close();
            // Pools do this when a connection is returned in a transaction.
            if (!driver.getAutoCommit()) {
                driver.rollback();
                driver.setAutoCommit(true);
            }

            try (Statement statement = driver.createStatement();
                    ResultSet row = statement.executeQuery("show default_transaction_read_only")) {
                row.next();
                assertThat(row.getString(1)).isEqualTo("off");
            }
            JdbcFixture.execute(driver, "insert into note values ('next')");
        }
        assertThat(fixture.notes()).containsExactly("next");
    }
}
