package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionHeader;
import java.util.Optional;
import java.util.function.Supplier;

/** Marks the calls of a saga, and detects callees that would not keep its order. */
final class SagaCalls implements ScopeExtension {

    private static final int BAD_REQUEST = 400;

    private final BranchScope scope;

    SagaCalls(BranchScope scope) {
        this.scope = scope;
    }

    @Override
    public TransactionHeader beforeCall(TransactionHeader header) {
        return header.withSaga(true);
    }

    /** Explains a 400 without a branch list, with which a participant without saga support rejects the header of a saga. */
    @Override
    public Optional<AbortHeader> afterCallWithoutBranches(Supplier<String> callee, int status) {
        if (status != BAD_REQUEST) {
            return Optional.empty();
        }
        return Optional.of(
                new AbortHeader(
                        AbortCode.SAGA_UNSUPPORTED.wireName(),
                        callee.get() + " returned 400 without the header " + BranchesHeader.NAME
                                + ", as a participant does that does not support sagas. Every service that a saga calls must accept saga-timeout and steps=enlist"));
    }

    /** Aborts a saga if a service on the way has rebuilt the header without the saga's parameters. */
    @Override
    public void afterCall(Supplier<String> callee, BranchesHeader response) {
        response.branches().stream()
                .filter(entry -> StepIds.isUnorderedTry(entry.branch()))
                .findFirst()
                .ifPresent(entry -> scope.branches()
                        .setGlobalRollbackOnly(new AbortCause(
                                AbortCode.SAGA_UNSUPPORTED,
                                "branch " + entry.branch() + " of " + entry.participant()
                                        + " was not enlisted as a step, so it is cancelled in no"
                                        + " particular order. " + callee.get()
                                        + " and the services behind it must forward steps=enlist in "
                                        + TransactionHeader.NAME)));
    }
}
