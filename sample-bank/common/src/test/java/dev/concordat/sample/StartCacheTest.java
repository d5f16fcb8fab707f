package dev.concordat.sample;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StartCacheTest {

    private static final List<String> OPTIONS = List.of("-Xmx1g", "-XX:AOTCache=bank.aot");

    @Test
    void reportsConfiguredCacheThatIsNotUsed() {
        assertThat(StartCache.left(OPTIONS, "mixed mode")).contains("bank.aot");
    }

    @Test
    void reportsNothingWhenCacheIsUsedOrNotConfigured() {
        assertThat(StartCache.left(OPTIONS, "mixed mode, sharing")).isEmpty();
        assertThat(StartCache.left(List.of("-Xmx1g"), "mixed mode")).isEmpty();
    }
}
