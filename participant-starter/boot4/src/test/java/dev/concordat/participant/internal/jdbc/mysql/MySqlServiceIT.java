package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.adapter.flyway.FlywayLocationPostProcessor;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.testapp.Letter;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.PostgresServer;
import jakarta.persistence.EntityManager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.incrementer.AbstractColumnMaxValueIncrementer;
import org.springframework.jdbc.support.incrementer.DataFieldMaxValueIncrementer;
import org.springframework.jdbc.support.incrementer.MySQLIdentityColumnMaxValueIncrementer;
import org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests whole services: their startup, their migrations, and several products in one transaction. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("mysql")
class MySqlServiceIT {

    private static final String NOTE = "create table note (text varchar(64) primary key)";

    private final MySqlServer server = MySqlServer.shared();
    private final StubCoordinator coordinator = new StubCoordinator();
    private final Database database = server.createDatabase();

    interface Notes {
        @Insert("insert into note (text) values (#{text})")
        void write(String text);
    }

    @AfterEach
    void stop() {
        coordinator.close();
    }

    private static JdbcTemplate plain(Database database) {
        return new JdbcTemplate(JdbcFixture.dataSource(database));
    }

    private static List<String> texts(Database database, String table) {
        return plain(database).query("select text from " + table + " order by 1", (row, number) -> row.getString(1));
    }

    @Test
    void oneTransactionSpansPostgresAndBothDriversByJdbcJpaAndMyBatis(CapturedOutput output) throws Exception {
        Database postgres = PostgresServer.shared().createDatabase();
        Database letters = MySqlDriver.MARIADB.of(database);
        Database notes = MySqlDriver.MYSQL.of(server.createDatabase());
        plain(postgres).execute(NOTE);
        plain(notes).execute(NOTE);
        plain(notes).execute("create table old_log (i int) engine = MyISAM");
        plain(letters).execute("create table Letter (id bigint primary key, text varchar(64))");
        Map<String, Database> all = Map.of("postgres", postgres, "letters", letters, "notes", notes);
        List<BranchKey> kept;
        try (MySqlService service = new MySqlService(coordinator, all)) {
            LocalContainerEntityManagerFactoryBean jpa = jpa(service.dataSource("letters"));
            EntityManager entities =
                    SharedEntityManagerCreator.createSharedEntityManager(jpa.getNativeEntityManagerFactory());
            TransactionTemplate inJpa =
                    new TransactionTemplate(new JpaTransactionManager(jpa.getNativeEntityManagerFactory()));
            Notes mapper = mapper(service.dataSource("notes"));
            TransactionTemplate inNotes =
                    new TransactionTemplate(new JdbcTransactionManager(service.dataSource("notes")));
            Consumer<String> work = text -> {
                service.execute("postgres", "insert into note values ('" + text + "')");
                inJpa.executeWithoutResult(status -> entities.persist(new Letter(text.length(), text)));
                inNotes.executeWithoutResult(status -> mapper.write(text));
            };

            service.send(Order.ABORT, service.call(() -> work.accept("aborted")));
            kept = service.call(() -> work.accept("kept"));
            assertThatThrownBy(() -> Callee.prepareEarly(newKey("1"), () -> mapper.write("auto-commit")))
                    .hasStackTraceContaining("put @Transactional on the method");
            jpa.destroy();
        }
        assertThat(kept).hasSize(3);
        assertThat(texts(notes, "note")).isEmpty();

        try (MySqlService restarted = new MySqlService(coordinator, all)) {
            restarted.send(Order.COMMIT, kept);
            assertThat(restarted.databases().resource().inDoubt()).isEmpty();
        }

        assertThat(List.of(texts(postgres, "note"), texts(letters, "Letter"), texts(notes, "note")))
                .containsOnly(List.of("kept"));
        assertThat(output).contains("old_log (MyISAM)").doesNotContain("connects to a different database");
    }

