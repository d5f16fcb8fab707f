package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MySqlReplicationTest {

    @ParameterizedTest
    @CsvSource({
        "master,rpl_semi_sync_master_wait_point,AFTER_COMMIT,rpl_semi_sync_master_wait_point=AFTER_SYNC",
        "source,rpl_semi_sync_source_timeout,3599999,rpl_semi_sync_source_timeout=4294967295",
        "master,rpl_semi_sync_master_wait_no_slave,OFF,wait_no_slave=ON",
        "source,rpl_semi_sync_source_wait_no_replica,OFF,wait_no_replica=ON",
        "source,rpl_semi_sync_source_status,OFF,catch up",
        "master,binlog_format,STATEMENT,binlog_format=ROW"
    })
    void reportsEachUnsafeSettingUnderTheServersOwnName(String role, String name, String value, String remedy) {
        Map<String, String> values = new HashMap<>(Map.of(
                "rpl_semi_sync_" + role + "_enabled",
                "ON",
                "rpl_semi_sync_" + role + "_timeout",
                "18446744073709551615"));
        assertThat(new MySqlReplication(values, true).risks(() -> true)).isEmpty();

        values.put(name, value);

        assertThat(new MySqlReplication(values, true).risks(() -> true))
                .singleElement()
                .extracting(ReplicationRisk::remedy)
                .asString()
                .contains(remedy);
    }

    @ParameterizedTest
    @CsvSource({
        "slaves_connected,2,5,2",
        "rpl_semi_sync_source_clients,2,0,2",
        "rpl_semi_sync_master_clients,2,0,2",
        "rpl_semi_sync_source_clients,2,3,3",
        "binlog_format,ROW,0,0"
    })
    void countsTheRegisteredOrSemisynchronousReadersAsReplicas(
            String name, String value, int registered, int replicas) {
        assertThat(new MySqlReplication(Map.of(name, value), true).knownReplicas(() -> registered))
                .isEqualTo(replicas);
    }

    @ParameterizedTest
    @CsvSource({
        "slaves_connected,0,false,true,0",
        "slaves_connected,0,true,true,0",
        "slaves_connected,1,false,false,1",
        "rpl_semi_sync_source_clients,1,false,false,1",
        "binlog_format,ROW,false,true,0",
        "binlog_format,ROW,true,false,0",
        "binlog_format,ROW,true,true,1"
    })
    void reportsAsynchronousReplicationOnlyWithAReplica(
            String name, String value, boolean listed, boolean registered, int risks) {
        assertThat(new MySqlReplication(Map.of(name, value), listed).risks(() -> registered))
                .hasSize(risks);
    }
}
