package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the shutdown of a callee ends, although calls are stuck or keep arriving. */
@Tag("campaign")
class ShutdownLimitIT {

    private static final String LIMIT = "spring.lifecycle.timeout-per-shutdown-phase";

    @AutoClose
    private final CounterServices services = CounterServices.of(LedgerApplication.class);

    /** The call waits for another server, because the rollback of its conversation would end a wait in the database. */
    @Test
    void webServerDoesNotWaitAgainForAStuckCall() throws IOException {
        Ledgers ledger = Ledgers.create("stuck_call");
        JavaProcess callee = ledger.start(
                services, Map.of(LIMIT, "4s", "logging.level.org.springframework.context.support", "info"));
        ServiceProcess.awaitReady(callee);

        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            silent.setSoTimeout((int) ServiceProcess.LIMIT.toMillis());
            var unused =
                    begin().callAsync(callee.url() + "/relay/stuck?to=http://127.0.0.1:" + silent.getLocalPort(), "");
            try (Socket stuck = silent.accept()) {
                callee.terminate();
                callee.awaitExit(ServiceProcess.LIMIT);
            }
        }

        assertThat(Files.readString(callee.log()))
                .contains("after timeout of 1000ms")
                .doesNotContain("after timeout of 4000ms");
        assertThat(ledger.entries("")).isEmpty();
    }

    /** The limit is longer than the test waits. */
    @Test
    void onlyInstanceStopsUnderContinuingTrafficAndKeepsWhatItHasCommitted() {
        Ledgers ledger = Ledgers.create("continuing_traffic");
        JavaProcess callee = ledger.start(services, Map.of(LIMIT, "1h"));
        ServiceProcess.awaitReady(callee);
        AtomicInteger commits = new AtomicInteger();

        try (ExecutorService callers = Executors.newCachedThreadPool()) {
            try {
                for (String name : List.of("a", "b", "c", "d", "e", "f")) {
                    callers.execute(() -> commitRepeatedly(callee, name, commits));
                }
                await().atMost(ServiceProcess.LIMIT).until(() -> commits.get() > 20);
                callee.terminate();
                callee.awaitExit(ServiceProcess.LIMIT);
            } finally {
                callee.kill();
            }
        }

        assertThat(ledger.entries("")).hasSize(commits.get());
    }

    private static void commitRepeatedly(JavaProcess callee, String name, AtomicInteger commits) {
        while (callee.isAlive()) {
            PlainCaller caller = begin();
            try {
                caller.call(callee.url() + "/entries/" + name);
                commits.addAndGet(caller.commit(1).status() == 200 ? 1 : 0);
            } catch (CompletionException stopped) {
                caller.decide("abort", "{}");
            }
        }
    }

    private static PlainCaller begin() {
        return PlainCaller.begin(SharedServers.shared().coordinator());
    }
}
