package dev.concordat.verification.sagas;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactional;
import java.io.IOException;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Begins and resumes sagas that run the comma-separated scripts of a {@link TripService}. */
@RestController
class Agency {

    private final TripService trips;

    Agency(TripService trips) {
        this.trips = trips;
    }

    @PostMapping("/begin/{trip}")
    @GlobalTransactional(saga = true, timeout = "45s")
    public String begin(@PathVariable String trip, @RequestBody String scripts) {
        return run(trip, scripts);
    }

    @PostMapping("/once/begin/{trip}")
    @GlobalTransactional(saga = true, timeout = "45s", idempotencyKey = "#trip")
    public String beginOnce(@PathVariable String trip, @RequestBody String scripts) {
        return run(trip, scripts);
    }

    @PostMapping("/once/resume/{trip}/{saga}")
    @GlobalTransactional(resume = "#saga", idempotencyKey = "#saga + #scripts")
    public String resumeOnce(@PathVariable String trip, @PathVariable String saga, @RequestBody String scripts) {
        return run(trip, scripts);
    }

    @GlobalTransactional(saga = true, timeout = "30d")
    public String beginLong(String trip, String scripts) {
        return run(trip, scripts);
    }

    @PostMapping("/resume/{trip}/{saga}")
    @GlobalTransactional(resume = "#saga")
    public String resume(@PathVariable String trip, @PathVariable String saga, @RequestBody String scripts) {
        return run(trip, scripts);
    }

    @GlobalTransactional(saga = true)
    public void beginAndDecline(String trip, String scripts) throws IOException {
        throw new IOException(run(trip, scripts));
    }

    @GlobalTransactional(resume = "#saga")
    public void resumeAndDecline(String trip, String saga, String scripts) throws IOException {
        throw new IOException(run(trip, scripts));
    }

    private String run(String trip, String scripts) {
        GlobalTransaction saga = GlobalTransactionContext.current().orElseThrow();
        for (String script : scripts.split(", ", -1)) {
            if (script.equals("suspend")) {
                saga.suspend();
            } else {
                trips.run(trip, script);
            }
        }
        return saga.id().value();
    }
}
