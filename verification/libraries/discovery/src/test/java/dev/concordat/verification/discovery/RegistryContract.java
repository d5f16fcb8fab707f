package dev.concordat.verification.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContext;

/** The behaviour that every registry must show, with real coordinators and services. */
@Tag("campaign")
abstract class RegistryContract {

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private Workspace workspace;
    private Registry registry;

    abstract Registry registry(Workspace workspace);

    /** Checks what is specific to a registry, once a node has registered. */
    void verifyRegistration(ApplicationContext service) {}

    @BeforeEach
    void startRegistry() throws Exception {
        workspace = closing(new Workspace());
        registry = registry(workspace);
        resources.push(registry::stop);
        registry.start();
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void nodeIsFoundForStartupRecoveryRegistersAgainAfterDataLossAndLeaves() throws Exception {
        Coordinators coordinators = new Coordinators(workspace, registry, 1);
        Database database = database(closing(LocalPostgres.start()), "orders");
        coordinators.node("n1").awaitReady();
        prepareBranchOfAbortedTransaction(coordinators, database);

        ApplicationContext service = closing(Ledger.start(database, registry, workspace));

        assertThat(service.getBean(Ledger.Entries.class).preparedAtStart()).isZero();
        awaitListed(service, coordinators.urls());
        assertThat(instances(service).getFirst().getMetadata()).containsEntry("concordat-cluster", "concordat");
        assertThat(service.getBean(DiscoveryClient.class).getServices()).contains("concordat");
        verifyRegistration(service);

        registry.stop();
        try (Load load = new Load(service, service)) {
            load.awaitProgress();
        }
        registry.start();
        // A ZooKeeper client refuses a server with older data until its own session times out, so use a new one.
        ApplicationContext later = closing(Ledger.start(database, registry, workspace));
        awaitListed(later, coordinators.urls());

        coordinators.node("n1").stop();
        assertThat(instances(later)).isEmpty();
    }

    @Test
    void servicesKeepCommittingWhileAllCoordinatorsAreReplaced() throws Exception {
        Coordinators coordinators = new Coordinators(workspace, registry, 3);
        List<URI> founders = coordinators.urls();
        // The spares are not ready until they are added, so they must not be listed before.
        for (String spare : List.of("n4", "n5", "n6")) {
            coordinators.startSpare(spare);
        }
        LocalPostgres postgres = closing(LocalPostgres.start());
        ApplicationContext orders = closing(Ledger.start(database(postgres, "orders"), registry, workspace));
        ApplicationContext stock = closing(Ledger.start(database(postgres, "stock"), registry, workspace));
        IntStream.rangeClosed(1, 3)
                .forEach(index -> coordinators.node("n" + index).awaitReady());
        awaitListed(orders, founders);
        Load load = closing(new Load(orders, stock));
        load.awaitProgress();

        for (int index = 1; index <= 3; index++) {
            coordinators.replace("n" + index, "n" + (index + 3), index == 1);
            load.awaitProgress();
        }

        awaitListed(orders, coordinators.urls());
        List<Integer> committed = load.finish();
        for (ApplicationContext service : List.of(orders, stock)) {
            await().atMost(Workspace.LIMIT).until(service.getBean(Ledger.Entries.class)::ids, committed::equals);
        }
    }

    private static void prepareBranchOfAbortedTransaction(Coordinators coordinators, Database database)
            throws SQLException {
        String id = Json.wire()
                .tree(coordinators.send("n1", "POST", "/v1/transactions", "{}"))
                .path("transaction")
                .asString("");
        coordinators.send("n1", "POST", "/v1/transactions/" + id + "/abort", "{}");
        Gid gid = new Gid(
                new Gid.Owner("concordat", new ParticipantName(database.name())),
                new BranchKey(new TransactionId(id), new BranchId("1")),
                Duration.ofSeconds(30));
        execute(database, "begin; insert into entry values (0); prepare transaction '" + gid.format() + "'");
    }

    private static void awaitListed(ApplicationContext service, List<URI> urls) {
        await().atMost(Workspace.LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(instances(service))
                        .extracting(ServiceInstance::getUri)
                        .containsExactlyInAnyOrderElementsOf(urls));
    }

    private static List<ServiceInstance> instances(ApplicationContext service) {
        return service.getBean(DiscoveryClient.class).getInstances("concordat");
    }

    private static Database database(LocalPostgres postgres, String name) throws SQLException {
        Database database = postgres.createDatabase(name);
        execute(database, Ledger.SCHEMA);
        return database;
    }

    private static void execute(Database database, String sql) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }
}
