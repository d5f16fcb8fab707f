package dev.concordat.verification.pools;

import static dev.concordat.verification.pools.RoutedDatabases.count;
import static dev.concordat.verification.pools.ShopOnPool.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.provider.DynamicDataSourceProvider;
import com.baomidou.dynamic.datasource.toolkit.DynamicDataSourceContextHolder;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests a subclass of dynamic-datasource's router that has a replica, and chooses further sources itself. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class CustomRouterIT {

    private static final Database TENANT = RoutedDatabases.create(Server.POSTGRESQL);

    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
    private final LocalPostgres primary = LocalPostgres.start();
    private final Database master = primary.createDatabase();
    private final LocalPostgres standby;
    private final ConfigurableApplicationContext context;
    private final RoutedShop.Notes notes;

    CustomRouterIT() {
        RunningService.execute(master, "create table note (text varchar(100))", "insert into note values ('old')");
        standby = primary.startStandby();
        context = new SpringApplicationBuilder(TenantConfiguration.class, RoutedShop.class, Shop.Seats.class)
                .web(WebApplicationType.NONE)
                .properties("concordat.participant.asynchronous-replicas=allow")
                .run(RoutedShop.arguments(
                                coordinator.url(), Map.of("master", master, "slave_1", standby.copyOf(master)))
                        .toArray(String[]::new));
        notes = context.getBean(RoutedShop.Notes.class);
    }

    @AfterAll
    void stop() {
        try (coordinator;
                primary;
                standby) {
            context.close();
        }
    }

    @Test
    void replicaServesReadsBeforeAndAfterAWrite() {
        Runnable read = () -> assertThat(notes.find("old")).hasSize(1);

        notes.global(() -> {
            notes.on("slave", read);
            notes.insert("new");
            notes.on("slave", read);
            notes.inNewTransaction("slave", read);
        });

        eventually(() -> assertThat(count(master, "new")).isOne());
    }

    @Test
    void sourceThatIsAddedOnDemandParticipatesFromItsFirstUse() {
        assertThatThrownBy(() -> notes.global(() -> {
                    notes.on("tenant", () -> notes.insert("first"));
                    throw new IllegalStateException("aborted by the test");
                }))
                .hasMessage("aborted by the test");
        notes.global(() -> notes.on("tenant", () -> notes.insert("first")));

        eventually(() -> assertThat(count(TENANT, "first")).isOne());
    }

    @Test
    void sourceThatIsNeverAddedIsRefusedOnlyInGlobalTransactions() {
        assertThatThrownBy(() -> notes.global(() -> notes.on("hidden", () -> notes.insert("hidden"))))
                .hasStackTraceContaining("Add the source with addDataSource");
        notes.on("hidden", () -> notes.insert("hidden"));

        assertThat(count(TENANT, "hidden")).isOne();
    }

    @Test
    void tccTryUsesOnlyThePrimarySource() {
        Shop.Seats seats = context.getBean(Shop.Seats.class);

        assertThatThrownBy(() -> notes.global(() -> notes.on("slave", () -> seats.reserve("1A"))))
                .hasStackTraceContaining("must use the primary source");
        notes.global(() -> notes.on("master", () -> seats.reserve("1B")));

        eventually(() -> assertThat(count(master, "1B confirmed")).isOne());
    }

    static class TenantConfiguration {

        @Bean
        TenantRouter dataSource(List<DynamicDataSourceProvider> providers) {
            return new TenantRouter(providers);
        }
    }

    static class TenantRouter extends DynamicRoutingDataSource {

        TenantRouter(List<DynamicDataSourceProvider> providers) {
            super(providers);
        }

        @Override
        public DataSource determineDataSource() {
            String key = DynamicDataSourceContextHolder.peek();
            if ("hidden".equals(key)) {
                return new DriverManagerDataSource(TENANT.url(), TENANT.user(), TENANT.password());
            }
            if ("tenant".equals(key) && !getDataSources().containsKey(key)) {
                addDataSource(key, Pool.HIKARI.create(TENANT, 2, true));
            }
            return super.determineDataSource();
        }
    }
}
