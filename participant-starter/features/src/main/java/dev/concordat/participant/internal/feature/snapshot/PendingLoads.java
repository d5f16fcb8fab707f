package dev.concordat.participant.internal.feature.snapshot;

/** Recognizes the lazy associations that an ORM loads at any later time, on a new connection. Implementations must load without their ORM. */
public interface PendingLoads {

    boolean hasPendingLoad(Object value);
}
