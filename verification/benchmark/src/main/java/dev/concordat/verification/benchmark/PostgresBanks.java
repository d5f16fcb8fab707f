package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.LocalPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;

/** A PostgreSQL server with two databases of accounts, on which subjects are compared. */
final class PostgresBanks implements AutoCloseable {

    private static final int MAX_CONNECTIONS = 600;

    /** Adds CPU profiles and counts of statements, messages and flushes, which take a minute per subject. */
    private static final boolean DETAILS = Boolean.getBoolean("benchmark.details");

    private final Report report;
    private final LocalPostgres postgres;
    private final Database first;
    private final Database second;

    /**
     * Starts the server with raised limits, because each subject keeps its connections while the others run, and no
     * transaction should wait for a prepared-transaction slot.
     */
    PostgresBanks(Report report) throws SQLException {
        this.report = report;
        this.postgres = InstalledPostgres.preferredIn(LocalPostgres::start);
        try (Connection connection = postgres.admin().connect();
                Statement statement = connection.createStatement()) {
            statement.execute("alter system set max_connections = " + MAX_CONNECTIONS);
            statement.execute("alter system set max_prepared_transactions = " + MAX_CONNECTIONS);
            statement.execute("alter system reset shared_buffers");
            report.add("PostgreSQL " + connection.getMetaData().getDatabaseProductVersion() + "\n");
        }
        postgres.stop();
        postgres.restart();
        this.first = Accounts.fill(postgres.createDatabase());
        this.second = Accounts.fill(postgres.createDatabase());
    }

    Database first() {
        return first;
    }

    Database second() {
        return second;
    }

    Meter meter() {
        return Meter.of(postgres);
    }

    /** Measures the subjects, reports their tables, and throws an exception if money was lost or created. */
    void compare(String title, Subjects subjects, Settings settings) throws Exception {
        Comparison comparison = new Comparison(settings, meter(), report);
        comparison.run(title, subjects.byName());
        if (DETAILS) {
            for (Map.Entry<String, Subject> subject : subjects.byName().entrySet()) {
                comparison.profile(title + ", " + subject.getKey(), subject.getValue());
            }
            report.add(new Counts(postgres).markdown(title, subjects.byName()));
        }
        Accounts.awaitBalance(first, second);
    }

    @Override
    public void close() {
        postgres.close();
    }
}
