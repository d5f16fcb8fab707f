package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.CpuUsage;
import dev.concordat.verification.support.LocalPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Reads the CPU time and WAL flushes that a subject has used so far. */
final class Meter {

    static final String CALLER = "caller";
    static final String DATABASE = "database";

    private final Supplier<Duration> databaseCpu;
    private final LongSupplier flushes;

    /** Takes the database server's total CPU time and its total number of log flushes. */
    Meter(Supplier<Duration> databaseCpu, LongSupplier flushes) {
        this.databaseCpu = databaseCpu;
        this.flushes = flushes;
    }

    static Meter of(LocalPostgres postgres) {
        return new Meter(() -> timeOf(postgres), () -> flushesOf(postgres));
    }

    /**
     * The usage since the processes started.
     *
     * @param cpu the CPU time, by process name
     * @param flushes the number of flushes of the database's log
     */
    record Reading(Map<String, Duration> cpu, long flushes) {

        Reading since(Reading before) {
            Map<String, Duration> spent = new TreeMap<>();
            cpu.forEach((processName, time) ->
                    spent.put(processName, time.minus(before.cpu().getOrDefault(processName, Duration.ZERO))));
            return new Reading(spent, flushes - before.flushes());
        }
    }

    /** Returns the subject's JVMs, including this one, by their names in the tables. */
    static Map<String, ProcessHandle> jvms(Subject subject) {
        Map<String, ProcessHandle> jvms = new TreeMap<>(subject.processes());
        jvms.put(CALLER, ProcessHandle.current());
        return jvms;
    }

    Reading read(Subject subject) {
        Map<String, Duration> cpu = new TreeMap<>();
        cpu.put(DATABASE, databaseCpu.get());
        jvms(subject).forEach((processName, process) -> cpu.put(processName, time(List.of(process))));
        return new Reading(cpu, flushes.getAsLong());
    }

    /** Returns the CPU time of all the server's processes. */
    static Duration timeOf(LocalPostgres postgres) {
        List<ProcessHandle> server = postgres.processes();
        // Pools close idle sessions, whose backends were children of the postmaster.
        return time(server).plus(CpuUsage.ofExitedChildren(server.getFirst()));
    }

    static Duration time(List<ProcessHandle> processes) {
        return processes.stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    private static long flushesOf(LocalPostgres postgres) {
        try (Connection connection = postgres.admin().connect();
                Statement statement = connection.createStatement();
                var row = statement.executeQuery("select wal_sync from pg_stat_wal")) {
            row.next();
            return row.getLong(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
