package dev.concordat.verification.lra;

import static org.awaitility.Awaitility.await;
import static org.junit.Assert.assertEquals;

import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.eclipse.microprofile.lra.annotation.ws.rs.LRA;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.container.test.api.RunAsClient;
import org.jboss.arquillian.junit.Arquillian;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.Test;
import org.junit.runner.RunWith;

/** Runs a Quarkus application against three nodes, and kills the leader in the middle of a compensation. */
@RunWith(Arquillian.class)
@RunAsClient
public class LeaderFailoverTest {

    @Deployment
    public static WebArchive deployment() {
        return ShrinkWrap.create(WebArchive.class).addClass(BookingResource.class);
    }

    @Test
    public void theNewLeaderContinuesActiveAndCancellingLras() {
        String active = Requests.ok("PUT", url("train/book"));
        String trip = Requests.ok("PUT", url("flight/book"));
        Requests.ok("PUT", url("hotel/book-nested"), Map.of(LRA.LRA_HTTP_CONTEXT_HEADER, trip));
        CompletableFuture<HttpResponse<String>> failure = CompletableFuture.supplyAsync(
                () -> Requests.send("PUT", url("car/end/500"), Map.of(LRA.LRA_HTTP_CONTEXT_HEADER, trip)));
        awaitBody(url("all/events"), "completed hotel, compensated car, compensating hotel");

        CoordinatorCluster.INSTANCE.killLeader();

        awaitBody(trip + "/status", "Cancelling");
        Requests.ok("PUT", url("taxi/end/200"), Map.of(LRA.LRA_HTTP_CONTEXT_HEADER, active));
        awaitBody(active + "/status", "Closed");
        Requests.ok("PUT", url("hotel/release"));
        awaitBody(trip + "/status", "Cancelled");
        assertEquals(500, failure.join().statusCode());
        assertEquals(
                "completed hotel, compensated car, compensating hotel, completed train, completed taxi,"
                        + " compensated hotel, compensated flight",
                Requests.ok("GET", url("all/events")));
    }

    private static String url(String path) {
        return DeploymentUrl.base() + "/bookings/" + path;
    }

    private static void awaitBody(String url, String expected) {
        await().atMost(CoordinatorCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> Requests.ok("GET", url), expected::equals);
    }
}
