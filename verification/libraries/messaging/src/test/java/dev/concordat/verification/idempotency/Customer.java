package dev.concordat.verification.idempotency;

import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.OneToOne;
import java.util.ArrayList;
import java.util.List;

/** An entity with lazy associations of each kind. */
@Entity
public class Customer {

    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    private long id;

    String name = "";

    @OneToOne(fetch = FetchType.LAZY, cascade = CascadeType.ALL)
    private Wallet wallet = new Wallet();

    @ElementCollection
    private List<String> cart = new ArrayList<>();

    @ManyToMany
    private List<Customer> friends = new ArrayList<>();

    public long getId() {
        return id;
    }

    public Wallet getWallet() {
        return wallet;
    }

    public List<String> getCart() {
        return cart;
    }

    public List<Customer> getFriends() {
        return friends;
    }
}
