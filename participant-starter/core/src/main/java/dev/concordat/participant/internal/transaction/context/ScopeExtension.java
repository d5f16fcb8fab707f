package dev.concordat.participant.internal.transaction.context;

import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionHeader;
import java.util.Optional;
import java.util.function.Supplier;

/** A feature's state in one scope. It may be called on any of the scope's threads. */
public interface ScopeExtension {

    /** Returns the header of an outgoing call. */
    default TransactionHeader beforeCall(TransactionHeader header) {
        return header;
    }

    /** Inspects the branch list of a response. {@code callee} describes the called address. */
    default void afterCall(Supplier<String> callee, BranchesHeader branches) {}

    /** Returns the abort that a response without a branch list means to this feature. */
    default Optional<AbortHeader> afterCallWithoutBranches(Supplier<String> callee, int status) {
        return Optional.empty();
    }

    /** Runs before a local transaction is prepared at its commit. An exception refuses the branch. */
    default void beforePrepare(BranchId branch) {}

    /** Runs when the scope's work has ended, before its branch list is sealed. */
    default void afterWork() {}

    /** Runs when the handler of an incoming call has succeeded, before its tasks are awaited. It may run repeatedly. */
    default void afterHandler() {}

    /** Runs after those tasks, while branches can still be added to the response. It may run repeatedly. */
    default void beforeSuccessResponse() {}

    /** Runs once when an incoming call has failed, before its work is undone. */
    default void beforeFailureResponse() {}

    /** Runs once when an incoming call has its branch list, with whether a commit can include the call. */
    default void afterResponse(boolean mayCommit) {}
}
