package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.adapter.servlet.BranchContextFilter;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.coordinator.cluster.RegisteredClusters;
import dev.concordat.participant.internal.coordinator.discovery.ServiceRegistry;
import dev.concordat.participant.internal.recovery.ClusterRecovery;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeatures;
import dev.concordat.participant.internal.transaction.incoming.EarlierExecutions;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.internal.transaction.incoming.Withdrawal;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.discovery.ServiceEntry;
import dev.concordat.protocol.internal.settings.SettingsCheck;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Tests the settings of several clusters, the choice among them, and the routing of calls and inquiries. */
@Tag("slow")
class SeveralClustersTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ParticipantName SHOP = new ParticipantName("shop");
    private static final TransactionId ID = new TransactionId("01ARZ3NDEKTSV4RRFFQ69G5FAV");

    private final StubCoordinator a = cluster("a");
    private final StubCoordinator b = cluster("b");
    private final ApplicationContextRunner one = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(ConcordatAutoConfiguration.class))
            .withPropertyValues(
                    "spring.application.name=shop",
                    "concordat.cluster-id=a",
                    "concordat.propagation.accept-unsigned=true",
                    "concordat.coordinator.urls=" + a.url());
    private final ApplicationContextRunner two =
            one.withPropertyValues("concordat.coordinator.clusters.b.urls=" + b.url());

    @AfterEach
    void stop() {
        a.close();
        b.close();
    }

    private static StubCoordinator cluster(String id) {
        StubCoordinator stub = new StubCoordinator();
        String view = "{\"cluster\":\"" + id + "\",\"leader\":\"n1\",\"members\":[],\"outcomes\":[]}";
        stub.respondWith(request -> new StubCoordinator.Response(200, view));
        return stub;
    }

    /** Returns the clusters of 200 new transactions. */
    private static Set<String> chosen(ApplicationContext context) {
        GlobalTransactionTemplate template = context.getBean(GlobalTransactionTemplate.class);
        return IntStream.range(0, 200)
                .mapToObj(i -> template.execute(transaction ->
                        BranchScope.current().orElseThrow().cluster().id()))
                .collect(Collectors.toSet());
    }

    private static void awaitChosen(ApplicationContext context, String... clusters) {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(chosen(context)).containsOnly(clusters));
    }

    @Test
    void serviceWithOneClusterSendsNoChecks() {
        one.run(context -> assertThat(chosen(context)).containsOnly("a"));

        assertThat(a.requests()).isEmpty();
    }

    @Test
    void clusterThatStopsRespondingLosesItsShare() {
        two.run(context -> {
            awaitChosen(context, "a", "b");
            a.respondWith(StubCoordinator::refusing);
            awaitChosen(context, "b");
        });
    }

    @Test
    void drainingClusterGetsNoTransactionButStillServesCalls() {
        two.withPropertyValues("concordat.coordinator.clusters.b.draining=true").run(context -> {
            assertThat(chosen(context)).containsOnly("a");
            assertThat(call(context, "b").getStatus()).isEqualTo(200);
        });
    }

    @Test
    void transactionThatMayLockRunsAtTheDefaultClusterEvenWhileItDrains() {
        two.withPropertyValues("concordat.coordinator.draining=true").run(context -> {
            assertThat(chosen(context)).containsOnly("b");
            String locking = context.getBean(GlobalTransactionTemplate.class)
                    .execute(
                            GlobalTransactionOptions.DEFAULTS.withLockWait(Duration.ofSeconds(1)),
                            transaction -> BranchScope.current()
                                    .orElseThrow()
                                    .cluster()
                                    .id());
            assertThat(locking).isEqualTo("a");
        });
    }

    @Test
    void urlsThatLeadToAnotherClusterAreNeverUsed() {
        two.withPropertyValues("concordat.coordinator.clusters.c.urls=" + b.url())
                .run(context -> {
                    await().atMost(LIMIT)
                            .untilAsserted(() ->
                                    assertThat(call(context, "c").getStatus()).isEqualTo(409));
                    awaitChosen(context, "a", "b");
                    recovery(context, "c").run();
                    assertThat(inquiries(b)).isEmpty();
                });
    }

    @Test
    void furtherClusterThatReportsNoIdIsNeverAskedForOutcomes() {
        b.respondWith(
                request -> new StubCoordinator.Response(200, "{\"leader\":\"n1\",\"members\":[],\"outcomes\":[]}"));
        two.run(context -> {
            await().atMost(LIMIT)
                    .untilAsserted(
                            () -> assertThat(call(context, "b").getStatus()).isEqualTo(409));

            recovery(context, "b").run();
            assertThat(inquiries(b)).isEmpty();
        });
    }

    @Test
    void misspeltFieldOfAClusterIsReported() {
        MockEnvironment environment = new MockEnvironment()
                .withProperty("concordat.coordinator.clusters.b.urls[0]", b.url())
                .withProperty("concordat.coordinator.clusters.b.token-file", "token")
                .withProperty("concordat.coordinator.clusters.b.drain", "true");

        assertThat(SettingsCheck.run(environment, "", name -> false, false))
                .singleElement()
                .asString()
                .contains("clusters.b.drain", "draining");
    }

    @Test
    void callForAnUnknownClusterFails() {
        one.run(context -> {
            MockHttpServletResponse response = call(context, "b");

            assertThat(response.getStatus()).isEqualTo(409);
            assertThat(response.getContentAsString())
                    .contains("unknown-cluster", "concordat.coordinator.clusters.b.urls");
        });
    }

    private static MockHttpServletResponse call(ApplicationContext context, String cluster) throws Exception {
        MockHttpServletRequest request = new MockHttpServletRequest("POST", "/");
        request.addHeader(
                TransactionHeader.NAME,
                new TransactionHeader(ID, LIMIT, new BranchId("1"))
                        .withCluster(cluster)
                        .format());
        MockHttpServletResponse response = new MockHttpServletResponse();
        new BranchContextFilter(new IncomingCalls(
                        SHOP,
                        context.getBean(Clusters.class),
                        scope -> null,
                        Withdrawal.NONE,
                        "i-1",
                        TestDefaults.NO_HOLDERS,
                        TransactionFeatures.of(),
                        ScopePolicy.DEFAULT,
                        new EarlierExecutions(),
                        new KnownHeaders()))
                .doFilter(request, response, new MockFilterChain());
        return response;
    }

    @Test
    void inquiryGoesToTheBranchsClusterAndAnUnconfiguredOneIsReported() {
        two.run(context -> {
            awaitChosen(context, "a", "b");
            ClusterRecovery recovery = recovery(context, "b", "gone");

            recovery.run();

            await().atMost(LIMIT).until(() -> !inquiries(b).isEmpty());
            assertThat(inquiries(b))
                    .singleElement()
                    .asString()
                    .contains("\"branch\":\"b\"")
                    .doesNotContain("gone");
            assertThat(inquiries(a)).isEmpty();
            assertThat(recovery.describeClusters()).containsEntry("gone", "not configured, prepared branches: 1");
        });
    }

    /** Returns the recovery of one expired branch of each cluster, whose branch id is the cluster's id. */
    private static ClusterRecovery recovery(ApplicationContext context, String... clusters) {
        ResourceRegistry resources = mock();
        when(resources.inDoubt())
                .thenReturn(Stream.of(clusters)
                        .map(id -> new PreparedBranch(new BranchKey(ID, new BranchId(id), id), LIMIT, Duration.ZERO))
                        .toList());
        return new ClusterRecovery(SHOP, resources, context.getBean(Clusters.class), mock(), Duration.ZERO);
    }

    private static List<String> inquiries(StubCoordinator cluster) {
        return cluster.requests().stream()
                .filter(request -> request.path().equals("/v1/outcomes"))
                .map(StubCoordinator.Request::body)
                .toList();
    }

    @Test
    void registryAddsAndDrainsACluster() {
        AtomicReference<List<ServiceEntry>> entries = new AtomicReference<>(List.of());
        ServiceRegistry registry = service -> entries.get();
        one.withBean(ServiceRegistry.class, () -> registry)
                .withPropertyValues(
                        "concordat.coordinator.service=concordat", "concordat.coordinator.discover-clusters=true")
                .run(context -> {
                    assertThat(chosen(context)).containsOnly("a");

                    entries.set(List.of(entry(b.url(), "b", false), entry("https://untrusted.invalid", "c", false)));
                    awaitChosen(context, "a", "b");
                    assertThat(context.getBean(Clusters.class).find("c")).isEmpty();

                    entries.set(List.of(entry(b.url(), "b", true)));
                    awaitChosen(context, "a");
                });
    }

    private static ServiceEntry entry(String url, String cluster, boolean draining) {
        return new ServiceEntry(
                cluster,
                URI.create(url),
                Map.of(ServiceEntry.CLUSTER, cluster, RegisteredClusters.DRAINING, String.valueOf(draining)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "clusters.b.drainig=true | clusters.b.drainig",
                "clusters.b.weight=-1 | clusters.b.weight is -1",
                "clusters.c.weight=1 | clusters.c has no nodes",
                "clusters.b.urls=ftp://127.0.0.1 | clusters.b.urls contains",
                "clusters.a.urls=http://127.0.0.1:1 | is the default cluster",
                "clusters[x/y].urls=http://127.0.0.1:1 | a cluster id is",
                "discover-clusters=true | concordat.coordinator.service is not",
                "draining=true clusters.b.weight=0 | Every coordinator cluster is draining"
            })
    void invalidSettingFailsTheStartup(String settings, String message) {
        two.withPropertyValues(Stream.of(settings.split(" "))
                        .map(setting -> "concordat.coordinator." + setting)
                        .toArray(String[]::new))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }
}
