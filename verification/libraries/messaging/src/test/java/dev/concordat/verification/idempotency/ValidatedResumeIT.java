package dev.concordat.verification.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.SagaNotSuspendedException;
import jakarta.validation.ConstraintViolationException;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

/** Bean Validation rejects the argument of a {@code resume} method. */
@Tag("slow")
class ValidatedResumeIT extends KeyedShop {

    @Autowired
    private GlobalTransactionTemplate template;

    @Autowired
    private Approvals approvals;

    private String suspendedSaga() {
        return template.execute(
                GlobalTransactionOptions.DEFAULTS.withSaga().withTimeout(Duration.ofDays(7)),
                saga -> Objects.requireNonNull(saga).suspend().value());
    }

    @Test
    void invalidArgumentLeavesTheSagaSuspended() {
        String saga = suspendedSaga();

        assertThatThrownBy(() -> approvals.approve(saga, new Approval(0)))
                .isInstanceOf(ConstraintViolationException.class);

        assertThat(approvals.approve(saga, new Approval(5))).isEqualTo(5);
        assertThatThrownBy(() -> approvals.approve(saga, new Approval(5)))
                .isInstanceOf(SagaNotSuspendedException.class);
    }

    @Test
    void invalidArgumentLeavesTheKeyFree() {
        String saga = suspendedSaga();

        assertThatThrownBy(() -> approvals.approveOnce(saga, new Approval(0)))
                .isInstanceOf(ConstraintViolationException.class);

        assertThat(approvals.approveOnce(saga, new Approval(5))).isEqualTo(5);
    }
}
