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
    void warnsOfLogsThatAreNotFlushed() {
        assertThat(new ServerVariables(
                                Map.of("innodb_flush_log_at_trx_commit", "2", "log_bin", "ON", "sync_binlog", "0"))
                        .risks())
                .extracting(Diagnosis::remedy)
                .containsExactly("Set innodb_flush_log_at_trx_commit=1.", "Set sync_binlog=1.");
        assertThat(new ServerVariables(
                                Map.of("innodb_flush_log_at_trx_commit", "1", "log_bin", "OFF", "sync_binlog", "0"))
                        .risks())
                .isEmpty();
    }
}
