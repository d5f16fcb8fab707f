package dev.concordat.verification.resources;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchAnswer;
import dev.concordat.participant.BranchResource;
import dev.concordat.participant.InDoubtBranch;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests applications that were written against the deprecated {@link BranchResource}. */
@SuppressWarnings("deprecation")
@Tag("long")
class DeprecatedResourceIT {

    private static final Database DATABASE = SharedServers.shared().createDatabase("deprecated");

    /** Has one expired branch, of which no coordinator knows. */
    static class OwnResource implements BranchResource {

        private final List<Order> orders = new CopyOnWriteArrayList<>();
        private final BranchKey key = new BranchKey(
                TransactionId.of(System.currentTimeMillis(), new byte[TransactionId.RANDOM_BYTES]), new BranchId("1"));

        @Override
        public BranchAnswer carryOut(Order order, BranchKey branch) {
            orders.add(order);
            return new BranchAnswer(AbortResult.DONE, null);
        }

        @Override
        public List<InDoubtBranch> inDoubt() {
            return orders.isEmpty() ? List.of(new InDoubtBranch(key, Duration.ofMinutes(1), Duration.ZERO)) : List.of();
        }
    }

    @Test
    void ownBeanIsRecoveredAndReceivesOrders() {
        try (ConfigurableApplicationContext service =
                Applications.start(Applications.settings("own-resource", DATABASE), OwnResource.class)) {
            OwnResource resource = (OwnResource) service.getBean(BranchResource.class);

            await().atMost(Duration.ofSeconds(30)).until(() -> resource.orders.contains(Order.ABORT));
        }
    }

    @Test
    void injectedBeanReachesTheDatabase() {
        try (ConfigurableApplicationContext service =
                Applications.start(Applications.settings("injected-resource", DATABASE))) {
            BranchAnswer response = service.getBean(BranchResource.class).carryOut(Order.ABORT, new OwnResource().key);

            assertThat(response.result()).isEqualTo(AbortResult.DONE);
            assertThat(SharedServers.query(
                            DATABASE, "select kind from concordat_fence where participant = 'injected-resource'"))
                    .containsExactly("tombstone");
        }
    }
}
