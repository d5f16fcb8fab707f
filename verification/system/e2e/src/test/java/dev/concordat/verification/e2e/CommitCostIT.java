package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests the common commit path: one request to a coordinator follows the last business call, and nothing is delivered
 * before the decision (R1).
 */
@ExtendWith(SampleExtension.class)
class CommitCostIT {

    private static final int MAX_TRANSFERS = 5;

    @Test
    void transferNeedsOneCoordinatorRequest(Sample sample) {
        // On a busy machine, a slow commit causes a second request, so several transfers are tried.
        List<String> requests = requestsOfTransfer(sample, "counted-1");
        for (int i = 2; i <= MAX_TRANSFERS && requests.size() > 1; i++) {
            requests = requestsOfTransfer(sample, "counted-" + i);
        }

        assertThat(requests).containsExactly("POST /commit");
    }

    private static List<String> requestsOfTransfer(Sample sample, String key) {
        AnyTrap commit = sample.catchCommit(Trap.Point.REQUEST);
        var transfer = sample.transferAsync("bank-a/61", "bank-b/61", "10.00", key);
        String transaction = commit.awaitTransaction();

        // The transfer record and the idempotency key share one branch. The banks prepare on the coordinator's order.
        assertThat(sample.ledgers().prepared())
                .filteredOn(name -> name.contains(transaction))
                .hasSize(1);

        commit.release();
        assertThat(transfer.join().status()).isEqualTo(201);
        sample.assertSettled();
        return sample.requestsToCoordinators(transaction);
    }

    /** The JVM silently ignores the AOT cache if an option or agent is incompatible, which doubles the startup cost. */
    @Test
    @EnabledOnOs(OS.LINUX)
    @EnabledIfSystemProperty(named = "quick.start", matches = "true")
    @DisabledIfSystemProperty(named = "training.skip", matches = "true", disabledReason = "no AOT caches are built")
    void allProcessesUseTheirAotCache(Sample sample) {
        assertThat(sample.stack().processes())
                .allSatisfy(process -> assertThat(Path.of("/proc", Long.toString(process.pid()), "maps"))
                        .content()
                        .contains("practice.aot"));
    }

    /** The alert rules in coordinator/deploy/monitoring use these metrics. */
    @Test
    void bankExportsPreparedTransactionMetrics(Sample sample) {
        await().atMost(Sample.LIMIT)
                .untilAsserted(() -> assertThat(sample.http()
                                .get(sample.stack().bankA().url().resolve("/actuator/prometheus"))
                                .text())
                        .containsPattern("concordat_prepared_slots_max\\S* \\d")
                        .containsPattern("concordat_prepared_slots_used\\S* \\d")
                        .containsPattern("concordat_prepared_oldest_age_seconds\\S* \\d"));
    }

    @Test
    void nothingIsDeliveredBeforeTheDecision(Sample sample) {
        AnyTrap commit = sample.catchCommit(Trap.Point.REQUEST);
        var transfer = sample.transferAsync("bank-a/62", "bank-b/62", "10.00", "undecided");
        String transaction = commit.awaitTransaction();

        assertThat(sample.bankBPolls().actions(transaction)).isEmpty();

        commit.release();
        assertThat(transfer.join().status()).isEqualTo(201);
        await().atMost(Sample.LIMIT)
                .until(() -> sample.bankBPolls().actions(transaction).contains("commit"));
        sample.assertSettled();
    }
}
