package dev.concordat.participant.statements;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.PooledService;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A running service . Each of its schemas has a table {@code item}. Its DataSource
 * beans are {@code main}, {@code manual} without auto-commit, {@code routing}, and {@code opaque} and {@code switching}, which choose a pool or schema unobserved.
 * See {@link #isolatedPools} for the others.
 */
final class StatementsService implements AutoCloseable {

    private static final String USED =
            ".*(concordat|\\.jackson\\.|\\.context\\.|\\.aop\\.|\\.TransactionAutoConfiguration).*";

    /** The schemas by routing key. The service knows {@code second} at startup, and {@code hidden} only when it is used. */
    final Map<String, Database> schemas = new LinkedHashMap<>();

    final boolean postgres;
    final HikariDataSource mainPool;
    final JdbcTemplate jdbc;
    final TransactionTemplate local;
    volatile String route = "main";

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final ConfigurableApplicationContext context;

    @EnableAutoConfiguration
    @Import(Methods.class)
    static class Application {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource main) {
            LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
            jpa.setDataSource(main);
            jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            jpa.setManagedTypes(PersistenceManagedTypes.of(Item.class.getName()));
            return jpa;
        }

        @Bean
        @Primary
        JdbcTransactionManager jdbc(DataSource main) {
            return new JdbcTransactionManager(main);
        }

        @Bean
        JpaTransactionManager jpa(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }

    /** Runs work under annotations. */
    public static class Methods {

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void requiresNew(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void audit(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.MANDATORY)
        public void mandatory(Runnable work) {
            work.run();
        }
    }

    StatementsService(boolean postgres) {
        this.postgres = postgres;
        if (postgres) {
            createPostgresSchemas();
        } else {
            createMySqlSchemas();
        }
        schemas.keySet()
                .forEach(name -> plain(name)
                        .execute("create table item (id " + (postgres ? "bigserial" : "bigint auto_increment")
                                + " primary key, name varchar(40) not null unique, parent bigint)"));
        plain("main")
                .execute(
                        postgres
                                ? "create function add_item(text) returns int language sql as 'insert into item (name) values ($1) returning 1';"
                                        + " create function lock_item(int) returns void language sql as 'select pg_advisory_xact_lock($1)';"
                                        + " create function lock_session(int) returns void language sql as 'select pg_advisory_lock($1)'"
                                : "create function add_item(n text) returns int deterministic begin insert into item (name) values (n); return 1; end");
        mainPool = pool("main");
        context = start();
        jdbc = jdbc("main");
        local = new TransactionTemplate(bean(JdbcTransactionManager.class));
    }

    private void createPostgresSchemas() {
        LocalPostgres server = LocalPostgres.start();
        resources.add(0, server);
        Database main = server.createDatabase();
        new JdbcTemplate(JdbcFixture.dataSource(new Database(
                        main.name(),
                        main.url(),
                        server.admin().user(),
                        server.admin().password())))
                .execute("create role clerk login password 'c'; create schema clerk authorization clerk;"
                        + " alter default privileges for role " + main.user() + " grant all on tables to clerk");
        schemas.put("main", main);
        for (String name : List.of("second", "hidden")) {
            plain("main").execute("create schema " + name);
            String url = main.url() + (main.url().contains("?") ? "&" : "?") + "currentSchema=" + name;
            schemas.put(name, new Database(name, url, main.user(), main.password()));
        }
        schemas.put("clerk", new Database("clerk", main.url(), "clerk", "c"));
    }

    private void createMySqlSchemas() {
        MySqlServer server = MySqlServer.shared();
        Database main = MySqlDriver.MARIADB.of(server.createDatabase());
        schemas.put("main", main);
        for (String name : List.of("second", "hidden")) {
            String schema = main.name() + name;
            server.execute("create database " + schema, "grant all on " + schema + ".* to " + main.user());
            schemas.put(
                    name,
                    new Database(
                            schema, main.url().replace("/" + main.name(), "/" + schema), main.user(), main.password()));
        }
        schemas.put("clerk", MySqlDriver.MARIADB.of(server.createDatabase()));
    }

    private ConfigurableApplicationContext start() {
        StubCoordinator coordinator = new StubCoordinator();
        resources.add(0, coordinator);
        String excluded = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> !name.matches(USED))
                .collect(Collectors.joining(","));
        HikariDataSource manual = pool("main");
        manual.setAutoCommit(false);
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext beans) -> {
                    beans.registerBean("main", DataSource.class, () -> mainPool, bean -> bean.setPrimary(true));
                    beans.registerBean("manual", DataSource.class, () -> manual, bean -> bean.setDependsOn("main"));
                    isolatedPools()
                            .forEach((name, pool) -> beans.registerBean(
                                    name, DataSource.class, () -> pool, bean -> bean.setDependsOn("main")));
                    beans.registerBean("routing", DataSource.class, this::routing);
                    beans.registerBean("opaque", DataSource.class, this::opaque);
                    beans.registerBean("switching", DataSource.class, this::switching);
                })
                .run(
                        "--spring.main.banner-mode=off",
                        "--spring.application.name=" + JdbcFixture.OWNER.participant(),
                        "--spring.autoconfigure.exclude=" + excluded,
                        "--concordat.await-completion=1m",
                        "--concordat.coordinator.urls=" + coordinator.url(),
                        "--concordat.recovery.start-wait=0s",
                        "--concordat.recovery.grace=1h",
                        "--concordat.participant.writes-outside=allow",
                        "--concordat.participant.drain=0s");
    }

    /** Returns pools at levels that detect conflicts with reads. MySQL has only one such level. */
    private Map<String, DataSource> isolatedPools() {
        HikariDataSource repeatable = serializablePool();
        if (postgres || MySqlServer.shared().isMariaDb()) {
            repeatable.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
            repeatable.setConnectionInitSql(postgres ? null : "set innodb_snapshot_isolation = on");
        }
        HikariDataSource readOnlyPool = serializablePool();
        readOnlyPool.setReadOnly(true);
        HikariDataSource readOnlySessions = serializablePool();
        readOnlySessions.setConnectionInitSql(
                postgres ? "set default_transaction_read_only = on" : "set session transaction read only");
        return Map.of(
                "serializable",
                serializablePool(),
                "repeatable",
                repeatable,
                "readOnlyPool",
                readOnlyPool,
                "readOnlySessions",
                readOnlySessions);
    }

    private HikariDataSource serializablePool() {
        HikariDataSource pool = pool("main");
        pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
        return pool;
    }

    private DataSource routing() {
        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return route;
            }
        };
        routing.setTargetDataSources(Map.of("main", pool("main"), "second", pool("second"), "clerk", pool("clerk")));
        return routing;
    }

    private DataSource opaque() {
        DataSource hidden = pool("hidden");
        return new DelegatingDataSource(pool("main")) {
            @Override
            public Connection getConnection() throws SQLException {
                return route.equals("hidden") ? hidden.getConnection() : super.getConnection();
            }
        };
    }

    private DataSource switching() {
        return new DelegatingDataSource(pool("main")) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                if (postgres) {
                    connection.setSchema(route.equals("main") ? "public" : route);
                } else {
                    connection.setCatalog(
                            Objects.requireNonNull(schemas.get(route)).name());
                }
                return connection;
            }
        };
    }

    private HikariDataSource pool(String schema) {
        Database database = Objects.requireNonNull(schemas.get(schema));
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(8);
        pool.setMinimumIdle(0);
        resources.add(0, pool);
        return pool;
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    /** Applies the post-processors of beans to the object. */
    @SuppressWarnings("unchecked") // A proxy is a subclass.
    <T> T initialize(T bean) {
        return (T) context.getAutowireCapableBeanFactory()
                .initializeBean(bean, bean.getClass().getName());
    }

    DataSource dataSource(String bean) {
        return context.getBean(bean, DataSource.class);
    }

    JdbcTemplate jdbc(String bean) {
        return new JdbcTemplate(dataSource(bean));
    }

    TransactionTemplate local(String bean) {
        return new TransactionTemplate(new JdbcTransactionManager(dataSource(bean)));
    }

    /** Returns connections that the starter does not see. */
    JdbcTemplate plain(String schema) {
        return new JdbcTemplate(JdbcFixture.dataSource(Objects.requireNonNull(schemas.get(schema))));
    }

    /** Fills the main pool, and returns the value of the query in each session. */
    List<String> queryEachSession(String query) throws SQLException {
        List<Connection> connections = new ArrayList<>();
        try {
            while (connections.size() < mainPool.getMaximumPoolSize()) {
                connections.add(mainPool.getConnection());
            }
            return connections.stream()
                    .map(connection -> new JdbcTemplate(new SingleConnectionDataSource(connection, true)))
                    .map(jdbc -> String.valueOf(jdbc.queryForObject(query, String.class)))
                    .toList();
        } finally {
            connections.forEach(JdbcUtils::closeConnection);
        }
    }

    List<String> committed(String schema) {
        return names(plain(schema));
    }

    static List<String> names(JdbcTemplate jdbc) {
        return jdbc.query("select name from item order by name", (row, number) -> row.getString(1));
    }

    static void add(JdbcTemplate jdbc, String name) {
        jdbc.update("insert into item (name) values (?)", name);
    }

    /** A test's work in a global transaction. */
    interface Work {
        void run() throws Exception;
    }

    void global(Work work) throws Exception {
        global(GlobalTransactionOptions.DEFAULTS, work);
    }

    void global(GlobalTransactionOptions options, Work work) throws Exception {
        bean(GlobalTransactionTemplate.class).execute(options, transaction -> {
            work.run();
            return true;
        });
        // The stub coordinator delivers no orders.
        inDoubt().forEach(bean(Databases.class).resource()::commit);
    }

    /** Runs the work in several global transactions at the same time, and returns their failures. */
    List<Throwable> concurrently(int count, Work work) throws InterruptedException {
        return concurrently(GlobalTransactionOptions.DEFAULTS, count, work);
    }

    List<Throwable> concurrently(GlobalTransactionOptions options, int count, Work work) throws InterruptedException {
        Callable<TransactionId> task = () -> {
            TransactionId id = bean(GlobalTransactionTemplate.class)
                    .execute(options.withTimeout(Duration.ofMinutes(4)), transaction -> {
                        work.run();
                        return BranchScope.current().orElseThrow().transaction();
                    });
            inDoubt().stream()
                    .filter(branch -> branch.transaction().equals(id))
                    .forEach(bean(Databases.class).resource()::commit);
            return id;
        };
        List<Throwable> failures = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try {
            for (Future<TransactionId> result : threads.invokeAll(Collections.nCopies(count, task))) {
                try {
                    result.get();
                } catch (ExecutionException e) {
                    failures.add(e.getCause());
                }
            }
        } finally {
            threads.shutdownNow();
        }
        return failures;
    }

    /** Runs the only call of another service's transaction, and commits it. */
    void call(TransactionRules rules, Work work) throws Exception {
        Caller caller = new Caller(rules);
        caller.call(work);
        caller.commitAlone();
    }

    /** Another service's conversation, which calls this one. */
    final class Caller {

        private final TransactionId transaction = PooledService.newKey("1").transaction();
        private final TransactionRules rules;
        private final Duration timeout;
        private int calls;

        Caller() {
            this(TestRules.CONVERSATION);
        }

        Caller(TransactionRules rules) {
            this(rules, Duration.ofMinutes(1));
        }

        Caller(TransactionRules rules, Duration timeout) {
            this.timeout = timeout;
            this.rules = rules;
        }

        /** Runs one call, and undoes its work if it throws. */
        BranchRegistry call(Work work) throws Exception {
            return call(new BranchId(Integer.toString(++calls)), work);
        }

        BranchRegistry call(BranchId id, Work work) throws Exception {
            BranchRegistry registry = BranchRegistry.ofCall(id, JdbcFixture.OWNER.participant());
            BranchScope scope =
                    new BranchScope(transaction, registry, timeout, System::nanoTime, rules, OwningCluster.STANDARD);
            HeldEnlistment.Outcome outcome = HeldEnlistment.Outcome.UNDONE;
            try (BranchScope.Binding binding = scope.bind()) {
                work.run();
                outcome = HeldEnlistment.Outcome.KEPT;
            } finally {
                registry.seal();
                scope.enlistments().endAll(outcome);
                boolean kept = outcome == HeldEnlistment.Outcome.KEPT;
                scope.extensions().forEach(extension -> extension.afterResponse(kept));
            }
            return registry;
        }

        /** Requests the votes, and commits the branches that recovery then finds. Returns their number. */
        int commit() {
            return commit(branch -> true);
        }

        /** Like {@link #commit()}, while other transactions stay open. */
        void commitAlone() {
            commit(branch -> branch.transaction().equals(transaction));
        }

        private int commit(Predicate<BranchKey> selected) {
            var resource = bean(Databases.class).resource();
            inDoubt().stream()
                    .filter(selected)
                    .forEach(branch -> assertThat(resource.vote(branch).vote()).isEqualTo(Vote.PREPARED));
            List<BranchKey> prepared = inDoubt().stream().filter(selected).toList();
            prepared.forEach(
                    branch -> assertThat(resource.commit(branch).result()).isEqualTo(CommitResult.DONE));
            return prepared.size();
        }
    }

    /** Lists the held and the prepared branches. */
    List<BranchKey> inDoubt() {
        return bean(Databases.class).all().stream()
                .flatMap(database -> database.resource().inDoubt().stream())
                .map(branch -> branch.branch())
                .distinct()
                .toList();
    }

    /** Aborts all branches, and empties the tables. */
    void clear() {
        route = "main";
        inDoubt().forEach(bean(Databases.class).resource()::rollback);
        schemas.keySet().forEach(schema -> plain(schema).execute("delete from item"));
    }

    @Override
    public void close() throws Exception {
        context.close();
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }
}