    /** One unpadded name in the binary log, such as that of the trial branch, would endanger the other users' names. */
    @Test
    void padsEveryNameThatIsPrepared() {
        plain(database).execute(NOTE);
        JdbcTemplate admin = plain(server.admin());
        admin.execute("set global log_output = 'TABLE', general_log = on");
        try (MySqlService service = new MySqlService(coordinator, Map.of("db", database))) {
            service.send(Order.COMMIT, service.call(() -> service.execute("db", "insert into note values ('a')")));
        } finally {
            admin.execute("set global general_log = off, log_output = default");
        }

        assertThat(admin.queryForList(
                        "select convert(argument using utf8mb4) from mysql.general_log"
                                + " where argument like '%xa prepare %' and user_host like ?",
                        String.class, "%[" + database.user() + "]%"))
                .hasSize(2)
                .allMatch(sql -> sql.matches("(?s).*xa prepare '~[^']{63}','~[^']{63}',2147483647.*"));
        assertThat(texts(database, "note")).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void incrementersDoNotRepeatNumbersAfterAnAbort(boolean lazy) {
        plain(database).execute(NOTE);
        plain(database).execute("create table counter as select 0 as id");
        plain(database).execute("create table identities (id int auto_increment primary key)");
        try (MySqlService service = new MySqlService(coordinator, Map.of("db", database))) {
            DataSource dataSource = service.dataSource("db");
            DataSource source = lazy ? new LazyConnectionDataSourceProxy(dataSource) : dataSource;
            TransactionTemplate local = new TransactionTemplate(new JdbcTransactionManager(dataSource));
            for (PrepareMode mode : PrepareMode.values()) {
                for (AbstractColumnMaxValueIncrementer incrementer : List.of(
                        new MySQLMaxValueIncrementer(source, "counter", "id"),
                        new MySQLIdentityColumnMaxValueIncrementer(dataSource, "identities", "id"))) {
                    incrementer.setCacheSize(3);
                    DataFieldMaxValueIncrementer bean = service.asBean(DataFieldMaxValueIncrementer.class, incrementer);
                    List<Integer> numbers = new ArrayList<>();

                    Callee.call(
                            newKey("1"),
                            TestRules.of(mode),
                            () -> local.executeWithoutResult(status -> {
                                numbers.add(bean.nextIntValue());
                                new JdbcTemplate(dataSource).update("insert into note values ('aborted')");
                            }));
                    service.send(
                            Order.ABORT,
                            service.databases().all().get(0).resource().inDoubt().stream()
                                    .map(found -> found.branch())
                                    .toList());
                    Stream.generate(bean::nextIntValue).limit(5).forEach(numbers::add);

                    assertThat(numbers).as("%s, %s", incrementer, mode).doesNotHaveDuplicates();
                }
            }
        }
        assertThat(texts(database, "note")).isEmpty();
    }

    private static LocalContainerEntityManagerFactoryBean jpa(DataSource dataSource) {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(dataSource);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of(Letter.class.getName()));
        jpa.afterPropertiesSet();
        return jpa;
    }

    private static Notes mapper(DataSource dataSource) throws Exception {
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(dataSource);
        SqlSessionTemplate session = new SqlSessionTemplate(Objects.requireNonNull(factory.getObject()));
        session.getConfiguration().addMapper(Notes.class);
        return session.getMapper(Notes.class);
    }

    @ParameterizedTest
    @CsvSource({
        "spring.flyway.enabled=true, spring.flyway.locations=classpath:db/participant-flyway",
        "spring.liquibase.enabled=true, spring.liquibase.change-log=classpath:db/participant-liquibase/concordat-fence.xml"
    })
    void applicationsMigrationToolCreatesAUsableFence(String enabled, String location) {
        try (MySqlService service = new MySqlService(
                coordinator,
                Map.of("orders", database),
                enabled,
                location,
                "concordat.participant.initialize-schema=never")) {
            plain(database).execute(NOTE);

            service.send(Order.COMMIT, service.call(() -> service.execute("orders", "insert into note values ('a')")));

            assertThat(plain(database).queryForList("select kind from concordat_fence", String.class))
                    .containsExactly("work");
        }
    }

