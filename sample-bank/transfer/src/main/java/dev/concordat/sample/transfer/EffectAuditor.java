package dev.concordat.sample.transfer;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.stereotype.Component;

/** Compares the committed transfers with their effects outside the databases. Thread-safe. */
@Component
class EffectAuditor {

    private final TransferRepository transfers;
    private final Optional<PaymentProvider> provider;

    EffectAuditor(TransferRepository transfers, Optional<PaymentProvider> provider) {
        this.transfers = transfers;
        this.provider = provider;
    }

    /**
     * The fees at the payment provider. All counts but the first are zero once every transfer has finished.
     *
     * @param captured fees that were paid
     * @param reserved fees that are neither captured nor released
     * @param missing committed transfers whose fee is not captured
     * @param unexpected captured fees beyond the one of a committed transfer
     */
    record FeeAudit(long captured, long reserved, long missing, long unexpected) {}

    /**
     * The "transferred" events. All counts but the first are zero once every event has arrived.
     *
     * @param received distinct events
     * @param missing committed transfers whose event has not arrived
     * @param unexpected events without a committed transfer
     */
    record EventAudit(long received, long missing, long unexpected) {}

    /** Returns empty if this instance charges no fees. */
    Optional<FeeAudit> fees() {
        return provider.map(payments -> {
            List<PaymentProvider.Payment> captured = payments.captured();
            Set<PaymentProvider.Payment> due = transfers.findByFeeCentsGreaterThan(0).stream()
                    .map(transfer -> new PaymentProvider.Payment(transfer.transactionId(), transfer.feeCents()))
                    .collect(Collectors.toSet());
            long paid = captured.stream().distinct().filter(due::contains).count();
            return new FeeAudit(captured.size(), payments.countReserved(), due.size() - paid, captured.size() - paid);
        });
    }

    /** Returns empty if no event was ever published. */
    Optional<EventAudit> events() {
        return Optional.of(transfers.auditEvents()).filter(audit -> audit.received() + audit.missing() > 0);
    }
}
