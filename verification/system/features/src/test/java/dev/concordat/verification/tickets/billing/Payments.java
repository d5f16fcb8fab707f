package dev.concordat.verification.tickets.billing;

import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.verification.tickets.Checkpoints;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Takes payments. */
@Service
@Transactional("billing")
public class Payments {

    private final PaymentRepository payments;
    private final JmsTemplate jms;
    private final Checkpoints checkpoints;

    Payments(PaymentRepository payments, JmsTemplate jms, Checkpoints checkpoints) {
        this.payments = payments;
        this.jms = jms;
        this.checkpoints = checkpoints;
    }

    public void invoice(String reference, String event) {
        payments.save(new Payment(reference, "done"));
        jms.convertAndSend(event);
    }

    @TccBranch(name = "authorize", confirm = "capture", cancel = "revoke")
    public Payment authorize(String reference) {
        Payment payment = payments.save(new Payment(reference, "authorized"));
        checkpoints.tried(reference);
        return payment;
    }

    void capture(String reference, Payment payment) {
        payment.setState("done");
        payments.save(payment);
        checkpoints.confirmed(reference);
    }

    void revoke(String reference, Payment payment) {
        payments.delete(payment);
        checkpoints.cancelled(reference);
    }

    @TccBranch(name = "charge-card", confirm = "settle", cancel = "refund", external = true)
    public void charge(String reference) {
        payments.save(new Payment(reference, "charged"));
        checkpoints.tried(reference);
    }

    void settle(String reference) {
        payments.findByReference(reference).ifPresent(payment -> payment.setState("done"));
        checkpoints.confirmed(reference);
    }

    void refund(String reference) {
        payments.findByReference(reference).ifPresent(payments::delete);
        checkpoints.cancelled(reference);
    }
}
