package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which replication settings cause a warning. */
class PostgresReplicationTest {

    @ParameterizedTest
    @CsvSource({"'', on, false", "'', off, false", "*, on, true", "*, remote_write, true", "s1, remote_apply, false"})
    void acceptsASingleServerAndSynchronousReplication(String names, String level, boolean standbys) {
        assertThat(PostgresReplication.diagnose(names, level, standbys, false)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'', on, true, synchronous_standby_names is empty",
        "*, local, true, synchronous_commit is local",
        "*, off, false, synchronous_commit is off"
    })
    void reportsSettingsThatCanLoseABranch(String names, String level, boolean standbys, String problem) {
        assertThat(PostgresReplication.diagnose(names, level, standbys, false).map(ReplicationRisk::problem))
                .get()
                .asString()
                .contains(problem);
    }

    @Test
    void inactiveSlotIsOnlyAHint() {
        assertThat(PostgresReplication.diagnose("", "on", false, true).map(ReplicationRisk::asynchronous))
                .contains(false);
        assertThat(PostgresReplication.diagnose("", "on", true, true).map(ReplicationRisk::asynchronous))
                .contains(true);
    }
}
