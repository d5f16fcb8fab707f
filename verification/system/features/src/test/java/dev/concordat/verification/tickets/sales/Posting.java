package dev.concordat.verification.tickets.sales;

import dev.concordat.verification.tickets.TenantEntity;
import jakarta.persistence.Entity;

/** One point that was credited to an {@link Account}. */
@Entity
class Posting extends TenantEntity {

    String account = "";

    /** For JPA. */
    protected Posting() {}

    Posting(String reference, String account) {
        super(reference, "done");
        this.account = account;
    }
}
