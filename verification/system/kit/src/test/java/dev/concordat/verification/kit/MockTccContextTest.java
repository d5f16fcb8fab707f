package dev.concordat.verification.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.tcc.TccContext;
import dev.concordat.test.MockTccContext;
import org.junit.jupiter.api.Test;

class MockTccContextTest {

    @Test
    void suppliesTheContextUntilItIsClosed() {
        CancelReason reason = new CancelReason(CancelReason.Kind.REJECTED, "too expensive");

        try (MockTccContext context = MockTccContext.open(reason)) {
            assertThat(TccContext.current().idempotencyKey()).isEqualTo(context.idempotencyKey());
            assertThat(TccContext.current().cancelReason()).isEqualTo(reason);
        }

        assertThatThrownBy(TccContext::current).hasMessageContaining("MockTccContext");
    }
}
