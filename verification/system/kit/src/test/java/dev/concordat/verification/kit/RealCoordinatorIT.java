package dev.concordat.verification.kit;

import java.net.URI;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class RealCoordinatorIT extends CoordinatorContract {

    /** Starts the node before the first test takes its id, because a log presumes nothing about older ids. */
    private static final URI URL = RealCoordinator.URL;

    @Override
    URI url() {
        return URL;
    }
}
