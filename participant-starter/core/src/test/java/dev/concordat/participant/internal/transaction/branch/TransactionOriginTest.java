package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionOriginTest {

    private static final TransactionHeader HEADER = new TransactionHeader(
            TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]), Duration.ofSeconds(1), new BranchId("1"));

    @ParameterizedTest
    @ValueSource(strings = {"Checkout.pay", "创建订单", "a\";peer=\"\\", "<b>100% + 1</b>"})
    void nameSurvivesTheHeaderAsText(String name) {
        String value = new CallParameters(true, null, null, null, new TransactionOrigin("orders", name)).format(HEADER);

        assertThat(value).matches("[ -~]+").doesNotContain(";peer=");
        assertThat(TransactionHeader.parse(value)).isEqualTo(HEADER);
        assertThat(CallParameters.parse(value).origin()).hasToString(name + " in orders");
    }

    @Test
    void receivedNamesAreBoundedAndPrintable() {
        String value = HEADER.format() + ";initiator=\"100%\";name=\"a%0D%0A%1B%E2%80%AE" + "x".repeat(500) + "\"";

        assertThat(CallParameters.parse(value).origin()).hasToString("a????" + "x".repeat(95) + " in 100%");
    }

    @Test
    void originIsUnknownWithoutItsParameters() {
        assertThat(CallParameters.parse(HEADER.format()).origin()).isEqualTo(TransactionOrigin.UNKNOWN);
    }
}
