package dev.concordat.verification.tickets.sales;

import dev.concordat.verification.tickets.TenantEntity;
import jakarta.persistence.Entity;

/** A ticket, which is either sold directly or paid from a draft. */
@Entity
public class Ticket extends TenantEntity {

    public Ticket() {}

    public Ticket(String reference, String state) {
        super(reference, state);
    }
}
