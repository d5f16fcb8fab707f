package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.recovery.Diagnosis;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerVariablesTest {

    @ParameterizedTest
    @CsvSource({
        "8.0.39,true",
        "8.0.40-31,false",
        "8.3.0,true",
        "8.4.2,true",
        "8.4.3,false",
        "9.0.1,true",
        "9.1.0,false",
        "5.5.5-10.11.6-MariaDB,false"
    })
    void lockViewsThatCanStallTheServerNeedAnExplicitSetting(String version, boolean canStall) {
        ServerVariables server = new ServerVariables(Map.of("version", version));

        assertThat(server.lockViewProblem(false).isPresent()).isEqualTo(canStall);
        assertThat(server.lockViewProblem(true)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"9.6.0,true", "11.4.5-MariaDB,false"})
    void onlyMySqlNeedsThePerformanceSchema(String version, boolean needed) {
        ServerVariables server = new ServerVariables(Map.of("version", version, "performance_schema", "OFF"));

        assertThat(server.lockViewProblem(true).isPresent()).isEqualTo(needed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"8.0.30", "8.0.36-28", "8.4.2", "9.6.0-commercial", "10.11.6-MariaDB-log", "5.5.5-11.4.5-MariaDB"
            })
    void acceptsSupportedVersions(String version) {
        assertThat(new ServerVariables(Map.of("version", version, "wsrep_on", "OFF")).findings())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "version,8.0.29,MySQL 8.0.30 or later",
        "version,5.7.44-log,MySQL 8.0.30 or later",
        "version,10.6.18-MariaDB,MariaDB 10.11 or later",
        "version,8.0.11-TiDB-v7.5.0,TiDB",
        "wsrep_on,ON,Galera",
        "xa_detach_on_prepare,OFF,xa_detach_on_prepare",
        "tx_isolation,READ-UNCOMMITTED,READ UNCOMMITTED"
    })
    void rejectsServersWithoutUsableXa(String name, String value, String problem) {
        assertThat(new ServerVariables(Map.of(name, value)).findings())
                .singleElement()
                .extracting(Diagnosis::problem)
                .asString()
                .contains(problem);
    }

    @Test
    void findsLogsThatAreNotFlushed() {
        assertThat(new ServerVariables(
                                Map.of("innodb_flush_log_at_trx_commit", "2", "log_bin", "ON", "sync_binlog", "0"))
                        .unflushedCommits())
                .extracting(Diagnosis::remedy)
                .containsExactly("Set innodb_flush_log_at_trx_commit=1.", "Set sync_binlog=1.");
        assertThat(new ServerVariables(
                                Map.of("innodb_flush_log_at_trx_commit", "1", "log_bin", "OFF", "sync_binlog", "0"))
                        .unflushedCommits())
                .isEmpty();
    }
}
