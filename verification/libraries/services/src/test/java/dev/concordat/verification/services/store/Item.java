package dev.concordat.verification.services.store;

import com.fasterxml.jackson.annotation.JsonBackReference;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import java.util.List;
import java.util.UUID;

/** An item's id is its name and a random suffix, so that repeated work shows as a second row. */
@Entity
public class Item {
    @Id
    String id;

    @JsonBackReference
    @ManyToOne(fetch = FetchType.LAZY)
    Customer customer;

    static Item of(String id, Customer customer) {
        Item item = new Item();
        item.id = id;
        item.customer = customer;
        return item;
    }

    public static String newId(String name) {
        return name + "#" + UUID.randomUUID();
    }

    /** Describes a customer's rows without the random suffixes. */
    public static String describe(int balance, List<String> items) {
        return balance + " "
                + items.stream().map(item -> item.split("#", 2)[0]).sorted().toList();
    }

    public String getId() {
        return id;
    }

    public Customer getCustomer() {
        return customer;
    }
}
