package dev.concordat.coordinator.cli.aot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CacheCheckTest {

    private static final List<String> OPTIONS = List.of("-Xmx1g", "-XX:AOTCache=/opt/a.aot");

    @Test
    void reportsAnUnusedCacheInOneLine() {
        assertThat(CacheCheck.warning(OPTIONS, "mixed mode"))
                .get()
                .asString()
                .startsWith("/opt/a.aot was made")
                .doesNotContain("\n");
    }

    @Test
    void reportsNothingIfTheCacheIsUsedOrNotConfigured() {
        assertThat(CacheCheck.warning(OPTIONS, "mixed mode, sharing")).isEmpty();
        assertThat(CacheCheck.warning(List.of("-Xmx1g"), "mixed mode")).isEmpty();
    }
}
