package dev.concordat.participant.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProblemBodyTest {

    private static final String PROBLEM = "{\"type\":\"urn:concordat:problem:unavailable\"}";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/problem+json",
                "application/problem+json;charset=utf-8",
                " Application/Problem+JSON ; q=1"
            })
    void isReadFromAProblemResponse(String contentType) {
        assertThat(ProblemBody.typeOf(contentType, PROBLEM)).isEqualTo("urn:concordat:problem:unavailable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "application/json", "text/plain", "application/problem+xml"})
    void isNotReadFromOtherResponses(String contentType) {
        assertThat(ProblemBody.typeOf(contentType, PROBLEM)).isEmpty();
    }

    @Test
    void isEmptyIfMissingOrUnreadable() {
        assertThat(ProblemBody.typeOf("application/problem+json", "{}")).isEmpty();
        assertThat(ProblemBody.typeOf("application/problem+json", "{\"type\":{}}"))
                .isEmpty();
        assertThat(ProblemBody.typeOf("application/problem+json", "{")).isEmpty();
    }
}
