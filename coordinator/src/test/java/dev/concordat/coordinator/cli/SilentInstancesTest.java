package dev.concordat.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.cli.audit.rules.Severity;
import dev.concordat.coordinator.cli.client.TransactionReader;
import dev.concordat.protocol.TransactionView;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class SilentInstancesTest {

    @ParameterizedTest
    @CsvSource({"silent, 11:58:50, WARNING", "silent, 11:58:00, NOTE", "running, 11:58:50, NOTE"})
    void warnsOfAnInstanceThatFellSilentWhileItHeldATransaction(String holder, String abortedAt, Severity expected) {
        JsonNode participants = JsonMapper.shared().readTree("""
                [{"participant":"stock","instances":[
                  {"instance":"running","url":"a","up":true,"expiresAt":"2026-01-01T12:00:10Z"},
                  {"instance":"restarted","url":"a","up":false,"expiresAt":"2026-01-01T11:59:00Z"},
                  {"instance":"silent","url":"b","up":false,"expiresAt":"2026-01-01T11:59:00Z"},
                  {"instance":"former","url":"c","up":false,"expiresAt":"2026-01-01T11:00:00Z"}]}]
                """);
        TransactionView aborted =
                TransactionReader.view(JsonMapper.shared().readTree("""
                {"transaction":"01M7Z7XPR86ETKJ6S7PJAK3ES7","status":"aborted","decidedAt":"2026-01-01T%sZ","timeline":[],
                 "branches":[{"branch":"1","participant":"stock","state":"aborted","attempts":1,"instance":"%s"}]}
                """.formatted(abortedAt, holder)));

        List<ClusterFinding> findings = SilentInstances.findings(
                participants, since -> List.of(aborted), Instant.parse("2026-01-01T12:00:00Z"));

        assertThat(findings)
                .singleElement()
                .returns(expected, ClusterFinding::severity)
                .asString()
                .contains("Instance silent at b ");
    }
}
