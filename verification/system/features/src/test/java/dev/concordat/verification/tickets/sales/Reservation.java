package dev.concordat.verification.tickets.sales;

import dev.concordat.verification.tickets.TenantEntity;
import jakarta.persistence.Entity;

/** A reservation, which other transactions see before it is confirmed. */
@Entity
public class Reservation extends TenantEntity {

    public Reservation() {}

    public Reservation(String reference, String state) {
        super(reference, state);
    }
}
