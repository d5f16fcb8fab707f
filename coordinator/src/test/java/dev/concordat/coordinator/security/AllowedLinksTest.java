package dev.concordat.coordinator.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AllowedLinksTest {

    private final AllowedUrls allowed = AllowedUrls.of(List.of("http://localhost/lra_1"));

    @ParameterizedTest
    @ValueSource(strings = {"/lra_1/a%40b.example/undo", "/lra_1/%C3%A9/a%20b?c=%2F"})
    void allowsEscapesBelowTheAllowedPath(String path) {
        assertThat(allowed.refusalOfLink("http://localhost" + path)).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%2e%2E/a",
                ".%2e",
                "..%20/a",
                "a%20/../../b",
                "a%2Fb",
                "a%5cb",
                "%252e",
                "..%3B/a",
                "a%00",
                "%C0%AE",
                "%EF%BC%8E%EF%BC%8E",
                "a%",
                "a%20 b",
                "a%20//b"
            })
    void rejectsEscapesThatCouldChangeThePath(String path) {
        assertThat(allowed.refusalOfLink("http://localhost/lra_1/" + path)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://localhost/lra%201/a", "http://localhost%40a/lra_1/a", "%20"})
    void rejectsEscapesInThePartThatAnEntryMatches(String url) {
        assertThat(allowed.refusalOfLink(url)).isNotNull();
    }
}
