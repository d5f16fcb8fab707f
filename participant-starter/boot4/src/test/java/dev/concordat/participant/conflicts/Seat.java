package dev.concordat.participant.conflicts;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;

/** An entity with a version. */
@Entity
class Seat {
    @Id
    int id;

    @Version
    int version;

    int sold;
}
