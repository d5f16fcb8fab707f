package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PlanCost;
import dev.concordat.verification.support.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.asm.ClassReader;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/**
 * Tests that the starter's catalog queries are too cheap to be JIT-compiled, and wait for no lock on the application's
 * tables.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("postgresql")
class CatalogQueriesIT {

    private static final int CONSTANT_STRING = 8;

    /** Excludes fragments of concatenations, which end in a quote or a blank or contain a javac placeholder. */
    private static final Pattern CATALOG_QUERY =
            Pattern.compile("(?s)(?!.*[\\x01;])(select|with) .*(\\bpg_|to_regclass).*[^' (]");

    private final Database database =
            JdbcFixture.withShortTimeout(PostgresServer.shared().createDatabase());
    private final JdbcFixture fixture = new JdbcFixture(database).withTables();

    @BeforeAll
    void createSchema() {
        fixture.execute("""
                insert into note values ('row');
                create table report (n int);
                create materialized view totals as select count(*) from report;
                create view plain as select n from report;
                create view "Calling" as select pg_notify('channel', 'x')::text from report;
                create view layered as select * from "Calling";
                create view dynamic as select query_to_xml('select pg_notify(''channel'', ''x'')', true, true, '');
                create function counts() returns bigint return (select count(*) from report);
                create function announces() returns bigint return (select count(*) from layered);
                do $$ begin for i in 1..500 loop
                  execute format('create view filler_%s as select 1', i);
                end loop; end $$;
                analyze""");
    }

    @Test
    void everyCatalogQueryCostsLessThanHalfOfTheJitThreshold() throws Exception {
        Set<String> queries = catalogQueries();
        // This one reads no catalog, and explaining it requires a privilege.
        queries.removeIf(sql -> sql.contains("pg_create_restore_point"));
        // These are built from templates.
        queries.removeIf(sql -> sql.contains("%s"));
        queries.addAll(Set.of(ChangedRelations.LOCKED, ChangedRelations.ALL));
        assertThat(queries).contains(LockInspector.WAITS).hasSizeGreaterThan(10);

        try (Connection connection = database.connect()) {
            assertThat(queries)
                    .allSatisfy(sql ->
                            assertThat(PlanCost.generic(connection, sql)).isLessThan(PlanCost.JIT_THRESHOLD / 2));
        }
    }

    @Test
    void theLockQueryStaysCheapForManyBackends() throws SQLException {
        String backends =
                IntStream.range(0, 1_000).mapToObj(String::valueOf).collect(Collectors.joining(",", "'{", "}'"));

        try (Connection connection = database.connect()) {
            assertThat(PlanCost.of(connection, LockInspector.WAITS.replace("?", backends)))
                    .isLessThan(PlanCost.JIT_THRESHOLD / 2);
        }
    }

    @Test
    void notifyingViewsAndFunctionsAreFoundWhileTheirTablesAreLocked() throws SQLException {
        try (Connection maintenance = database.connect()) {
            lockTheViews(maintenance);

            FunctionEffects functions = new FunctionEffects(fixture.plain(), System::nanoTime);

            assertThat(Set.of("totals", "plain", "\"Calling\"", "layered", "dynamic", "counts()", "announces()"))
                    .filteredOn(name -> functions.mayNotify("select * from " + name))
                    .containsExactlyInAnyOrder("\"Calling\"", "layered", "dynamic", "announces()");
        }
    }

    @Test
    void lockTimeoutAppliesWhileAViewIsLocked() throws SQLException {
        JdbcFixture fresh = new JdbcFixture(database).withLockTimeout(Duration.ofMillis(300));
        try (Connection other = database.connect()) {
            lockTheViews(other);
            JdbcFixture.execute(other, "update note set text = 'held'");

            assertThatThrownBy(() ->
                            fresh.inBranch(branch -> JdbcFixture.execute(branch, "update note set text = 'mine'")))
                    .hasMessageContaining("lock-timeout")
                    .hasMessageContaining("note");
        }
    }

    private static void lockTheViews(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        JdbcFixture.execute(connection, "refresh materialized view totals; truncate report");
    }

    /** The string constants of the starter's classes, so that a new query is covered without being listed here. */
    private static Set<String> catalogQueries() throws IOException, SQLException {
        Set<String> queries = new TreeSet<>();
        String classes = LockInspector.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString();
        String root = classes.endsWith(".jar") ? "jar:" + classes + "!/" : classes;
        for (Resource file : new PathMatchingResourcePatternResolver().getResources(root + "dev/**/*.class")) {
            try (InputStream bytes = file.getInputStream()) {
                addQueries(new ClassReader(bytes), queries);
            }
        }
        // This one is assembled at run time.
        ScriptedDatabase recorder = new ScriptedDatabase("app").withIdentity(1, "app", false);
        try (Connection connection = recorder.getConnection()) {
            new Dialects().metadata(connection);
        }
        queries.addAll(recorder.sent());
        return queries;
    }

    private static void addQueries(ClassReader type, Set<String> queries) {
        char[] buffer = new char[type.getMaxStringLength()];
        for (int index = 1; index < type.getItemCount(); index++) {
            int offset = type.getItem(index);
            if (offset > 0 && type.readByte(offset - 1) == CONSTANT_STRING) {
                String text = (String) type.readConst(index, buffer);
                if (CATALOG_QUERY.matcher(text).matches()) {
                    queries.add(text);
                }
            }
        }
    }
}
