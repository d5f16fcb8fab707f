package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.mysql.XaTemporaryTablesIT.Truck;
import dev.concordat.participant.internal.jdbc.mysql.XaTemporaryTablesIT.Vehicle;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.verification.support.MySqlServer;
import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** Tests Hibernate's bulk updates of a joined hierarchy, which by default use a temporary table. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
@Tag("slow")
@Tag("mysql")
class XaBulkUpdateIT {

    private static final String PROPERTY = "hibernate.query.mutation_strategy";
    private static final String INLINE = "org.hibernate.query.sqm.mutation.internal.inline.InlineMutationStrategy";

    private final XaFixture fixture = new XaFixture(MySqlServer.shared().createDatabase());

    @AfterEach
    void close() {
        fixture.clear();
        fixture.close();
    }

    private EntityManagerFactory withOneTruck(Map<String, String> properties) {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(fixture.dataSource);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of(Vehicle.class.getName(), Truck.class.getName()));
        jpa.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create-only"));
        jpa.setJpaPropertyMap(properties);
        jpa.afterPropertiesSet();
        EntityManagerFactory factory = jpa.getNativeEntityManagerFactory();
        factory.runInTransaction(entities -> entities.persist(new Truck()));
        return factory;
    }

    private static BranchKey execute(EntityManagerFactory factory, String hql) {
        BranchKey key = newKey("1");
        Callee.prepareEarly(
                key,
                () -> factory.runInTransaction(
                        entities -> entities.createQuery(hql).executeUpdate()));
        return key;
    }

    @Test
    void mySqlRefusesTheTemporaryTableAndTheLogHasTheRemedy(CapturedOutput output) {
        assumeFalse(MySqlServer.shared().isMariaDb());
        try (EntityManagerFactory factory = withOneTruck(Map.of())) {
            assertThatThrownBy(() -> execute(factory, "update Truck set price = 10, axles = 3"))
                    .isInstanceOf(RuntimeException.class);
        }

        assertThat(output.getAll().lines().filter(line -> line.contains("no temporary table")))
                .singleElement()
                .asString()
                .contains("WARN", PROPERTY, INLINE);
    }

    @Test
    void inlineStrategyUpdatesAndDeletesAtomically() {
        try (EntityManagerFactory factory = withOneTruck(Map.of(PROPERTY, INLINE))) {
            fixture.send(Order.COMMIT, execute(factory, "update Truck set price = 10, axles = 3"));
            fixture.send(Order.ABORT, execute(factory, "update Truck set price = 20, axles = 4"));
            fixture.send(Order.ABORT, execute(factory, "delete from Truck where axles = 3"));
            assertThat(fixture.plain.queryForMap("select price, axles from Vehicle join Truck using (id)"))
                    .containsEntry("price", 10)
                    .containsEntry("axles", 3);

            fixture.send(Order.COMMIT, execute(factory, "delete from Truck where axles = 3"));
            assertThat(fixture.plain.queryForList("select id from Vehicle")).isEmpty();
        }
    }
}
