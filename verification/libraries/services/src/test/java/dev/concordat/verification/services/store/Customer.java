package dev.concordat.verification.services.store;

import com.fasterxml.jackson.annotation.JsonManagedReference;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

@Entity
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
public class Customer {
    @Id
    int id;

    @ManyToOne(fetch = FetchType.LAZY)
    Wallet wallet;

    @JsonManagedReference
    @OneToMany(mappedBy = "customer", cascade = CascadeType.PERSIST)
    List<Item> items = new ArrayList<>();

    public int getId() {
        return id;
    }

    public Wallet getWallet() {
        return wallet;
    }

    public List<Item> getItems() {
        return items;
    }

    /** Loads the associations, as a view does. */
    public String render() {
        return Item.describe(
                wallet.getBalance(), items.stream().map(Item::getId).toList());
    }
}
