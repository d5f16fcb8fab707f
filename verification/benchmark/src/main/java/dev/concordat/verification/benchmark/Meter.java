package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Usage;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads what a subject has used until now. */
final class Meter {

    static final String CALLER = "caller";
    static final String DATABASE = "PostgreSQL";

    private final LocalPostgres postgres;

    Meter(LocalPostgres postgres) {
        this.postgres = postgres;
    }

    /**
     * Since the processes began.
     *
     * @param cpu processor time, by whose it is
     * @param flushes of PostgreSQL's log
     */
    record Reading(Map<String, Duration> cpu, long flushes) {

        Reading since(Reading before) {
            Map<String, Duration> spent = new TreeMap<>();
            cpu.forEach((who, time) -> spent.put(who, time.minus(before.cpu().getOrDefault(who, Duration.ZERO))));
            return new Reading(spent, flushes - before.flushes());
        }
    }

    /** Those that work for it, this one too, by what they are called in tables. */
    static Map<String, ProcessHandle> jvms(Subject subject) {
        Map<String, ProcessHandle> jvms = new TreeMap<>(subject.processes());
        jvms.put(CALLER, ProcessHandle.current());
        return jvms;
    }

    Reading read(Subject subject) {
        Map<String, Duration> cpu = new TreeMap<>();
        cpu.put(DATABASE, timeOf(postgres));
        jvms(subject).forEach((who, process) -> cpu.put(who, time(List.of(process))));
        return new Reading(cpu, flushes());
    }

    /** Processor time of all its processes. */
    static Duration timeOf(LocalPostgres postgres) {
        List<ProcessHandle> server = postgres.processes();
        // Pools end idle sessions, and each was a child of the first.
        return time(server).plus(Usage.ofEndedChildren(server.getFirst()));
    }

    private static Duration time(List<ProcessHandle> processes) {
        return processes.stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    private long flushes() {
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
