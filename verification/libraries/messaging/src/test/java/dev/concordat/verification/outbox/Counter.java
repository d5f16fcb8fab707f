package dev.concordat.verification.outbox;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class Counter {
    @Id
    String name = "";

    int total;
}
