package dev.concordat.sample.transfer;

import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.participant.tcc.TccContext;
import dev.concordat.sample.Money;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** Charges a fee per transfer at a payment provider, which cannot prepare, as an external TCC branch. Thread-safe. */
@Component
@Profile("fees")
class Fees {

    private final PaymentProvider provider;
    private final Money fee;

    Fees(PaymentProvider provider, @Value("${transfer.fee}") String fee) {
        this.provider = provider;
        this.fee = Money.parse(fee);
    }

    /** Reserves the fee and returns it in cents. It is captured if the global transaction commits, and released otherwise. */
    @TccBranch(name = "fee", confirm = "capture", cancel = "release", external = true)
    public long charge(String transaction) {
        provider.reserve(TccContext.current().idempotencyKey(), transaction, fee.cents());
        return fee.cents();
    }

    void capture(String transaction) {
        provider.capture(TccContext.current().idempotencyKey());
    }

    void release(String transaction) {
        provider.release(TccContext.current().idempotencyKey());
    }
}
