package dev.concordat.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class SilentInstancesTest {

    @Test
    void namesOnlyInstancesWhoseLeaseHasRecentlyExpired() {
        JsonNode participants = JsonMapper.shared().readTree("""
                [{"participant":"stock","instances":[
                  {"instance":"running","up":true,"expiresAt":"2026-01-01T12:00:10Z"},
                  {"instance":"silent","up":false,"expiresAt":"2026-01-01T11:59:00Z"},
                  {"instance":"former","up":false,"expiresAt":"2026-01-01T11:00:00Z"}]}]
                """);

        assertThat(SilentInstances.findings(participants, Instant.parse("2026-01-01T12:00:00Z")))
                .singleElement()
                .asString()
                .contains("stock", "lease: silent.");
    }
}
