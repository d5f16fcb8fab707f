package dev.concordat.verification.idempotency;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

@Entity
public class Wallet {

    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    private long id;

    private int balance;

    public int getBalance() {
        return balance;
    }

    public void add(int amount) {
        balance += amount;
    }
}
