package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static dev.concordat.participant.statements.StatementsService.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.BranchSettings;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.connection.OutsideWrites;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.spring.properties.IndependentPackagesProperties;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.statements.StatementsService.Caller;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.AfterReturningAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests tenants that a wrapping DataSource chooses when a connection is borrowed, and resets when it is closed. */
abstract class TenantsContract {

    static final String RED = "second";
    static final String BLUE = "hidden";

    private final StatementsService service;
    final Caller caller;
    final ThreadLocal<String> tenant = ThreadLocal.withInitial(() -> RED);
    private final String current;
    JdbcTemplate jdbc;
    private TransactionTemplate local;

    enum Way {
        SET,
        PARAMETER,
        RESET_ALL,
        WITH_REQUEST_ID,
        SCHEMA,
        JDBC
    }

    TenantsContract(StatementsService service) {
        this.service = service;
        this.caller = service.new Caller();
        this.current = service.postgres
                ? "coalesce(current_setting('app.tenant', true), '')"
                : "coalesce(convert(@tenant using utf8mb4), '')";
        this.jdbc = service.jdbc;
        this.local = service.local;
    }

    @AfterEach
    void clear() {
        service.clear();
        service.mainPool.getHikariPoolMXBean().softEvictConnections();
    }

    static Stream<Arguments> waysAndPools() {
        return Stream.of(Way.values())
                .flatMap(way -> Stream.of("main", "manual", "declared").map(pool -> Arguments.of(way, pool)));
    }

    @ParameterizedTest
    @MethodSource("waysAndPools")
    @Tag("slow")
    void eachCallRunsAsItsTenantAndSeesItsWrites(Way way, String pool) throws Exception {
        use(way, pool);
        // InnoDB locks the gaps around equal keys that earlier cases have deleted.
        service.plain("main").execute("truncate table item");
        boolean bySchema = way == Way.SCHEMA || way == Way.JDBC;

        caller.call(() -> as(RED, () -> write("a")));
        caller.call(() -> as(BLUE, () -> write("b")));
        assertThatThrownBy(() -> caller.call(() -> as(RED, () -> write("a"))))
                .isInstanceOf(DuplicateKeyException.class);
        caller.call(() -> as(RED, () -> write("c")));
        caller.call(() -> assertThat(jdbc.queryForList(
                        "select left(name, 1) from item where substr(name, 2) = "
                                + (service.postgres ? current : "binary " + current) + " order by 1",
                        String.class))
                .containsExactly("a", "c"));

        assertThat(caller.commit()).isEqualTo(bySchema || pool.equals("declared") ? 2 : 1);
        if (bySchema) {
            assertThat(service.committed(RED)).containsExactly("a", "c");
            assertThat(service.committed(BLUE)).containsExactly("b");
        } else {
            assertThat(service.committed("main")).containsExactly("a" + RED, "b" + BLUE, "c" + RED);
        }
        assertThat(sessions()).noneMatch(session -> session.contains(RED) || session.contains(BLUE));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void poolKeepsItsSessionsAsTheyWere(Way way) throws Exception {
        use(way, "main");
        List<String> before = sessions();

        caller.call(() -> names(jdbc));
        caller.call(() -> write("a"));
        caller.call(() -> as(BLUE, () -> write("b")));
        caller.call(() -> write("c"));
        service.clear();

        assertThat(sessions()).containsExactlyInAnyOrderElementsOf(before);
    }

    @Test
    void tenantMayPassThroughABuiltInFunction() throws Exception {
        use(new DelegatingDataSource(service.dataSource("main")) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                if (service.postgres) {
                    on(connection)
                            .queryForList("select set_config('search_path', quote_ident(?), false)", tenant.get());
                } else {
                    on(connection).update("SET @tenant = NULLIF(?, '')", tenant.get());
                }
                return connection;
            }
        });

        caller.call(() -> as(RED, () -> write("a")));
        caller.call(() -> as(BLUE, () -> write("b")));
        caller.commit();