    @Test
    void flywayBeanThatMigratesInItsInitMethodGetsTheDialectsScript() {
        new ApplicationContextRunner()
                .withBean(FlywayLocationPostProcessor.class)
                .withBean(
                        Flyway.class,
                        () -> Flyway.configure()
                                .dataSource(database.url(), database.user(), database.password())
                                .locations("classpath:db/participant-flyway")
                                .load(),
                        definition -> definition.setInitMethodName("migrate"))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(plain(database).queryForList("select kind from concordat_fence"))
                .isEmpty();
    }

    @Test
    void preparedBranchIsFinishedBeforeAMigrationAltersItsTable(@TempDir Path migrations) throws IOException {
        try (XaFixture before = new XaFixture(database)) {
            BranchKey prepared = before.prepare("a");
            String outcomes = "{\"outcomes\":[{\"transaction\":\"" + prepared.transaction()
                    + "\",\"branch\":\"1\",\"outcome\":\"commit\"}]}";
            coordinator.respondWith(request -> request.path().endsWith("outcomes")
                    ? new StubCoordinator.Response(200, outcomes)
                    : StubCoordinator.committing(request));
        }
        Files.writeString(
                migrations.resolve("V2__more.sql"), "set lock_wait_timeout = 1; alter table note add more int;");

        new MySqlService(
                        coordinator,
                        Map.of("orders", database),
                        "spring.flyway.enabled=true",
                        "spring.flyway.baseline-on-migrate=true",
                        "spring.flyway.locations=filesystem:" + migrations,
                        "concordat.recovery.grace=0s",
                        "concordat.recovery.start-wait=60s")
                .close();

        assertThat(plain(database).queryForList("select text from note where more is null", String.class))
                .containsExactly("a");
    }

    private List<Diagnosis> findings(Database unfit) {
        Throwable thrown = catchThrowable(() -> new MySqlService(coordinator, Map.of("orders", unfit)).close());
        while (thrown != null && !(thrown instanceof UnfitDatabaseException)) {
            thrown = thrown.getCause();
        }
        return thrown == null ? List.of() : ((UnfitDatabaseException) thrown).findings();
    }

    @Test
    void userWhoCannotCreateTheFenceGetsSqlThatMakesTheServiceStart() {
        server.execute(
                "revoke all on " + database.name() + ".* from " + database.user(),
                "create table " + database.name() + ".own (i int primary key)",
                "grant select on " + database.name() + ".own to " + database.user());

        String remedy = findings(database).get(0).remedy();
        server.execute(remedy.substring(remedy.indexOf("use `"), remedy.lastIndexOf(';'))
                .split(";"));

        assertThat(findings(database)).isEmpty();
    }

    @Test
    void emptySchemaWaitsForItsMigrationsOnlyIfTheUserMayCreateTheFence() {
        Database empty = server.createDatabase();
        String schema = empty.name() + ".*";

        server.execute("revoke create on " + schema + " from " + empty.user());
        assertThat(findings(empty))
                .singleElement()
                .extracting(Diagnosis::remedy)
                .asString()
                .containsIgnoringCase("create table");

        server.execute("grant create on " + schema + " to " + empty.user());
        assertThat(findings(empty)).isEmpty();
    }

    @Test
    void missingPrivilegeAndBoundTransactionsStopTheStartOnMySql() {
        assumeFalse(server.isMariaDb());
        server.execute("set global xa_detach_on_prepare = OFF");
        try {
            assertThat(findings(database))
                    .singleElement()
                    .extracting(Diagnosis::remedy)
                    .asString()
                    .contains("xa_detach_on_prepare = ON");
        } finally {
            server.execute("set global xa_detach_on_prepare = ON");
        }

        server.execute("revoke xa_recover_admin on *.* from " + database.user());

        assertThat(findings(database))
                .singleElement()
                .extracting(Diagnosis::remedy)
                .asString()
                .contains("GRANT XA_RECOVER_ADMIN ON *.* TO `" + database.user());
    }
}
