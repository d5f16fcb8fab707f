package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AbortPrefixTest {

    @Test
    void writesThePrefixesThatReleasedVersionsRead() {
        assertThat(Stream.of(
                                AbortPrefix.REQUESTED,
                                AbortPrefix.VOTE_REFUSED,
                                AbortPrefix.DEADLINE_PASSED,
                                AbortPrefix.DEADLOCK,
                                AbortPrefix.CALL_COUNT,
                                AbortPrefix.LOST_CALL,
                                AbortPrefix.INITIATOR_SILENT,
                                AbortPrefix.SERIALIZATION_FAILURE)
                        .map(prefix -> prefix.format("x")))
                .containsExactly(
                        "requested: x",
                        "vote-refused: x",
                        "deadline-passed: x",
                        "deadlock: x",
                        "call-count: x",
                        "lost-call: x",
                        "initiator-silent: x",
                        "serialization-failure: x");
        assertThat(AbortPrefix.REQUESTED.format(null)).isEqualTo("requested");
    }

    @Test
    void parsesOnePrefixAtTheStart() {
        assertThat(AbortPrefix.DEADLOCK.parse("deadlock: deadlock: x")).hasValue("deadlock: x");
        assertThat(AbortPrefix.DEADLOCK.parse("deadlock: ")).hasValue("");
        assertThat(AbortPrefix.DEADLOCK.parse("deadlock")).isEmpty();
        assertThat(AbortPrefix.DEADLOCK.parse("deadlocks: x")).isEmpty();
        assertThat(AbortPrefix.DEADLOCK.parse("requested: deadlock: x")).isEmpty();
        assertThat(AbortPrefix.DEADLOCK.parse(null)).isEmpty();
    }

    @Test
    void findsAPrefixInAForwardedText() {
        assertThat(AbortPrefix.SERIALIZATION_FAILURE.find("stock refused (serialization-failure: x)"))
                .hasValue("serialization-failure: x)");
        assertThat(AbortPrefix.SERIALIZATION_FAILURE.find("stock refused")).isEmpty();
        assertThat(AbortPrefix.SERIALIZATION_FAILURE.find(null)).isEmpty();
    }

    @Test
    void stripsARepeatedPrefix() {
        assertThat(AbortPrefix.REQUESTED.strip("requested: requested: x")).isEqualTo("x");
        assertThat(AbortPrefix.REQUESTED.strip("requested: requested")).isEmpty();
        assertThat(AbortPrefix.REQUESTED.strip("deadlock: x")).isEqualTo("deadlock: x");
    }
}
