package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;

/** The limits that a transaction can exceed. Each message names the limit and a remedy that keeps atomicity. */
final class ExceededLimit {

    /** The most calls and local transactions in one context, including those that only read. */
    static final int MAX_OPERATIONS = 10_000;

    private ExceededLimit() {}

    static AbortCause branches() {
        return new AbortCause(
                AbortCode.TOO_LARGE,
                "the transaction exceeds the limit of " + Limits.MAX_BRANCHES
                        + " branches. Each TCC try or saga step is"
                        + " one branch, and so is each database that a service writes. With early prepare, each local"
                        + " transaction that writes is one. Process several items per try, step or local transaction");
    }

    static AbortCause operations() {
        return new AbortCause(
                AbortCode.TOO_LARGE,
                "the transaction exceeds the limit of " + MAX_OPERATIONS + " calls and local transactions in one"
                        + " method or request, including those that only read. Process several items per call or per"
                        + " local transaction");
    }

    static AbortCause depth(BranchId parent) {
        return new AbortCause(
                AbortCode.TOO_LARGE,
                "the transaction exceeds the limit on call depth at branch " + parent + ": a branch id grows with each"
                        + " nested call and has at most " + BranchId.MAX_LENGTH + " characters, which allows up to "
                        + BranchId.MAX_LENGTH / 2 + " levels. Check for services that call each other in a loop, or"
                        + " make the deepest calls from a service nearer to the initiator");
    }
}
