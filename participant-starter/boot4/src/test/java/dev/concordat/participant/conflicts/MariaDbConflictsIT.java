package dev.concordat.participant.conflicts;

import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import org.junit.jupiter.api.Tag;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs the contract on MariaDB, whose snapshot isolation reports a serialization failure as error 1020. */
@Tag("slow")
class MariaDbConflictsIT extends ConflictsContract {

    @Override
    RunningNotes start(StubCoordinator coordinator) {
        MySqlServer server = MySqlServer.shared();
        return RunningNotes.startWithoutTables(
                ConflictsApplication.class,
                server.grantLockViews(server.createDatabase()),
                "stock",
                coordinator,
                "spring.datasource.hikari.transaction-isolation=TRANSACTION_READ_COMMITTED",
                "spring.datasource.hikari.connection-init-sql=set innodb_snapshot_isolation = on",
                "concordat.participant.lock-timeout=1m");
    }

    @Override
    Database rival() {
        return service.database();
    }

    /** The transaction that has changed fewer rows is the victim. */
    @Override
    void protect(JdbcTemplate rival) {
        rival.update("insert into seat select seq, 0, 0 from seq_100_to_200");
    }

    @Override
    String waits() {
        return "select 1 from information_schema.processlist where info = '" + SELL + "1' and db = database()";
    }
}
