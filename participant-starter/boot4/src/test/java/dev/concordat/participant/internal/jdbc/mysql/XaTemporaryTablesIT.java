package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** Tests temporary tables in MariaDB, which reports them like writes to non-transactional tables. */
@Timeout(120)
@Tag("slow")
class XaTemporaryTablesIT {

    private static final List<String> COPY = List.of(
            "create temporary table scratch (text varchar(64)) engine = InnoDB",
            "insert into scratch values ('a')",
            "insert into note (text) select text from scratch",
            "drop temporary table scratch");

    private final Database database = MySqlServer.shared().createDatabase();
    private final XaFixture fixture = new XaFixture(database);

    @Entity(name = "Vehicle")
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Vehicle {
        @Id
        long id;

        int price;
    }

    @Entity(name = "Truck")
    static class Truck extends Vehicle {
        int axles;
    }

    @BeforeAll
    static void requireMariaDb() {
        assumeTrue(MySqlServer.shared().isMariaDb());
    }

    @AfterEach
    void close() {
        fixture.clear();
        fixture.close();
    }

    private void createJournal() {
        fixture.plain.batchUpdate(
                "create table journal (i int) engine = MyISAM",
                "create table logged (i int)",
                "create trigger logging after insert on logged for each row insert into journal values (1)",
                "create view entries as select i from journal",
                "create procedure logs() insert into journal values (1)");
    }

    private static void assertAtomic(XaFixture service, List<String> statements) {
        for (Order order : List.of(Order.ABORT, Order.COMMIT)) {
            BranchKey key = newKey("1");
            service.branch(key, () -> statements.forEach(service.jdbc::execute));
            assertThat(service.notes()).isEmpty();
            service.send(order, key);
        }
        assertThat(service.notes()).containsExactly("a");
    }

    private static void assertRefused(XaFixture service, String sql) {
        assertThatThrownBy(() -> service.branch(newKey("1"), () -> {
                    COPY.forEach(service.jdbc::execute);
                    service.jdbc.execute(sql);
                }))
                .hasMessageContainingAll("temporary table", "non-transactional", "journal");
        assertThat(service.inDoubt()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(MySqlDriver.class)
    void branchIsAtomicDespiteAnUnrelatedNonTransactionalTable(MySqlDriver driver) {
        createJournal();
        try (XaFixture service = new XaFixture(driver.of(database))) {
            assertAtomic(service, COPY);
        }
    }

    @Test
    void procedureMayUseATemporaryTable() {
        fixture.plain.execute("create procedure copies() begin " + String.join("; ", COPY) + "; end");

        assertAtomic(fixture, List.of("call copies()"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "call LOGS()",
                "insert into `logged` values (1)",
                "insert into entries values (1)",
                "update note, journal set i = 2",
                "execute immediate concat('call lo', 'gs()')"
            })
    void temporaryTableDoesNotHideANonTransactionalWrite(String sql) {
        createJournal();

        assertRefused(fixture, sql);
    }

    @Test
    void triggerCountsAlthoughTheUserCannotSeeIt() {
        String schema = database.name();
        MySqlServer.shared()
                .execute(
                        "use " + schema,
                        "create table journal (i int) engine = MyISAM",
                        "create trigger logging after insert on note for each row insert into journal values (1)",
                        "revoke trigger on " + schema + ".* from " + database.user());
        try (XaFixture service = new XaFixture(database)) {
            assertRefused(service, "select 1");
        }
    }

    @Test
    void hibernateUpdatesAJoinedHierarchyInBulk() {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(fixture.dataSource);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of(Vehicle.class.getName(), Truck.class.getName()));
        jpa.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create-only"));
        jpa.afterPropertiesSet();
        try (EntityManagerFactory factory = jpa.getNativeEntityManagerFactory()) {
            factory.runInTransaction(entities -> entities.persist(new Truck()));
            for (Order order : List.of(Order.COMMIT, Order.ABORT, Order.COMMIT)) {
                BranchKey key = newKey("1");
                fixture.call(
                        key,
                        () -> factory.runInTransaction(entities -> entities.createQuery(
                                        "update Truck set price = price + 10, axles = axles + 1")
                                .executeUpdate()));
                fixture.send(order, key);
            }
        }

        assertThat(fixture.plain.queryForMap("select price, axles from Vehicle join Truck using (id)"))
                .containsEntry("price", 20)
                .containsEntry("axles", 2);
    }
}
