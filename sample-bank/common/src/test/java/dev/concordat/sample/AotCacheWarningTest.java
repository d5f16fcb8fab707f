package dev.concordat.sample;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class AotCacheWarningTest {

    private static final List<String> OPTIONS = List.of("-Xmx1g", "-XX:AOTCache=bank.aot");

    @Test
    void reportsConfiguredCacheThatIsNotUsed() {
        assertThat(AotCacheWarning.unusedCache(OPTIONS, "mixed mode")).contains("bank.aot");
    }

    @Test
    void reportsNothingWhenCacheIsUsedOrNotConfigured() {
        assertThat(AotCacheWarning.unusedCache(OPTIONS, "mixed mode, sharing")).isEmpty();
        assertThat(AotCacheWarning.unusedCache(List.of("-Xmx1g"), "mixed mode")).isEmpty();
    }
}
