package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class TicketContextTest {

    private static final String TICKET = "0123456789abcdef0123456789abcdef";
    private static final String VALUE = "\"01M7Z7XPR86ETKJ6S7PJAK3ES7\";cluster=\"b\";ticket=\"" + TICKET + "\"";
    private static final TicketContext CONTEXT =
            new TicketContext(TransactionId.parse("01M7Z7XPR86ETKJ6S7PJAK3ES7"), "b", TICKET);

    @Test
    void formatsAnItemThatTheOrdinaryParserRejects() {
        assertThat(CONTEXT.format()).isEqualTo(VALUE);
        assertThat(CONTEXT.toString()).doesNotContain(TICKET);
        assertThatIllegalArgumentException().isThrownBy(() -> TransactionHeader.parse(VALUE));
    }

    @Test
    void readsAValueWhoseQuotesAShellOrJsonHasChanged() {
        List<String> values = List.of(
                VALUE,
                VALUE.replace("\"", ""),
                "\"" + VALUE.replace("\"", "\\\"") + "\"",
                VALUE + ";redirects=reported");

        assertThat(values)
                .allMatch(TicketContext::isIn)
                .map(TicketContext::parse)
                .containsOnly(CONTEXT);
    }

    @Test
    void rejectsAnIncompleteValue() {
        assertThat(List.of(VALUE.substring(0, VALUE.length() - 3), VALUE.substring(5), VALUE.replace("cluster", "c")))
                .allSatisfy(value -> assertThatIllegalArgumentException().isThrownBy(() -> TicketContext.parse(value)));
    }

    @Test
    void ordinaryHeaderHasNoTicket() {
        TransactionHeader header = new TransactionHeader(CONTEXT.transaction(), Duration.ZERO, new BranchId("1"));

        assertThat(TicketContext.isIn(header.format())).isFalse();
    }
}
