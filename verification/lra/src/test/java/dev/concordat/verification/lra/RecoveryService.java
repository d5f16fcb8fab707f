package dev.concordat.verification.lra;

import java.net.URI;
import org.eclipse.microprofile.lra.tck.service.spi.LRARecoveryService;

/** Lets the TCK wait for callbacks, using the coordinator's recovery scan. */
public final class RecoveryService implements LRARecoveryService {

    @Override
    public void waitForCallbacks(URI lra) {
        waitForEndPhaseReplay(lra);
    }

    @Override
    public boolean waitForEndPhaseReplay(URI lra) {
        return !Requests.json(lra.resolve("recovery").toString())
                .findValuesAsText("lraId")
                .contains(lra.toString());
    }
}
