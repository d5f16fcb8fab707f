package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.recovery.Diagnosis;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which replication settings cause a warning at startup. */
class ReplicationCheckTest {

    @ParameterizedTest
    @CsvSource({"'', on, false", "'', off, false", "*, on, true", "*, remote_write, true", "s1, remote_apply, false"})
    void acceptsASingleServerAndSynchronousReplication(String names, String level, boolean standbys) {
        assertThat(ReplicationCheck.diagnose(names, level, standbys)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'', on, true, synchronous_standby_names is empty",
        "*, local, true, synchronous_commit is local",
        "*, off, false, synchronous_commit is off"
    })
    void reportsSettingsThatCanLoseABranch(String names, String level, boolean standbys, String problem) {
        assertThat(ReplicationCheck.diagnose(names, level, standbys).map(Diagnosis::problem))
                .get()
                .asString()
                .contains(problem);
    }
}
