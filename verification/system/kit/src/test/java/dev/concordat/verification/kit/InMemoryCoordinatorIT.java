package dev.concordat.verification.kit;

import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;

class InMemoryCoordinatorIT extends CoordinatorContract {

    @AutoClose
    private static final InMemoryCoordinator COORDINATOR = new InMemoryCoordinator(RealCoordinator.CLUSTER);

    @Override
    URI url() {
        return COORDINATOR.url();
    }
}
