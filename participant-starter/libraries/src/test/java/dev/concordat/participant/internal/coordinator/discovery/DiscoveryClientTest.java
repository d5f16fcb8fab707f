package dev.concordat.participant.internal.coordinator.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.adapter.springcloud.SpringCloudRegistry;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.CoordinatorSettings;
import dev.concordat.participant.internal.coordinator.client.NodeSource;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.internal.discovery.ServiceEntry;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Tests a coordinator client whose nodes come from an application's own {@link DiscoveryClient}. */
@Tag("slow")
class DiscoveryClientTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final Map<String, String> METADATA = Map.of(ServiceEntry.CLUSTER, "concordat");

    private final StubCoordinator first = new StubCoordinator();
    private final StubCoordinator second = new StubCoordinator();
    private final Registry registry = new Registry();
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();

    private static final class Registry implements DiscoveryClient {
        final AtomicInteger reads = new AtomicInteger();
        volatile Supplier<List<ServiceInstance>> instances = List::of;

        void list(ServiceInstance... listed) {
            instances = () -> List.of(listed);
        }

        @Override
        public String description() {
            return "test";
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            reads.incrementAndGet();
            return instances.get();
        }

        @Override
        public List<String> getServices() {
            return List.of("concordat");
        }
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    @Test
    void firstRequestWaitsForTheFirstNode() {
        CoordinatorClient client = client(List.of());
        registry.list(entry(first, Map.of()));

        assertThat(inquire(client)).isTrue();
        assertThat(first.requests())
                .extracting(StubCoordinator.Request::authorization)
                .containsOnly("Bearer secret");
    }

    @Test
    void requestInFlightFindsTheReplacementOfItsOnlyNode() {
        registry.list(entry(first, METADATA));
        CoordinatorClient client = client(List.of());
        first.close();
        registry.list(entry(second, METADATA));

        assertThat(inquire(client)).isTrue();
        assertThat(client.urls()).containsExactly(URI.create(second.url()));
    }

    @Test
    void keepsTheLastListWhileTheRegistryIsEmptyOrDown() {
        registry.list(entry(first, METADATA));
        NodeSource source = source(List.of());
        CoordinatorClient client = client(source);
        registry.instances = () -> {
            if (registry.reads.get() == 2) {
                throw new IllegalStateException("down");
            }
            return List.of();
        };
        awaitReads(client, 4);

        assertThat(inquire(client)).isTrue();
    }

    @Test
    void entryOutsideTheAllowedHostsGetsNoRequest() {
        registry.list(entry(first, METADATA), entry(second, METADATA));
        CoordinatorClient client = client(List.of(URI.create(first.url()).getAuthority()));
        first.respondWith(StubCoordinator::refusing);

        assertThat(client.outcomes(List.of(), Duration.ofMillis(400))).isEmpty();
        assertThat(first.requests()).isNotEmpty();
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void entriesOfOtherClustersAndUnlabelledOnesBesideOursAreIgnored() {
        Supplier<List<URI>> nodes = Objects.requireNonNull(source(List.of()).registry());

        registry.list(entry(second, Map.of(ServiceEntry.CLUSTER, "other")));
        assertThat(nodes.get()).isEmpty();
        registry.list(entry(first, METADATA), entry(second, Map.of()));
        assertThat(nodes.get()).containsExactly(URI.create(first.url()));
        registry.list(entry(second, Map.of()));
        assertThat(nodes.get()).isEmpty();
    }

    @Test
    void newNodeThatFormsItsOwnClusterIsNotUsedAndStopsNothing() {
        first.respondWith(alone("n1"));
        second.respondWith(alone("n2"));
        registry.list(entry(first, METADATA));
        CoordinatorClient client = client(List.of());
        registry.list(entry(first, METADATA), entry(second, METADATA));
        awaitReads(client, 3);

        assertThat(client.urls()).containsExactly(URI.create(first.url()));
        assertThat(inquire(client)).isTrue();
        assertThat(second.requests()).extracting(StubCoordinator.Request::path).containsOnly("/v1/cluster");
    }

    @Test
    void workingNodeIsNotDroppedForADeadOne() {
        first.respondWith(alone("n1"));
        second.close();
        registry.list(entry(first, METADATA), entry(second, METADATA));
        CoordinatorClient client = client(List.of());
        registry.list(entry(second, METADATA));
        awaitReads(client, registry.reads.get() + 2);

        assertThat(client.urls()).contains(URI.create(first.url()));
    }

    @Test
    void serviceWithoutADiscoveryClientFailsWithTheRemedy() {
        assertThatThrownBy(() -> new NodeSources(beans, () -> SpringCloudRegistry.of(beans))
                        .of("concordat.coordinator", "concordat", List.of(), "concordat", List.of(), null))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("no DiscoveryClient");
    }

    private static Function<StubCoordinator.Request, StubCoordinator.Response> alone(String node) {
        String view =
                "{\"node\":\"%1$s\",\"leader\":\"%1$s\",\"term\":1,\"members\":[{\"node\":\"%1$s\"}]}".formatted(node);
        return request -> request.path().equals("/v1/cluster")
                ? new StubCoordinator.Response(200, view)
                : StubCoordinator.committing(request);
    }

    private void awaitReads(CoordinatorClient client, int reads) {
        await().atMost(BUDGET).until(() -> !client.urls().isEmpty() && registry.reads.get() >= reads);
    }

    private static boolean inquire(CoordinatorClient client) {
        return client.outcomes(List.of(), BUDGET).isPresent();
    }

    private NodeSource source(List<String> allowedHosts) {
        beans.registerSingleton("registry", registry);
        return new NodeSources(beans, () -> SpringCloudRegistry.of(beans))
                .of("concordat.coordinator", "concordat", List.of(), "concordat", allowedHosts, null);
    }

    private CoordinatorClient client(List<String> allowedHosts) {
        return client(source(allowedHosts));
    }

    private static CoordinatorClient client(NodeSource source) {
        CoordinatorClient client =
                TestClients.of(new CoordinatorSettings(source, () -> "secret", BUDGET, BUDGET, BUDGET, null, false));
        assertThat(client.checkCluster()).isEmpty();
        return client;
    }

    private static ServiceInstance entry(StubCoordinator node, Map<String, String> metadata) {
        URI url = URI.create(node.url());
        return new DefaultServiceInstance(node.url(), "concordat", url.getHost(), url.getPort(), false, metadata);
    }
}
