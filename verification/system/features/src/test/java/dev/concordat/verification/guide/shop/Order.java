package dev.concordat.verification.guide.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;

/** An order of one item. */
@Entity(name = "Purchase")
public class Order {
    /** Whether an order is paid. */
    public enum Status {
        NEW,
        PAID
    }

    @Id
    long id;

    String item = "";

    @Enumerated(EnumType.STRING)
    Status status = Status.NEW;

    public String getItem() {
        return item;
    }

    public void setStatus(Status status) {
        this.status = status;
    }
}
