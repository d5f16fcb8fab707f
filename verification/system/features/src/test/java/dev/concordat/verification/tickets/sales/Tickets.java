package dev.concordat.verification.tickets.sales;

import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Sells tickets. */
@Service
public class Tickets {

    private final TicketRepository tickets;

    Tickets(TicketRepository tickets) {
        this.tickets = tickets;
    }

    @Transactional
    public void sell(String reference) {
        tickets.save(new Ticket(reference, "done"));
    }

    /** Issues a free ticket, which stays if the caller fails. */
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void giveAway(String reference) {
        tickets.save(new Ticket(reference, "done"));
    }

    /** Has no local transaction: during the other work, the changed ticket is in the request's persistence context. */
    public void pay(String draft, String reference, Runnable otherWork) {
        Ticket ticket = tickets.findByReference(draft).orElseThrow();
        ticket.setReference(reference);
        ticket.setState("done");
        otherWork.run();
        tickets.save(ticket);
    }
}
