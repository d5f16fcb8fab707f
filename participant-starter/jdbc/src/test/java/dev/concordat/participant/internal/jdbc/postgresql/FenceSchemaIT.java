package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.MissingFenceException;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests the starter's own creation of the fence table. */
@Tag("postgresql")
class FenceSchemaIT {

    private static final int INSTANCES = 8;

    private final Database database = PostgresServer.shared().createDatabase();
    private final DriverManagerDataSource owner =
            new DriverManagerDataSource(database.url(), database.user(), database.password());
    private final JdbcTemplate jdbc = new JdbcTemplate(owner);

    @Test
    void missingTableIsCreatedOnce() throws Exception {
        FenceStore schema = new PostgresDialect().fence(owner);

        assertThat(schema.create()).isTrue();
        assertThat(schema.create()).isFalse();
        assertThat(indexes()).contains("concordat_fence_pkey", "concordat_fence_created_at");
    }

    @Test
    void existingTableIsUnchanged() throws Exception {
        jdbc.execute("create table concordat_fence (somebody_elses text)");

        assertThat(new PostgresDialect().fence(owner).create()).isFalse();
        assertThat(indexes()).isEmpty();
    }

    @Test
    void severalInstancesCreateTheTableConcurrently() throws Exception {
        createConcurrently(() -> new PostgresDialect().fence(owner).create());
    }

    @Test
    void toleratesAConcurrentScriptThatIgnoresTheLock() throws Exception {
        int[] turn = {0};
        createConcurrently(() -> {
            boolean foreign;
            synchronized (turn) {
                foreign = turn[0]++ % 2 == 0;
            }
            if (!foreign) {
                new PostgresDialect().fence(owner).create();
                return null;
            }
            try {
                jdbc.execute(PostgresFenceSchema.sql());
            } catch (org.springframework.dao.DataAccessException lost) {
                // How a foreign script handles losing the race is not under test.
                return lost;
            }
            return null;
        });
    }

    private void createConcurrently(java.util.concurrent.Callable<?> creation) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(INSTANCES);
        try {
            for (int round = 0; round < 5; round++) {
                jdbc.execute("drop table if exists concordat_fence");
                CountDownLatch go = new CountDownLatch(1);
                List<Future<?>> all = new ArrayList<>();
                for (int instance = 0; instance < INSTANCES; instance++) {
                    all.add(threads.submit(() -> {
                        go.await();
                        return creation.call();
                    }));
                }
                go.countDown();
                for (Future<?> one : all) {
                    one.get(30, TimeUnit.SECONDS);
                }
                assertThat(indexes()).hasSize(2);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void roleWithoutCreatePrivilegeGetsSqlThatFixesIt() throws Exception {
        // Not in public, which the database's owner does not own before PostgreSQL 15.
        jdbc.execute("create schema locked; revoke create on schema locked from current_user");
        jdbc.execute("alter database " + database.name() + " set search_path = locked");

        MissingFenceException missing = catchThrowableOfType(
                MissingFenceException.class,
                () -> new PostgresDialect().fence(owner).create());

        assertThat(missing).hasMessageContaining("the role " + database.user() + " cannot create it");
        assertThat(missing.remedySql())
                .contains("create table if not exists concordat_fence")
                .contains("grant select, insert, delete on concordat_fence to \"" + database.user() + "\"");
        jdbc.execute("grant create on schema locked to current_user");
        jdbc.execute(missing.remedySql());
        jdbc.execute("revoke create on schema locked from current_user");
        assertThat(new PostgresDialect().fence(owner).create()).isFalse();
    }

    @Test
    void flywayMigrationCreatesTheSameTable() throws Exception {
        String own = new ClassPathResource(PostgresFenceSchema.SCRIPT)
                .getContentAsString(java.nio.charset.StandardCharsets.UTF_8);
        String flyway = new ClassPathResource("db/participant-flyway/R__concordat_fence.sql")
                .getContentAsString(java.nio.charset.StandardCharsets.UTF_8);

        assertThat(flyway).endsWith(own);
    }

    private List<String> indexes() {
        return jdbc
                .queryForList("select indexname from pg_indexes where tablename = 'concordat_fence'", String.class)
                .stream()
                .map(String::valueOf)
                .toList();
    }
}
