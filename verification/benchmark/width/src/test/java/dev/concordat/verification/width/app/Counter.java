package dev.concordat.verification.width.app;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** A row of the only table. Every write adds one to a row, so the table's sum shows how many writes have committed. */
@Entity
class Counter {
    @Id
    int id;

    long n;
}
