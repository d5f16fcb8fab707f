package dev.concordat.participant.testapp;

import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import dev.concordat.verification.support.WarmContexts;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;

/** The test application, running on its own database with the recommended settings. */
public final class RunningNotes implements AutoCloseable {

    /**
     * Excluded unless {@code spring.autoconfigure.exclude} is given, because matching its aspects against every bean
     * takes half of the startup time.
     */
    public static final String RESILIENCE4J =
            ImportCandidates.load(AutoConfiguration.class, RunningNotes.class.getClassLoader()).getCandidates().stream()
                    .filter(name -> name.startsWith("io.github.resilience4j."))
                    .collect(Collectors.joining(","));

    private final Database database;
    private final ConfigurableApplicationContext context;
    private final ServiceClient client;

    private RunningNotes(Database database, ConfigurableApplicationContext context) {
        this.database = database;
        this.context = context;
        this.client = new ServiceClient(context);
    }

    /** Starts the application with additional {@code name=value} properties. */
    public static RunningNotes start(String participant, StubCoordinator coordinator, String... properties) {
        return start(PostgresServer.shared().createDatabase(), participant, coordinator, properties);
    }

    /** Starts the application on an existing database. */
    public static RunningNotes start(
            Database database, String participant, StubCoordinator coordinator, String... properties) {
        return start(NotesApplication.class, database, participant, coordinator, properties);
    }

    /** Starts another application on the same tables. */
    public static RunningNotes start(
            Class<?> application,
            Database database,
            String participant,
            StubCoordinator coordinator,
            String... properties) {
        execute(database, "create table if not exists note (text text primary key)");
        execute(
                database,
                "create table if not exists strict_note (text text, unique (text) deferrable initially deferred)");
        execute(database, "create table if not exists letter (id bigint primary key, text text)");
        execute(
                database,
                "create table if not exists card (id bigint generated always as identity primary key, text text)");
        return startWithoutTables(application, database, participant, coordinator, properties);
    }

    /** Starts an application that has tables of its own, on any kind of database. */
    public static RunningNotes startWithoutTables(
            Class<?> application,
            Database database,
            String participant,
            StubCoordinator coordinator,
            String... properties) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("server.port", "0");
        all.put("spring.main.banner-mode", "off");
        all.put("spring.application.name", participant);
        all.put("spring.autoconfigure.exclude", RESILIENCE4J);
        all.put("spring.datasource.url", database.url());
        all.put("spring.datasource.username", database.user());
        all.put("spring.datasource.password", database.password());
        all.put("spring.jpa.open-in-view", "false");
        // Journeys runs work without a local transaction, so that each test can begin its own.
        all.put("concordat.participant.missing-transactional", "allow");
        all.put("concordat.coordinator.urls", coordinator.url());
        // The stub leaves many outcomes open.
        all.put("concordat.callbacks.shutdown-patience", "1s");
        all.put("concordat.coordinator.decision-budget", "3s");
        all.put("concordat.recovery.grace", "1h");
        for (String property : properties) {
            int equals = property.indexOf('=');
            all.put(property.substring(0, equals), property.substring(equals + 1));
        }
        String[] arguments = all.entrySet().stream()
                .map(property -> "--" + property.getKey() + "=" + property.getValue())
                .toArray(String[]::new);
        return new RunningNotes(
                database,
                new SpringApplicationBuilder(application)
                        .contextFactory(new WarmContexts())
                        .web(WebApplicationType.SERVLET)
                        .run(arguments));
    }

    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    /** Creates an object with the advice of a bean, which the context does not list. */
    public <T> T create(Class<T> type) {
        return context.getAutowireCapableBeanFactory().createBean(type);
    }

    public Database database() {
        return database;
    }

    public ServiceClient client() {
        return client;
    }

    public int port() {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    public String url(String path) {
        return "http://127.0.0.1:" + port() + path;
    }

    /** Returns the committed notes. */
    public List<String> notes() {
        return query("select text from note order by text");
    }

    /** Prepared transactions in this database. */
    public List<String> prepared() {
        return query("select gid from pg_prepared_xacts where database = current_database() order by gid");
    }

    /** Returns the prepared transactions and the sessions of the held branches. */
    public List<String> unfinished() {
        return query("select gid from pg_prepared_xacts where database = current_database() union all"
                + " select application_name from pg_stat_activity where datname = current_database()"
                + " and application_name like 'held %' and state like 'idle in transaction%'");
    }

    /** Commits the prepared transactions, and returns the notes that this adds. */
    public List<String> commitPrepared() {
        List<String> before = notes();
        prepared().forEach(gid -> execute("commit prepared '" + gid + "'"));
        return notes().stream().filter(note -> !before.contains(note)).toList();
    }

    /** Fence rows, as {@code branch kind}. */
    public List<String> fence() {
        return query("select branch || ' ' || kind from concordat_fence order by 1");
    }

    /** The first column of a query. */
    public List<String> query(String sql) {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(String.valueOf(rows.getString(1)));
            }
            return values;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    public void execute(String sql) {
        execute(database, sql);
    }

    private static void execute(Database database, String sql) {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Aborts the branches that got no decision, whose locks would block {@link #clear} until their deadline. */
    public void abortUnfinished() {
        PhaseTwo phaseTwo = bean(PhaseTwo.class);
        bean(ResourceRegistry.class).inDoubt().forEach(open -> phaseTwo.executeNow(Order.ABORT, open.branch()));
    }

    /** Empties the tables and removes the prepared transactions. */
    public void clear() {
        prepared().forEach(gid -> execute("rollback prepared '" + gid + "'"));
        execute("truncate note, strict_note, concordat_fence");
        bean(CommitListener.class).received().clear();
    }

    @Override
    public void close() {
        context.close();
    }
}
