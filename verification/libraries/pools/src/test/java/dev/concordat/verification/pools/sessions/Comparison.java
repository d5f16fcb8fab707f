package dev.concordat.verification.pools.sessions;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.pools.Pool;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.awaitility.core.ConditionTimeoutException;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.support.JdbcUtils;

/** Runs programs in a service that has a pool for each {@link Stack}, and on one connection without the starter. */
final class Comparison implements AutoCloseable {

    /** Leaves room for a branch for each tenant in each schema. */
    private static final int POOL_SIZE = 20;

    private final SessionSql sql;
    private final TenantChooser chooser;
    private final Connection observer;
    private final HikariDataSource referencePool;
    private final Map<Stack, HikariDataSource> pools = new EnumMap<>(Stack.class);
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
    private final ConfigurableApplicationContext context;

    @EnableAutoConfiguration
    static class Application {}

    /** What one run has observed: the result of each step by its index, and the facts at its end by their names. */
    record Outcome(Map<Integer, String> results, Map<String, Object> end) {}

    Comparison(Setup.Service service) throws SQLException {
        sql = new SessionSql(service.server());
        chooser = new TenantChooser(sql);
        observer = sql.database.connect();
        referencePool = pool(1);
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext beans) -> registerDataSources(beans))
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.application.name=" + Caller.CALLEE.value(),
                        "concordat.participant.session-settings="
                                + (service.declares() ? sql.name(Variable.TENANT) : ""),
                        "concordat.participant.mysql-deadlock-detection=false",
                        "concordat.recovery.grace=1h",
                        "concordat.coordinator.urls=" + coordinator.url())
                .run();
    }

    private HikariDataSource pool(int size) {
        HikariDataSource pool = (HikariDataSource) Pool.HIKARI.create(sql.database, size, true);
        pool.setMinimumIdle(0);
        return pool;
    }

    private void registerDataSources(GenericApplicationContext beans) {
        for (Stack stack : Stack.values()) {
            HikariDataSource pool = pool(POOL_SIZE);
            pools.put(stack, pool);
            beans.registerBean(
                    stack.name(),
                    DataSource.class,
                    () -> stack.bean(pool, chooser),
                    bean -> bean.setPrimary(stack == Stack.POOL));
        }
    }

    /** The reference cannot undo its commits, so it skips the calls that fail, and reports no rows after an abort. */
    Outcome runReference(Program program) throws SQLException {
        DataSource bean = program.setup().stack().bean(referencePool, chooser);
        Map<Integer, String> results = run(program, bean, (work, fails) -> {
            if (!fails) {
                work.run();
            }
        });
        List<String> rows = sql.takeRows(observer);
        return outcome(results, List.of(), program.aborts() ? List.of() : rows, takeSessions(referencePool, program));
    }

    Outcome runWithStarter(Program program) throws SQLException {
        Stack stack = program.setup().stack();
        Caller caller = new Caller(context);
        Map<Integer, String> results = run(program, context.getBean(stack.name(), DataSource.class), caller::call);
        List<String> problems = caller.finish(program.aborts());
        return outcome(
                results,
                problems,
                sql.takeRows(observer),
                takeSessions(Objects.requireNonNull(pools.get(stack)), program));
    }

    private static Outcome outcome(
            Map<Integer, String> results, List<String> problems, List<String> rows, Set<String> sessions) {
        return new Outcome(results, Map.of("problems", problems, "rows", rows, "sessions", sessions));
    }

    /** Returns the results of the calls that succeed. {@code calls} receives each call, and whether it fails. */
    private Map<Integer, String> run(Program program, DataSource bean, BiConsumer<Runnable, Boolean> calls) {
        Setup setup = program.setup();
        Interpreter interpreter = new Interpreter(
                setup.stack().around(bean, chooser), sql, setup.service().declares());
        Map<Integer, String> results = new LinkedHashMap<>();
        for (int next = 0; next < program.steps().size(); next = program.endOfCall(next)) {
            int start = next;
            int end = program.endOfCall(start);
            boolean fails = program.steps().get(end - 1).action() == Action.THROW;
            calls.accept(
                    () -> {
                        for (int index = start; index < end; index++) {
                            Step step = program.steps().get(index);
                            chooser.use(program.choiceAt(index));
                            String result =
                                    step.action() == Action.SWITCH_TENANT ? "" : interpreter.run(step, index + 1);
                            if (!fails) {
                                results.put(index, result);
                            }
                        }
                    },
                    fails);
        }
        chooser.use(null);
        return results;
    }

    /** Returns the distinct states of the pool's sessions, and resets them for the next program. */
    private Set<String> takeSessions(HikariDataSource pool, Program program) throws SQLException {
        Set<String> states = new TreeSet<>();
        if (!awaitReturnOfConnections(pool)) {
            states.add("a connection was not returned");
        }
        List<Connection> connections = new ArrayList<>();
        try {
            do {
                connections.add(pool.getConnection());
            } while (pool.getHikariPoolMXBean().getIdleConnections() > 0);
            for (Connection connection : connections) {
                states.add(sql.takeState(connection, program.unreset()));
            }
            return states;
        } finally {
            connections.forEach(JdbcUtils::closeConnection);
        }
    }

    /** The starter's own threads may have borrowed one for a moment. */
    private static boolean awaitReturnOfConnections(HikariDataSource pool) {
        Callable<Boolean> idle =
                () -> !pool.isRunning() || pool.getHikariPoolMXBean().getActiveConnections() == 0;
        try {
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .atMost(Duration.ofSeconds(20))
                    .until(idle);
            return true;
        } catch (ConditionTimeoutException leaked) {
            return false;
        }
    }

    /** Replaces all sessions, so that one failure causes no others. */
    void evictSessions() {
        pools.values().stream()
                .filter(HikariDataSource::isRunning)
                .forEach(pool -> pool.getHikariPoolMXBean().softEvictConnections());
    }

    @Override
    public void close() throws SQLException {
        try (coordinator;
                observer;
                referencePool) {
            context.close();
        } finally {
            pools.values().forEach(HikariDataSource::close);
        }
    }
}
