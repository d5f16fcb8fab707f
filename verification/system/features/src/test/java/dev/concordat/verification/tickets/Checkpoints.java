package dev.concordat.verification.tickets;

/** The points in TCC methods at which a test may kill the process. Each precedes the local commit. */
public interface Checkpoints {

    void tried(String reference);

    void confirmed(String reference);

    void cancelled(String reference);
}
