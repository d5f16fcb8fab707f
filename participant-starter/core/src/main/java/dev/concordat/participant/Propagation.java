package dev.concordat.participant;

/** Selects how a method treats an existing global transaction. */
public enum Propagation {
    /** Joins the current global transaction, or begins one. */
    REQUIRED,
    /** Suspends the current global transaction and any open local transaction, and begins a new global transaction. */
    REQUIRES_NEW,
    /** Joins the current global transaction, and fails if there is none. */
    MANDATORY,
    /** Joins the current global transaction, or runs without one. */
    SUPPORTS,
    /** Suspends the current global transaction and its local transaction, and runs without one. */
    NOT_SUPPORTED,
    /** Runs without a global transaction, and fails if there is one. */
    NEVER
}
