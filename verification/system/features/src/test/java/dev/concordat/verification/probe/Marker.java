package dev.concordat.verification.probe;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import org.jspecify.annotations.Nullable;

/** The JPA entity for a row that a run writes. */
@Entity
class Marker {

    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    private @Nullable Long id;

    private String run = "";
    private String mark = "";

    /** For JPA. */
    protected Marker() {}

    Marker(String run, String mark) {
        this.run = run;
        this.mark = mark;
    }

    @Nullable
    Long id() {
        return id;
    }

    @Override
    public String toString() {
        return run + " " + mark;
    }
}
