package dev.concordat.verification.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.support.Database;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.session.ExecutorType;
import org.awaitility.core.ConditionFactory;
import org.hibernate.engine.spi.SessionImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests tries and other independent transactions under open-in-view. Each test is one request of a new tenant. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class EntityCases {

    private final ConfigurableApplicationContext service;
    private final JdbcTemplate admin;
    private final TenantTickets tickets;
    private final EntityManagerFactory factory;
    private String tenant = "";

    /** Stands for an infrastructure library. */
    record Library(TransactionTemplate local) {
        void run() {
            local.executeWithoutResult(status -> {});
        }
    }

    interface Mapper {
        @Insert("insert into Ticket (tenant, version, state) values (#{tenant}, 0, #{state})")
        void insert(@Param("tenant") String tenant, @Param("state") String state);
    }

    EntityCases(Database database, String participant, Class<?> configuration) {
        Map<String, String> settings = Applications.settings(participant, database);
        settings.put("concordat.participant.independent-packages", Library.class.getName());
        settings.put("concordat.participant.requires-new", "independent");
        TenantTickets.TENANT.set("startup");
        this.service = Applications.start(settings, configuration, TenantTickets.class);
        this.factory = service.getBean(EntityManagerFactory.class);
        this.tickets = service.getBean(TenantTickets.class);
        this.admin =
                new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()));
    }

    /** Opens the persistence context of a request, as the open-in-view interceptor does. */
    abstract EntityManagerHolder open(EntityManagerFactory factory);

    @BeforeEach
    void beginRequest() {
        tenant = UUID.randomUUID().toString();
        TenantTickets.TENANT.set(tenant);
        TransactionSynchronizationManager.bindResource(factory, open(factory));
    }

    @AfterEach
    void endRequest() {
        ((EntityManagerHolder) TransactionSynchronizationManager.unbindResource(factory))
                .getEntityManager()
                .close();
        TenantTickets.TENANT.remove();
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    @AfterAll
    void stop() {
        service.close();
    }

    Stream<Named<Runnable>> independentWork() {
        Runnable write = () -> tickets.save(new TenantTicket());
        return Stream.of(
                Named.of("try", () -> tickets.issue(new TenantTicket())),
                Named.of("external try", () -> tickets.issueExternally(new TenantTicket())),
                Named.of("REQUIRES_NEW", () -> tickets.independently(write)),
                Named.of(
                        "failed REQUIRES_NEW",
                        () -> assertThatThrownBy(() -> tickets.independently(EntityCases::fail))
                                .hasMessage("planned")),
                Named.of("library", () -> new Library(service.getBean(TransactionTemplate.class)).run()),
                Named.of("outside", GlobalTransactionContext.outside(write)),
                Named.of("global REQUIRES_NEW", () -> tickets.inAnotherGlobalTransaction(write)),
                Named.of("global NOT_SUPPORTED", () -> tickets.withoutGlobalTransaction(write)));
    }

    @ParameterizedTest
    @MethodSource("independentWork")
    void independentWorkLeavesTheCallersChangesToTheGlobalTransaction(Runnable work) {
        long id = stored();
        Runnable pay = () -> {
            TenantTicket ticket = tickets.find(id);
            ticket.state = "paid";
            work.run();
            assertThat(tickets.save(ticket)).isSameAs(ticket);
        };

        aborting(pay);
        assertThat(states()).first().isEqualTo("new");
        committing(pay);

        eventually().untilAsserted(() -> assertThat(states()).first().isEqualTo("paid"));
    }

    @Test
    void handlersGetTheGeneratedIdAndTheTenant() {
        Runnable both = () -> {
            tickets.issue(new TenantTicket());
            tickets.issueExternally(new TenantTicket());
        };

        aborting(both);
        awaitStates();
        committing(both);

        awaitStates("new confirmed", "new confirmed");
    }

    @Test
    void changesToAManagedArgumentAreStored() {
        long reserved = stored();
        long flagged = stored();

        aborting(() -> tickets.flag(tickets.find(flagged)));
        committing(() -> tickets.reserve(tickets.find(reserved)));

        awaitStates("reserved confirmed", "flagged");
    }

    @Test
    void rejectsAChangeToAManagedArgumentThatTheTryCannotStore() {
        long paid = stored();
        long reserved = stored();

        assertThatThrownBy(() -> committing(() -> {
                    TenantTicket argument = tickets.find(reserved);
                    tickets.find(paid).state = "paid";
                    tickets.reserve(argument);
                }))
                .hasMessageContaining("belongs to its caller's persistence context");

        awaitStates("new", "new");
    }

    @Test
    void changeToAManagedEntityInsideAnArgumentIsStored() {
        long id = stored();

        committing(() -> tickets.exchange(new TenantTickets.Exchange(tickets.find(id), new TenantTicket())));

        assertThat(states()).containsExactly("exchanged", "new");
    }

    @Test
    void rejectsAnUnsavedEntityInsideAnArgumentOnlyIfTheTryChangesIt() {
        TenantTicket old = tickets.find(stored());
        old.state = "paid";

        committing(() -> tickets.offer(new TenantTickets.Exchange(old, new TenantTicket())));
        assertThatThrownBy(
                        () -> committing(() -> tickets.exchange(new TenantTickets.Exchange(old, new TenantTicket()))))
                .hasMessageContaining("belongs to its caller's persistence context");

        awaitStates("new", "new");
    }

    @Test
    void independentTransactionKeepsTheRequestsFiltersAndReleasesItsConnection() {
        stored();
        tickets.flag(tickets.find(stored()));
        SessionImplementor session = Objects.requireNonNull(EntityManagerFactoryUtils.getTransactionalEntityManager(
                        service.getBean(EntityManagerFactory.class)))
                .unwrap(SessionImplementor.class);
        session.enableFilter("inState").setParameter("state", "flagged");

        committing(() -> {
            assertThat(tickets.states()).containsExactly("flagged");
            tickets.withoutGlobalTransaction(() -> assertThat(tickets.states()).containsExactly("flagged"));
        });

        assertThat(session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected())
                .isFalse();
    }

    @Test
    void independentTransactionDoesNotFlushTheCallersMyBatisBatch() throws Exception {
        SqlSessionFactoryBean sessions = new SqlSessionFactoryBean();
        sessions.setDataSource(service.getBean(DataSource.class));
        SqlSessionTemplate batch =
                new SqlSessionTemplate(Objects.requireNonNull(sessions.getObject()), ExecutorType.BATCH);
        batch.getConfiguration().addMapper(Mapper.class);
        Mapper mapper = batch.getMapper(Mapper.class);

        aborting(() -> service.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
            mapper.insert(tenant, "queued");
            tickets.issue(new TenantTicket());
            tickets.issueExternally(new TenantTicket());
            tickets.independently(() -> mapper.insert(tenant, "independent"));
        }));

        awaitStates("independent");
    }

    private long stored() {
        return Objects.requireNonNull(tickets.save(new TenantTicket()).id);
    }

    private void committing(Runnable work) {
        service.getBean(GlobalTransactionTemplate.class).execute(transaction -> {
            work.run();
            return true;
        });
    }

    private void aborting(Runnable work) {
        assertThatThrownBy(() -> committing(() -> {
                    work.run();
                    fail();
                }))
                .hasMessage("planned");
    }

    private static void fail() {
        throw new IllegalStateException("planned");
    }

    private List<String> states() {
        return admin.query(
                "select state from Ticket where tenant = ? order by id", (row, number) -> row.getString(1), tenant);
    }

    private void awaitStates(String... expected) {
        eventually().untilAsserted(() -> assertThat(states()).containsExactly(expected));
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(40)).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(50));
    }
}
