package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.concordat.protocol.BranchId;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiptsHeaderTest {

    private static final BranchId HELD = new BranchId("1.1");
    private static final BranchId CALL = new BranchId("2");

    @Test
    void hasTheFormOfTheContract() {
        String response = "\"1.1\";sum=\"ffffffffffffff00\";call=\"2\"";

        assertThat(ReceiptsHeader.format(Map.of(HELD, -256L), CALL)).isEqualTo(response);
        assertThat(ReceiptsHeader.parse(response, CALL)).isEqualTo(Map.of(HELD, -256L));
        assertThat(ReceiptsHeader.format(Map.of(HELD, 255L), null)).isEqualTo("\"1.1\";sum=\"00000000000000ff\"");
        assertThat(ReceiptsHeader.voteDetail(255)).isEqualTo("receipts=00000000000000ff");
    }

    @Test
    void ignoresItemsThatAServiceHasCopiedFromItsOwnCall() {
        assertThat(ReceiptsHeader.parse(ReceiptsHeader.format(Map.of(HELD, 7L), CALL.child(1)), CALL))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"1\"",
                "\"1\";sum=7",
                "\"1\";sum=\"ff\"",
                "\"1\";sum=\"000000000000000g\"",
                "\"1\";sum=\"0000000000000000\", \"1\";sum=\"0000000000000000\""
            })
    void rejectsAMalformedValue(String value) {
        assertThatIllegalArgumentException().isThrownBy(() -> ReceiptsHeader.parse(value, null));
    }
}
