package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.verification.counter.Counter;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.Nginx;
import dev.concordat.verification.support.Ports;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests conversations in which nginx repeats a call at a second instance after the first has called the holder. */
@Tag("campaign")
class RepeatingProxyIT {

    private static final String RECEIPTS = "Concordat-Receipts";
    private static final Path LOG = Path.of("target/site-logs/repeating-nginx.log");

    @Test
    void holderCommitsOnlyTheWorkOfAcceptedAttempts() throws Exception {
        assumeTrue(Nginx.isInstalled(), "nginx is not installed");
        try (CounterServices services = CounterServices.of(RelayApplication.class)) {
            CounterDatabase counter = CounterDatabase.create("repeats_holder");
            CounterDatabase relays = CounterDatabase.create("repeats_relay");
            List<URI> grpc = List.of(freeUrl(), freeUrl());
            JavaProcess holder = start(services, counter, false, 0);
            JavaProcess initiator = start(services, CounterDatabase.create("repeats_initiator"), false, 0);
            JavaProcess failing = start(services, relays, true, grpc.getFirst().getPort());
            JavaProcess working = start(services, relays, false, grpc.getLast().getPort());
            Stream.of(holder, initiator, failing, working).forEach(ServiceProcess::awaitReady);

            int value = 0;
            for (boolean overGrpc : List.of(false, true)) {
                try (Nginx nginx = overGrpc
                        ? Nginx.repeating(grpc.getFirst(), grpc.getLast(), true, LOG)
                        : Nginx.repeating(failing.url(), working.url(), false, LOG)) {
                    String path = "/relayed?grpc=" + overGrpc + "&failing=";
                    List<URI> callees = List.of(holder.url(), nginx.url());

                    assertThat(services.call(initiator, path + true, callees).get())
                            .as("the discarded attempt wrote, gRPC: %s", overGrpc)
                            .isEqualTo(409);
                    awaitValue(counter, value);

                    assertThat(services.call(initiator, path + false, callees).get())
                            .as("the accepted attempt wrote, gRPC: %s", overGrpc)
                            .isEqualTo(200);
                    value += 2;
                    awaitValue(counter, value);
                }
                try (Nginx nginx = overGrpc
                        ? Nginx.repeatingWithout(RECEIPTS, grpc.getFirst(), grpc.getLast(), true, LOG)
                        : Nginx.repeatingWithout(RECEIPTS, failing.url(), working.url(), false, LOG)) {
                    String path = "/relayed?failing=false&grpc=" + overGrpc;

                    assertThat(services.call(initiator, path, List.of(holder.url(), nginx.url()))
                                    .get())
                            .as("the proxy removed the receipts, gRPC: %s", overGrpc)
                            .isEqualTo(409);
                    awaitValue(counter, value);
                }
            }
        }
    }

    @Test
    void holderOnMariaDbReportsItsReceiptsWithItsVote() throws Exception {
        assumeTrue(Nginx.isInstalled(), "nginx is not installed");
        try (CounterServices services = CounterServices.of(RelayApplication.class)) {
            Database database = MySqlDriver.MARIADB.of(MySqlServer.shared().createDatabase());
            SharedServers.execute(database, Counter.SCHEMA);
            CounterDatabase counter = new CounterDatabase(database);
            CounterDatabase relays = CounterDatabase.create("receipts_relay");
            URI url = freeUrl();
            JavaProcess holder = services.start(
                    counter, url, Map.of("server.address", "127.0.0.1", "server.port", String.valueOf(url.getPort())));
            JavaProcess failing = start(services, relays, true, 0);
            JavaProcess working = start(services, relays, false, 0);
            Stream.of(holder, failing, working).forEach(ServiceProcess::awaitReady);

            try (Nginx nginx = Nginx.repeating(failing.url(), working.url(), false, LOG)) {
                List<URI> callees = List.of(holder.url(), nginx.url());
                String path = "/relayed?grpc=false&failing=";

                assertThat(services.call(working, path + true, callees).get()).isEqualTo(409);
                assertThat(services.call(working, path + false, callees).get()).isEqualTo(200);
            }
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(counter.value()).isEqualTo(2));
        }
    }

    private static URI freeUrl() {
        return URI.create("http://127.0.0.1:" + Ports.free());
    }

    private static JavaProcess start(CounterServices services, CounterDatabase counter, boolean fails, int grpcPort) {
        URI url = freeUrl();
        return services.start(
                counter,
                url,
                Map.of(
                        "server.address",
                        "127.0.0.1",
                        "server.port",
                        String.valueOf(url.getPort()),
                        RelayApplication.FAILS,
                        String.valueOf(fails),
                        RelayApplication.GRPC_PORT,
                        String.valueOf(grpcPort)));
    }

    private static void awaitValue(CounterDatabase counter, int value) {
        await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            assertThat(counter.prepared()).isEmpty();
            assertThat(counter.value()).isEqualTo(value);
        });
    }
}
