package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.TimedLock;
import dev.concordat.verification.site.SingleNodeCluster;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Nginx;
import dev.concordat.verification.support.ProcessReaper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests timed locks of two services with their own principals and scheduler scopes. The default cluster is behind an nginx that
 * decodes paths, and the transactions run at another cluster.
 */
@Tag("campaign")
class TimedLockDeploymentIT {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    @Test
    void locksKeepTheirPromises(@TempDir Path data) throws Exception {
        String tokens = "--concordat.security.token-file=" + Files.writeString(data.resolve("tokens"), """
                deployed-0  client,participant  token-for-tests-of-deployed-0
                deployed-1  participant         token-for-tests-of-deployed-1
                """);
        try (ProcessReaper leash = ProcessReaper.start(data)) {
            JavaProcess a = SingleNodeCluster.start("a", data, leash, tokens);
            JavaProcess b = SingleNodeCluster.start("b", data, leash, tokens);
            a.awaitReady();
            b.awaitReady();
            try (Nginx proxy = Nginx.start("127.0.0.1", List.of(a.url()), data.resolve("nginx.log"), "/");
                    Ledgers ledgers = new Ledgers(
                            "deployed",
                            2,
                            Map.of(
                                    "concordat.cluster-id", "a",
                                    "concordat.coordinator.urls", proxy.url().toString(),
                                    "concordat.coordinator.token", "token-for-tests-of-${spring.application.name}",
                                    "concordat.coordinator.draining", "true",
                                    "concordat.coordinator.clusters.b.urls",
                                            b.url().toString()))) {
                assertNamesStayDistinct(ledgers.bean(0, DistributedLocks.class));
                assertJobsArePerService(ledgers);
                await().atMost(MINUTE)
                        .untilAsserted(() -> assertThatThrownBy(() -> ledgers.inTransaction(
                                        GlobalTransactionOptions.DEFAULTS, () -> GlobalTransactionContext.lock("any")))
                                .hasMessageContaining("belongs to another"));
                assertNoUpdateIsLost(ledgers);
            }
        }
    }

    private static void assertNamesStayDistinct(DistributedLocks locks) {
        List<String> names =
                List.of("a", "b", "a/b", "a//b", "a/../b", "/a", "a/", "a;b", "a\\b", "a%2Fb", "a[0] +&?#ü");
        for (int round = 0; round < 2; round++) {
            List<TimedLock> held = names.stream()
                    .map(name -> locks.tryAcquire(name, MINUTE).orElseThrow())
                    .toList();
            assertThat(held).allMatch(lock -> lock.renew(MINUTE));
            held.forEach(TimedLock::close);
        }
    }

    private static void assertJobsArePerService(Ledgers ledgers) {
        LockConfiguration job = new LockConfiguration(Instant.now(), "cleanup", MINUTE, Duration.ZERO);
        assertThat(ledgers.bean(0, LockProvider.class).lock(job)).isPresent();
        assertThat(ledgers.bean(1, LockProvider.class).lock(job)).isPresent();
        assertThat(ledgers.bean(1, LockProvider.class).lock(job)).isEmpty();
        assertThat(ledgers.bean(1, DistributedLocks.class)
                        .current("cleanup")
                        .orElseThrow()
                        .name())
                .isEqualTo("deployed-1:cleanup");
    }

    private static void assertNoUpdateIsLost(Ledgers ledgers) throws Exception {
        int account = ledgers.newAccount();
        Callable<Object> increment =
                Executors.callable(() -> ledgers.inTransaction(GlobalTransactionOptions.DEFAULTS, () -> {
                    ledgers.post(1, "/increment/REGISTRY/" + account);
                    ledgers.post(0, "/increment/DIRECT/" + account);
                }));
        for (Future<Object> done : ledgers.threads.invokeAll(Collections.nCopies(8, increment))) {
            done.get();
        }
        assertThat(List.of(ledgers.balance(0, account), ledgers.balance(1, account)))
                .containsExactly(8, 8);
    }
}
