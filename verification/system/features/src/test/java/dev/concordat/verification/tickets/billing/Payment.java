package dev.concordat.verification.tickets.billing;

import dev.concordat.verification.tickets.TenantEntity;
import jakarta.persistence.Entity;

/** A payment in the billing database. */
@Entity
public class Payment extends TenantEntity {

    public Payment() {}

    public Payment(String reference, String state) {
        super(reference, state);
    }
}
