package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceUrlValidatorTest {

    @ParameterizedTest
    @ValueSource(strings = {"https://tracing.example/search?id={transaction}", "https://tracing.example/trace/{trace}"})
    void acceptsAUrlWithAnIdPlaceholder(String url) {
        assertThat(TraceUrlValidator.check(url)).isEqualTo(url);
    }

    @Test
    void missingUrlProducesNoLink() {
        assertThat(TraceUrlValidator.check(null)).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://tracing.example/search",
                "javascript:alert('{transaction}')",
                "/search?id={transaction}",
                "https://tracing.example/a b/{transaction}"
            })
    void unsafeOrUnusableUrlFailsStartup(String url) {
        assertThatThrownBy(() -> TraceUrlValidator.check(url)).hasMessageContaining("concordat.console.trace-url");
    }
}
