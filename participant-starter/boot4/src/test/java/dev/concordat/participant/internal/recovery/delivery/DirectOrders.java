package dev.concordat.participant.internal.recovery.delivery;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.resource.DefaultResource;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.PollOrder;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/** Makes a running service execute orders as if it had polled them from its default cluster. Thread-safe. */
public final class DirectOrders {

    private final OwningCluster cluster;
    private final OrderExecutor executor;

    public DirectOrders(ApplicationContext service) {
        this.cluster = service.getBean(Clusters.class).defaultCluster().asOwner(true);
        this.executor = new OrderExecutor(
                service.getBean(PhaseTwo.class),
                cluster,
                service.getBean(Identity.class).incarnation(),
                ObservationRegistry.NOOP);
    }

    /** Executes an order at one resource, on the calling thread. */
    public static OrderResult send(DefaultResource resource, Order order, BranchKey branch) {
        return new PhaseTwo(ResourceRegistry.forSingleResource(resource), 1, Duration.ZERO).executeNow(order, branch);
    }

    /**
     * Executes one order and returns its results.
     *
     * @param instance the holder that the order is meant for; null for any instance
     */
    public List<BranchResult> execute(String action, List<BranchCall> branches, @Nullable String instance) {
        return executor.execute(new PollOrder("direct", action, cluster.id(), branches, instance, null));
    }
}
