package dev.concordat.verification.chaos.oracle;

/** The operation that a client requested. */
public enum Operation {
    BEGIN,
    ENLIST,
    COMMIT,
    ABORT,
    GET
}
