package dev.concordat.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.concordat.protocol.BranchesHeader.Entry;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the wire forms of the read-only marker, the abort header and the compact branch list. */
class CallHeadersTest {

    private static final ParticipantName BANK = new ParticipantName("bank");

    @Test
    void markerCarriesOnlyTheTimeout() {
        ReadOnlyHeader marker = new ReadOnlyHeader(Duration.ofMillis(2_950));

        assertThat(marker.format()).isEqualTo("?1;timeout=2950");
        assertThat(ReadOnlyHeader.parse("?1;later=x;timeout=2950")).isEqualTo(marker);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?1", "!", "?1;timeout=-1", "?1;timeout=999999999999999", "?1;timeout=\"1\""})
    void markerWithoutAUsableTimeoutGetsTheDefault(String value) {
        assertThat(ReadOnlyHeader.parse(value).timeLeft()).hasSeconds(30);
    }

    @Test
    void abortHeaderIsOneLineOfBoundedLength() {
        AbortHeader abort = new AbortHeader("too-large", "a \"b\"\r\n");

        assertThat(abort.format()).isEqualTo("\"too-large\";cause=\"a \\\"b\\\"??\"");
        assertThat(AbortHeader.parse(abort.format())).isEqualTo(abort);
        assertThat(new AbortHeader("x", "y".repeat(1_000)).cause()).hasSize(Entry.MAX_CAUSE);
        assertThat(AbortHeader.parse("!").reason()).isEqualTo("malformed-answer");
    }

    @Test
    void compactListRepeatsParticipantAndVoteOnly() {
        BranchesHeader header = new BranchesHeader(List.of(
                new Entry(new BranchId("1"), BANK, Vote.PREPARED),
                new Entry(new BranchId("1.1"), BANK, Vote.READ_ONLY),
                Entry.held(new BranchId("1.2"), BANK, "i"),
                Entry.held(new BranchId("1.3"), BANK, "i"),
                new Entry(new BranchId("1.4"), BANK, Vote.PREPARED)));

        assertThat(header.formatCompact()).startsWith("\"1\";participant=\"bank\";vote=prepared, \"1.4\", \"1.1\";");
        assertThat(BranchesHeader.parse(header.formatCompact()).branches())
                .containsExactlyInAnyOrderElementsOf(header.branches());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"1\"", "\"1\";participant=\"bank\";instance=\"i\", \"2\""})
    void itemWithoutParametersNeedsAVoteBeforeIt(String value) {
        assertThatIllegalArgumentException().isThrownBy(() -> BranchesHeader.parse(value));
    }

    @Test
    void largestListOfOneParticipantFitsNginxInCompactForm() {
        BranchesHeader header = new BranchesHeader(IntStream.range(10, 10 + Limits.MAX_BRANCHES)
                .mapToObj(i ->
                        new Entry(new BranchId("b".repeat(30) + i), new ParticipantName("p".repeat(29)), Vote.PREPARED))
                .toList());

        assertThat(header.format()).hasSizeGreaterThan(4_096);
        assertThat(header.formatCompact()).hasSizeLessThan(3_072);
    }

    @Test
    void acceptanceOfTheCompactListSurvivesEveryCopy() {
        TransactionHeader header = new TransactionHeader(
                        TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]), Duration.ZERO, new BranchId("1"))
                .withCompactBranches()
                .withRedirectsReported()
                .withPrepare(PrepareMode.ON_REQUEST)
                .passedOn("i", Duration.ZERO);

        assertThat(header.format()).endsWith(";branches=compact");
        assertThat(TransactionHeader.parse(header.format())).isEqualTo(header);
    }
}
