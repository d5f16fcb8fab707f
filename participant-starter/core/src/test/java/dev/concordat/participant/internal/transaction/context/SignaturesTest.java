package dev.concordat.participant.internal.transaction.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.context.Signatures.Result;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.TransactionHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SignaturesTest {

    private static final String NAME = TransactionHeader.NAME;
    private static final String SECRET = "0123456789abcdef0123456789abcdef";
    private static final String OTHER = "fedcba9876543210fedcba9876543210";
    private static final String VALUE = "\"01M7Z7XPR86ETKJ6S7PJAK3ES7\";timeout=29950;branch=\"1\";prepare=on-request";

    private Instant now = Instant.ofEpochSecond(1_800_000_000);
    private final Signatures signatures = with(false, SECRET);
    private final String signed = signatures.sign(NAME, VALUE);

    private Signatures with(boolean acceptsUnsigned, String... secrets) {
        return new Signatures(List.of(secrets), acceptsUnsigned, () -> now);
    }

    @Test
    void producesTheTestVectorOfTheContract() throws IOException {
        assertThat(Files.readString(Path.of("../../docs/reference/contract.md")))
                .contains(SECRET, NAME + ": " + signed + "\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "timeout=29951",
                "timeout=\"29950\"",
                "saga-timeout=29950",
                "branch=\"2\"",
                "cluster=\"b\"",
                "prepare=on-return",
                "rules=single-transaction",
                "steps=enlist",
                "held-by=\"stock/i-7\"",
                "origin=\"x\"",
                "cut=\"c\"",
                "snapshots=\"\"",
                "sent=1800000001",
                "sent",
                "signature=\"\""
            })
    void changedParameterIsRefusedEvenWhileUnsignedCallsAreAccepted(String parameter) {
        assertThat(with(true, SECRET).findRefusal(NAME, signed + ";" + parameter))
                .contains(Result.INVALID);
    }

    @Test
    void signatureCoversTheIdAndThePurpose() {
        assertThat(signatures.findRefusal(NAME, signed.replace("3ES7", "3ES8"))).contains(Result.INVALID);
        assertThat(signatures.findRefusal(ReadOnlyHeader.NAME, signed)).contains(Result.INVALID);
        assertThat(signatures.findRefusal(NAME, signed + ", " + VALUE)).isPresent();
    }

    @Test
    void clientsAndGatewaysMayAddParametersAndBlanks() {
        assertThat(signatures.findRefusal(NAME, signed.replace(";", "; ") + ";redirects=reported;peer=\"1\";other"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"300, false", "301, true", "-300, false", "-301, true"})
    void signatureIsValidForFiveMinutes(int seconds, boolean expired) {
        now = now.plusSeconds(seconds);

        assertThat(signatures.findRefusal(NAME, signed))
                .isEqualTo(expired ? Optional.of(Result.EXPIRED) : Optional.empty());
    }

    @Test
    void neighbouringStepsOfAnAdoptionAndARotationAcceptEachOther() {
        List<Signatures> steps = List.of(
                with(false),
                with(true, SECRET),
                with(false, SECRET),
                with(false, SECRET, OTHER),
                with(false, OTHER, SECRET),
                with(false, OTHER));

        for (int i = 1; i < steps.size(); i++) {
            assertThat(steps.get(i).findRefusal(NAME, steps.get(i - 1).sign(NAME, VALUE)))
                    .isEmpty();
            assertThat(steps.get(i - 1).findRefusal(NAME, steps.get(i).sign(NAME, VALUE)))
                    .isEmpty();
        }
        assertThat(steps.get(1).acceptedUnsignedCount()).isOne();
        assertThat(steps.get(2).findRefusal(NAME, VALUE)).contains(Result.UNSIGNED);
        assertThat(steps.get(2).refusedCount()).isOne();
        assertThat(steps.get(5).findRefusal(NAME, signed)).contains(Result.INVALID);
    }

    @Test
    void originNeedsAValidSignature() {
        String forwarded = VALUE + ";origin=\"here\"";

        assertThat(signatures.verifiedOrigin(NAME, signatures.sign(NAME, forwarded)))
                .contains("here");
        assertThat(with(true, SECRET).verifiedOrigin(NAME, forwarded)).isEmpty();
        assertThat(with(false).verifiedOrigin(NAME, signatures.sign(NAME, forwarded)))
                .isEmpty();
    }
}
