package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.verification.support.Database;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Tests that neither phase two nor snapshots take connections from the application's pool. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("campaign")
class OwnConnectionsIT {

    private static final String SNAPSHOTS = "concordat.participant.snapshots=true";
    private static final int CALLERS = 20;
    private static final int READS = 3;

    /** Each pool once, with each wrapper around a pool that it cannot unwrap. */
    static Stream<Arguments> pools() {
        return Stream.of(
                arguments(Pool.HIKARI, JdbcProxy.NONE),
                arguments(Pool.TOMCAT, JdbcProxy.P6SPY),
                arguments(Pool.DBCP2, JdbcProxy.NONE),
                arguments(Pool.DRUID, JdbcProxy.DATASOURCE_PROXY),
                arguments(Pool.C3P0, JdbcProxy.P6SPY),
                arguments(Pool.AGROAL, JdbcProxy.NONE));
    }

    @ParameterizedTest
    @MethodSource("pools")
    void poolOfTwoServesTwentyCallersAndOpenReads(Pool kind, JdbcProxy proxy) throws Exception {
        DataSource pool = kind.create(RunningService.createDatabase(Server.POSTGRESQL), 2, true);
        assertNotStarved(pool, proxy.wrap(pool));
    }

    @ParameterizedTest
    @EnumSource
    void poolOfTwoWithoutAutoCommitServesThemOnMariaDb(Pool kind) throws Exception {
        DataSource pool = kind.create(RunningService.createDatabase(Server.MARIADB), 2, false);
        assertNotStarved(pool, pool);
    }

    @Test
    void poolIsFoundBehindLazyRoutingAndLoggingDataSources() throws Exception {
        DataSource pool = Pool.TOMCAT.create(RunningService.createDatabase(Server.POSTGRESQL), 2, true);
        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "main";
            }
        };
        routing.setTargetDataSources(Map.of("main", JdbcProxy.DATASOURCE_PROXY.wrap(pool)));
        routing.afterPropertiesSet();

        assertNotStarved(pool, new LazyConnectionDataSourceProxy(routing));
    }

    @Test
    void hikariMayBeAbsent() throws Exception {
        Database database = RunningService.createDatabase(Server.POSTGRESQL);
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.contains("HikariCP")) {
                classPath.add(Path.of(entry).toUri().toURL());
            }
        }
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        // Left open, because threads of the closed service may still load classes.
        URLClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Thread.currentThread().setContextClassLoader(loader);
        try {
            assertThatThrownBy(() -> loader.loadClass("com.zaxxer.hikari.HikariDataSource"))
                    .isInstanceOf(ClassNotFoundException.class);
            loader.loadClass(WithoutHikari.class.getName())
                    .getMethod("run", String.class, String.class, String.class)
                    .invoke(null, database.url(), database.user(), database.password());
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    /** Runs in a class loader without HikariCP. */
    public static final class WithoutHikari {

        private WithoutHikari() {}

        public static void run(String url, String user, String password) throws Exception {
            org.apache.tomcat.jdbc.pool.DataSource pool = new org.apache.tomcat.jdbc.pool.DataSource();
            pool.setDriverClassName("org.postgresql.Driver");
            pool.setUrl(url);
            pool.setUsername(user);
            pool.setPassword(password);
            pool.setMaxActive(2);
            try {
                assertNotStarved(pool);
            } finally {
                pool.close(true);
            }
        }
    }

    @Test
    void unknownPoolIsSharedWithAWarning(CapturedOutput output) {
        try (RunningService service = RunningService.start(unknownPool())) {
            service.deposit();

            assertThat(service.balance()).isOne();
            assertThat(output).contains("not a supported pool", "Use HikariCP, Tomcat's pool, DBCP2");
        }
    }

    @Test
    void refusesSnapshotsOnAnUnknownPool() {
        assertThatThrownBy(() -> RunningService.start(unknownPool(), SNAPSHOTS).close())
                .hasStackTraceContaining("'dataSource' is not a supported pool");
    }

    private static DataSource unknownPool() {
        Database database = RunningService.createDatabase(Server.POSTGRESQL);
        return new DriverManagerDataSource(database.url(), database.user(), database.password());
    }

    private static void assertNotStarved(DataSource pool, DataSource bean) throws Exception {
        try {
            assertNotStarved(bean);
        } finally {
            Pool.close(pool);
        }
    }

    private static void assertNotStarved(DataSource bean) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
        try (RunningService service = RunningService.start(bean, SNAPSHOTS)) {
            Callable<Integer> deposit = service::deposit;
            for (Future<Integer> call :
                    threads.invokeAll(Collections.nCopies(CALLERS, deposit), 60, TimeUnit.SECONDS)) {
                assertThat(call.get()).isOne();
            }
            depositDuringReads(service, threads, READS);
            assertThat(service.balance()).isEqualTo(CALLERS + 1);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Opens one read after the other, each on its own thread, and deposits while all are open. */
    private static int depositDuringReads(RunningService service, ExecutorService threads, int reads) throws Exception {
        if (reads == 0) {
            return service.deposit();
        }
        return service.inConsistentRead(() -> {
            assertThat(service.balance()).isEqualTo(CALLERS);
            Callable<Integer> inner = () -> depositDuringReads(service, threads, reads - 1);
            try {
                int rows =
                        threads.submit(GlobalTransactionContext.outside(inner)).get(30, TimeUnit.SECONDS);
                assertThat(service.balance()).isEqualTo(CALLERS);
                return rows;
            } catch (Exception e) {
                throw new IllegalStateException("the work during a read failed", e);
            }
        });
    }
}
