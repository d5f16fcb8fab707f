package dev.concordat.verification.guide.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** The stock of one item. */
@Entity
public class Item {
    @Id
    String name = "";

    int available;

    public int getAvailable() {
        return available;
    }

    public void setAvailable(int available) {
        this.available = available;
    }
}
