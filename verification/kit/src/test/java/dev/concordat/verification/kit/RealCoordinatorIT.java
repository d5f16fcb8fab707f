package dev.concordat.verification.kit;

import java.net.URI;
import org.junit.jupiter.api.Tag;

@Tag("long")
class RealCoordinatorIT extends CoordinatorContract {

    @Override
    URI url() {
        return RealCoordinator.URL;
    }
}
