package dev.concordat.verification.benchmark;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.adapter.contextpropagation.BranchScopeAccessor;
import dev.concordat.participant.internal.adapter.reactor.ReactorPropagation;
import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.BranchSettings;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.connection.OutsideWrites;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CallbackThreads;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.LocalPostgres;
import io.micrometer.context.ContextRegistry;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.stream.DoubleStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;

/**
 * Measures what the search for a lost context adds to a local transaction, and Reactor's context propagation to a pipeline, in CPU time of the
 * calling thread. Short rounds with and without alternate, and the result is the median of their ratios.
 */
class DetectionBenchmark {

    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("benchmark.warm", 20));
    private static final Duration LENGTH = Duration.ofSeconds(Integer.getInteger("benchmark.seconds", 20));

    private final Report report = new Report("detection");

    @Test
    void localTransaction() {
        try (LocalPostgres postgres = InstalledPostgres.preferredIn(LocalPostgres::start);
                HikariDataSource pool = new HikariDataSource()) {
            Database database = postgres.createDatabase();
            pool.setJdbcUrl(database.url());
            pool.setUsername(database.user());
            pool.setPassword(database.password());
            pool.setConnectionInitSql("set synchronous_commit = off");
            new JdbcTemplate(pool).execute("create table entry (amount int)");
            // While no global transaction is open, this mode does not search.
            Runnable without = insert(pool, ContextlessWork.Mode.WARN);
            Runnable with = insert(pool, ContextlessWork.Mode.REJECT);
            compare("Local transaction with the search", () -> micros(without, 100), () -> micros(with, 100), 1);
        }
    }

    private static Runnable insert(DataSource pool, ContextlessWork.Mode mode) {
        CallSites sites = new CallSites(List.of());
        OutsideWrites writes = new OutsideWrites(
                OutsideWrites.Mode.ALLOW, sites, System::nanoTime, new ContextlessWork(mode, true, sites));
        // Only a global transaction needs the settings and the databases.
        DataSource enlisting = new EnlistingDataSource(
                pool,
                new BranchEnlistment(
                        Optional.<BranchSettings>empty()::orElseThrow,
                        Optional.<Databases>empty()::orElseThrow,
                        () -> new DeferredCallbacks(
                                new CallbackThreads(1, 1, Duration.ZERO), Duration.ofHours(1), System::nanoTime),
                        () -> writes,
                        IndependentPackages.DEFAULTS));
        JdbcTemplate jdbc = new JdbcTemplate(enlisting);
        TransactionTemplate local = new TransactionTemplate(new DataSourceTransactionManager(enlisting));
        return () -> local.executeWithoutResult(status -> jdbc.update("insert into entry values (?)", 1));
    }

    @Test
    void reactorPipeline() {
        ContextRegistry.getInstance().registerThreadLocalAccessor(new BranchScopeAccessor());
        Runnable pipeline = () -> Mono.<Integer>create(sink -> sink.success(1))
                .map(number -> number + 1)
                .flatMap(number -> Mono.<Integer>create(sink -> sink.success(number)))
                .contextWrite(context -> context.put("key", "value"))
                .block();

        Runnable inner = () -> Flux.range(0, 1_000)
                .flatMap(number -> Mono.just(number).map(value -> value + 1).filter(value -> value > 0))
                .blockLast();

        compare(
                "Pipeline with context propagation",
                () -> micros(pipeline, 10_000),
                () -> withHooks(pipeline, 10_000),
                4);

        Hooks.enableAutomaticContextPropagation();
        BranchScope.Binding binding = BranchScope.ofSnapshot(
                        new SnapshotHeader("cut", List.of(), Duration.ofMinutes(1), false), System::nanoTime)
                .bind();
        try {
            compare(
                    "Hooks in a scope, that pipeline",
                    () -> micros(pipeline, 10_000),
                    () -> withHooks(pipeline, 10_000),
                    4);
            compare("Hooks in a scope, 1,000 inner pipelines", () -> micros(inner, 50), () -> withHooks(inner, 50), 4);
        } finally {
            binding.close();
            Hooks.disableAutomaticContextPropagation();
        }
    }

    private static double withHooks(Runnable pipeline, int times) {
        ReactorPropagation propagation = new ReactorPropagation();
        propagation.postProcessBeanFactory(new DefaultListableBeanFactory());
        try {
            return micros(pipeline, times);
        } finally {
            propagation.destroy();
        }
    }

    private void compare(String name, DoubleSupplier without, DoubleSupplier with, int shorter) {
        rounds(without, with, WARM_UP.dividedBy(shorter));
        List<Round> rounds = rounds(without, with, LENGTH.dividedBy(shorter));
        report.add("%s: %.2f us instead of %.2f us, median ratio %.4f in %d rounds"
                .formatted(
                        name,
                        median(rounds.stream().mapToDouble(Round::with)),
                        median(rounds.stream().mapToDouble(Round::without)),
                        median(rounds.stream().mapToDouble(round -> round.with() / round.without())),
                        rounds.size()));
    }

    private record Round(double without, double with) {}

    private static List<Round> rounds(DoubleSupplier without, DoubleSupplier with, Duration length) {
        List<Round> rounds = new ArrayList<>();
        long end = System.nanoTime() + length.toNanos();
        while (System.nanoTime() - end < 0) {
            double before = without.getAsDouble();
            double measured = with.getAsDouble() + with.getAsDouble();
            rounds.add(new Round((before + without.getAsDouble()) / 2, measured / 2));
        }
        return rounds;
    }

    private static double micros(Runnable work, int times) {
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (int i = 0; i < times; i++) {
            work.run();
        }
        return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) / 1e3 / times;
    }

    private static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
