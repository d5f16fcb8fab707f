package dev.concordat.verification.faults;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/** Writes entries with Hibernate. */
record JpaEntries(EntityManagerFactory factory) implements Entries {

    @Override
    public void add(long purchase, String part) {
        EntryEntity entry = new EntryEntity();
        entry.purchase = purchase;
        entry.part = part;
        SharedEntityManagerCreator.createSharedEntityManager(factory).persist(entry);
    }

    @Entity(name = "entry")
    static class EntryEntity {

        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        int id;

        long purchase;
        String part = "";
    }
}
