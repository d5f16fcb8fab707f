package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** A MariaDB server with two databases of accounts, on which subjects are compared. */
final class MariaDbBanks implements AutoCloseable {

    private final Report report;

    /** The tests' server has less memory and a smaller redo log than these, which are MariaDB's defaults. */
    private final LocalMySql server = LocalMySql.start("--innodb-buffer-pool-size=128M", "--innodb-log-file-size=96M");

    private final Database first = Accounts.fill(server.createDatabase());
    private final Database second = Accounts.fill(server.createDatabase());

    MariaDbBanks(Report report) throws SQLException {
        this.report = report;
        try (Connection connection = first.connect()) {
            report.add(connection.getMetaData().getDatabaseProductVersion() + "\n");
        }
    }

    Database first() {
        return first;
    }

    Database second() {
        return second;
    }

    /** Measures the subjects, reports their tables, and throws an exception if money was lost or created. */
    void compare(String title, Subjects subjects, Settings settings) throws InterruptedException {
        Meter meter = new Meter(() -> Meter.time(List.of(server.process())), this::flushes);
        new Comparison(settings, meter, report).run(title, subjects.byName());
        Accounts.awaitBalance(first, second);
    }

    private long flushes() {
        try (Connection connection = server.admin().connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("show global status like 'Innodb_data_fsyncs'")) {
            row.next();
            return row.getLong(2);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