        assertThat(service.committed(service.postgres ? RED : "main")).contains(service.postgres ? "a" : "a" + RED);
        assertThat(service.committed(service.postgres ? BLUE : "main")).contains(service.postgres ? "b" : "b" + BLUE);
    }

    /** The class of such a proxy is in the pool's package. A schema needs no declaration. */
    @ParameterizedTest
    @EnumSource(names = {"SET", "SCHEMA", "JDBC"})
    void eachCallRunsAsTheTenantThatAnAspectChooses(Way way) throws Exception {
        boolean bySchema = way != Way.SET;
        use(new EnlistingDataSource(advise(way), declaring(bySchema ? Set.of() : Set.of("app.tenant", "@tenant"))));
        // InnoDB locks the gaps around equal keys that earlier cases have deleted.
        service.plain("main").execute("truncate table item");

        caller.call(() -> as(RED, () -> write("a")));
        caller.call(() -> as(BLUE, () -> write("b")));
        caller.commit();

        assertThat(service.committed(bySchema ? RED : "main")).contains(bySchema ? "a" : "a" + RED);
        assertThat(service.committed(bySchema ? BLUE : "main")).contains(bySchema ? "b" : "b" + BLUE);
    }

    /** Two connections for each of them would be the whole pool. */
    @ParameterizedTest
    @CsvSource({"SCHEMA, main", "JDBC, main", "SET, declared"})
    void transactionsWithSeveralTenantsDoNotExhaustThePool(Way way, String pool) throws Exception {
        use(way, pool);
        int count = service.mainPool.getMaximumPoolSize() / 2;
        CyclicBarrier allHoldOne = new CyclicBarrier(count);

        assertThat(service.concurrently(count, () -> {
                    String name = String.valueOf(Thread.currentThread().hashCode());
                    as(RED, () -> write(name + "a"));
                    allHoldOne.await(1, TimeUnit.MINUTES);
                    as(BLUE, () -> write(name + "b"));
                    as(RED, () -> write(name + "c"));
                }))
                .isEmpty();
    }

    /** Together they hold more connections than one pool allows. */
    @Test
    void tenantsWithPoolsOfTheirOwnDoNotWaitForEachOther() throws Exception {
        service.route = RED;
        int count = service.mainPool.getMaximumPoolSize() / 2;
        CyclicBarrier allHoldTwo = new CyclicBarrier(count);

        assertThat(service.concurrently(count, () -> {
                    String name = UUID.randomUUID().toString();
                    add(service.jdbc, name);
                    add(service.jdbc("routing"), name);
                    // A wait for room would last 30 s.
                    allHoldTwo.await(20, TimeUnit.SECONDS);
                }))
                .isEmpty();
    }

    @Test
    void workWithoutATenantHasNone() throws Exception {
        use(Way.SET, "main");
        caller.call(() -> write("a"));
        caller.call(() -> assertThat(tenantOf(service.jdbc)).isEmpty());
        caller.call(() -> assertThat(tenantOf(jdbc)).isEqualTo(RED));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tenantSurvivesNestedWorkOfAnother(boolean insideTransaction) throws Exception {
        DataSource source = insideTransaction ? service.dataSource("main") : use(Way.SET, "main");
        service.global(() -> {
            try (Connection outer = source.getConnection()) {
                outer.setAutoCommit(false);
                if (insideTransaction) {
                    on(outer).execute(setLocal(RED));
                }
                add(on(outer), "a");
                tenant.set(BLUE);
                try (Connection inner = source.getConnection()) {
                    inner.setAutoCommit(false);
                    if (insideTransaction) {
                        on(inner).execute(setLocal(BLUE));
                    }
                    assertThat(tenantOf(on(inner))).isEqualTo(BLUE);
                    inner.commit();
                    inner.setAutoCommit(true);
                }
                assertThat(tenantOf(on(outer))).isEqualTo(RED);
                outer.commit();
                outer.setAutoCommit(true);
            }
        });
    }

    /** As under open-in-view. The first round finds the original values unknown. */
    @Test
    void connectionKeepsItsTenantAcrossGlobalTransactions() throws Exception {
        DataSource source = use(Way.PARAMETER, "main");
        for (String round : List.of("a", "b")) {
            try (Connection connection = source.getConnection()) {
                jdbc = on(connection);
                service.global(() -> write(round + 1));
                assertThat(tenantOf(jdbc)).isEqualTo(RED);
                service.global(() -> write(round + 2));
            }
            assertThat(sessions()).noneMatch(session -> session.contains(RED));
        }
        assertThat(service.committed("main")).hasSize(4).allMatch(name -> name.endsWith(RED));
    }

    @Test
    void tenantThatALocalTransactionSetsStaysWithItsConnection() throws Exception {
        DataSource source = use(Way.SET, "main");
        caller.call(() -> {
            try (Connection connection = source.getConnection()) {
                connection.setAutoCommit(false);
                choose(Way.PARAMETER, connection, BLUE);
                connection.commit();
                connection.setAutoCommit(true);
                assertThat(tenantOf(on(connection))).isEqualTo(BLUE);
            }
        });
    }

    @Test
    void builtInSettingThatFollowsAQueryEndsWithItsReset() throws Exception {
        String show = service.postgres ? "show timezone" : "select @@time_zone";
        String original = jdbc.queryForObject(show, String.class);
        caller.call(() -> {
            try (Connection connection = service.dataSource("main").getConnection()) {
                names(on(connection));
                execute(connection, "set timezone = 'Asia/Tokyo'", "set time_zone = '+09:00'");
                add(on(connection), "a");
                execute(connection, "reset timezone", "set time_zone = default");
            }
        });

        caller.call(() -> assertThat(jdbc.queryForObject(show, String.class)).isEqualTo(original));
    }

    @Test
    void settingOnAConnectionOfItsOwnLastsForTheCall() throws Exception {
        for (String name : List.of(RED, BLUE)) {
            caller.call(() -> {
                assertThat(tenantOf(jdbc)).isEmpty();
                jdbc.execute(setLocal(name).replace("local ", ""));
                write("a");
            });
        }
        caller.commit();

        assertThat(service.committed("main")).containsExactly("a" + BLUE, "a" + RED);
        assertThat(sessions()).noneMatch(session -> session.contains(RED) || session.contains(BLUE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void setCatalogBeforeEachStatementCostsNoConnection(boolean autoCommit) throws Exception {
        List<String> before = sessions();
        for (String call : List.of("a", "b")) {
            caller.call(() -> {
                try (Connection connection = service.dataSource("main").getConnection()) {
                    connection.setAutoCommit(autoCommit);
                    for (int i = 0; i < 3; i++) {
                        connection.setCatalog(schema(BLUE));
                        add(on(connection), call + i);
                    }
                    connection.setAutoCommit(true);
                }
            });
        }
        service.clear();

        assertThat(sessions()).containsExactlyInAnyOrderElementsOf(before);
    }

    void as(String name, Runnable work) {
        tenant.set(name);
        try {
            local.executeWithoutResult(status -> work.run());
        } finally {
            tenant.remove();
        }
    }

    void write(String name) {
        jdbc.update("insert into item (name) values (concat('" + name + "', " + current + "))");
    }

    String tenantOf(JdbcTemplate template) {
        return String.valueOf(template.queryForObject("select " + current, String.class));
    }

    String setLocal(String name) {
        return (service.postgres ? "set local app.tenant = '" : "set @tenant = '") + name + "'";
    }

    private String schema(String name) {
        return Objects.requireNonNull(service.schemas.get(name)).name();
    }

    static JdbcTemplate on(Connection connection) {
        return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    }

    private List<String> sessions() throws SQLException {
        return service.queryEachSession(
                service.postgres
                        ? "select concat(pg_backend_pid(), current_schema(), " + current + ")"
                        : "select concat_ws('', connection_id(), database(), convert(@tenant using ascii))");
    }

    /** The pool {@code declared} lies behind the wrapper, so that the starter does not see the wrapper's SQL. */
    DataSource use(Way way, String pool) {
        return use(
                pool.equals("declared")
                        ? new EnlistingDataSource(
                                wrap(way, service.mainPool), declaring(Set.of("app.tenant", "@tenant")))
                        : wrap(way, service.dataSource(pool)));
    }

    /** Uses the main pool without a wrapper. */
    void usePool(Set<String> declared) {
        use(new EnlistingDataSource(service.mainPool, declaring(declared)));
    }

    DataSource use(DataSource source) {
        jdbc = new JdbcTemplate(source);
        local = new TransactionTemplate(new JdbcTransactionManager(source));
        return source;
    }

    BranchEnlistment declaring(Set<String> names) {
        return new BranchEnlistment(
                        () -> service.bean(BranchSettings.class),
                        () -> service.bean(Databases.class),
                        () -> service.bean(DeferredCallbacks.class),
                        () -> service.bean(OutsideWrites.class),
                        IndependentPackagesProperties.read(new StandardEnvironment()))
                .declareSettings(names);
    }

    /** Returns the main pool behind an aspect that chooses the tenant. */
    DataSource advise(Way way) {
        ProxyFactory proxy = new ProxyFactory(service.mainPool);
        proxy.setProxyTargetClass(true);
        proxy.addAdvice((AfterReturningAdvice) (result, method, arguments, target) -> {
            if (result instanceof Connection connection) {
                choose(way, connection, tenant.get());
            }
        });
        return (DataSource) proxy.getProxy();
    }

    DataSource wrap(Way way, DataSource pool) {
        return new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                choose(way, connection, tenant.get());
                return (Connection) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                            if (method.getName().equals("close") && !connection.isClosed()) {
                                reset(way, connection);
                            }
                            return AopUtils.invokeJoinpointUsingReflection(connection, method, arguments);
                        });
            }
        };
    }

    private void choose(Way way, Connection connection, String name) throws SQLException {
        switch (way) {
            case SET, RESET_ALL ->
                execute(connection, "SET app.tenant = '" + name + "'", "SET @tenant = '" + name + "'");
            case PARAMETER -> {
                if (service.postgres) {
                    on(connection).queryForList("select set_config(?, ?, false)", "app.tenant", name);
                } else {
                    on(connection).update("set @tenant = ?", name);
                }
            }
            case WITH_REQUEST_ID -> {
                choose(Way.SET, connection, name);
                execute(
                        connection,
                        "set app.request = '" + UUID.randomUUID() + "'; set time zone 'UTC'",
                        "set @request = '" + UUID.randomUUID() + "'");
            }
            case SCHEMA -> execute(connection, "set search_path to " + name, "use " + schema(name));
            case JDBC -> setSchema(connection, schema(name));
        }
    }

    private void reset(Way way, Connection connection) throws SQLException {
        switch (way) {
            case SET, PARAMETER, WITH_REQUEST_ID -> execute(connection, "reset app.tenant", "set @tenant = null");
            case RESET_ALL -> execute(connection, "reset all", "set @tenant = null, time_zone = default");
            case SCHEMA -> execute(connection, "reset search_path", "use " + schema("main"));
            case JDBC -> setSchema(connection, service.postgres ? "public" : schema("main"));
        }
    }

    private void setSchema(Connection connection, String schema) throws SQLException {
        if (service.postgres) {
            connection.setSchema(schema);
        } else {
            connection.setCatalog(schema);
        }
    }

    private void execute(Connection connection, String postgres, String mySql) throws SQLException {
        JdbcFixture.execute(connection, service.postgres ? postgres : mySql);
    }
}
