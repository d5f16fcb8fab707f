package dev.concordat.verification.tickets.sales;

import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.verification.tickets.Checkpoints;
import dev.concordat.verification.tickets.billing.Payments;
import org.jspecify.annotations.Nullable;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Reserves seats with tries that save their argument. */
@Service
public class Reservations {

    private final ReservationRepository reservations;
    private final Payments payments;
    private final JmsTemplate jms;
    private final Checkpoints checkpoints;

    Reservations(ReservationRepository reservations, Payments payments, JmsTemplate jms, Checkpoints checkpoints) {
        this.reservations = reservations;
        this.payments = payments;
        this.jms = jms;
        this.checkpoints = checkpoints;
    }

    @TccBranch(name = "reserve-seat", confirm = "confirm", cancel = "release")
    @Transactional
    public void reserve(Reservation reservation, Options options) {
        reservations.save(reservation);
        if (options.invoice() != null) {
            payments.invoice(options.invoice(), options.event());
        } else {
            jms.convertAndSend(options.event());
        }
        checkpoints.tried(reservation.getReference());
        if (options.soldOut()) {
            throw new IllegalStateException("sold out");
        }
    }

    void confirm(Reservation reservation, Options options) {
        reservation.setState("done");
        reservations.save(reservation);
        checkpoints.confirmed(reservation.getReference());
    }

    void release(Reservation reservation, Options options) {
        reservations.delete(reservation);
        checkpoints.cancelled(reservation.getReference());
    }

    /**
     * The rest of a try's work.
     *
     * @param event the message to send
     * @param invoice the reference of an invoice, whose local transaction then sends the message
     * @param soldOut whether the try fails at its end
     */
    public record Options(String event, @Nullable String invoice, boolean soldOut) {}
}
