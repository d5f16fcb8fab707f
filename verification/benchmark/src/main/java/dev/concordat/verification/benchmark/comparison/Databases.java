package dev.concordat.verification.benchmark.comparison;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.CpuUsage;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.LocalPostgres;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A PostgreSQL server with two databases of accounts. Each deployment has its own, so that none pays for another's cleanup. */
final class Databases implements AutoCloseable {

    /** Enough accounts that two callers rarely update the same one. */
    static final int ROWS = 10_000;

    private final LocalPostgres postgres = InstalledPostgres.preferredIn(LocalPostgres::start);
    private final List<Database> both;

    Databases() {
        JdbcTemplate admin = jdbc(postgres.admin());
        admin.execute("alter system set max_connections = 250");
        admin.execute("alter system set max_prepared_transactions = 250");
        admin.execute("alter system reset shared_buffers");
        postgres.stop();
        postgres.restart();
        this.both = List.of(postgres.createDatabase(), postgres.createDatabase());
        for (Database database : both) {
            jdbc(database).execute("create table account (id int primary key, balance bigint not null)");
            jdbc(database).update("insert into account select generate_series(0, ?), 0", ROWS - 1);
        }
    }

    private static JdbcTemplate jdbc(Database database) {
        return new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()));
    }

    List<Database> both() {
        return both;
    }

    /** Returns the CPU time of the server, including its sessions that have ended. */
    Duration cpu() {
        List<ProcessHandle> server = postgres.processes();
        return Deployment.cpuOf(server).plus(CpuUsage.ofExitedChildren(server.getFirst()));
    }

    /** Throws an exception unless the balances sum to zero and show at least that many transfers. */
    void verify(long transfers) {
        await("balanced accounts with " + transfers + " transfers")
                .atMost(Duration.ofMinutes(1))
                .until(() -> sum(both.getLast()), moved -> moved >= transfers && moved == -sum(both.getFirst()));
    }

    private static long sum(Database database) {
        return Objects.requireNonNull(jdbc(database).queryForObject("select sum(balance) from account", Long.class));
    }

    @Override
    public void close() {
        postgres.close();
    }
}
