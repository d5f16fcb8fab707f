package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.feature.lock.PlaceholderBranches;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.JoinedTimeouts;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.DisplayNames;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;

/** Enlists the steps and guards of one scope at the coordinators, so that an abort finds them without the initiator. Thread-safe. */
final class EnlistingSaga implements SagaContext {

    private final BranchScope scope;
    private final SagaClient coordinators;
    private final ParticipantName participant;
    private final Suspensions.@Nullable Claim claim;
    private final Set<BranchId> guarded = ConcurrentHashMap.newKeySet();
    private final JoinedTimeouts joinedTimeouts;
    private volatile boolean suspensionRequested;
    private volatile boolean beforeBody;

    /** {@code claim} is null unless the scope has resumed the saga. */
    EnlistingSaga(
            BranchScope scope,
            SagaClient coordinators,
            ParticipantName participant,
            Suspensions.@Nullable Claim claim) {
        this.scope = scope;
        this.coordinators = coordinators;
        this.participant = participant;
        this.claim = claim;
        this.joinedTimeouts = new JoinedTimeouts(scope.timeout());
        this.beforeBody = claim != null;
    }

    @Override
    public void enlistStep(BranchId step, String name) {
        String refused = "the step " + step + " did not run, because ";
        scope.branches().globalAbortCause().ifPresent(cause -> {
            throw new BranchRefusedException(scope.transaction(), refused + "the saga must abort: " + cause.detail());
        });
        SagaClient.Reply reply = coordinators.enlist(
                scope.transaction(),
                BranchRequest.step(step.value(), participant.value()).named(DisplayNames.label(name)));
        if (reply.isOk()) {
            return;
        }
        String message = refused + "it could not be enlisted: " + reply.detail();
        if (reply.abortReason().equals(AbortHeader.TOO_LARGE)) {
            abort(AbortHeader.TOO_LARGE, message);
        }
        throw reply.isLost()
                ? BranchRefusedException.overloaded(scope.transaction(), message, null)
                : new BranchRefusedException(scope.transaction(), message);
    }

    /** The branch itself cannot be enlisted, because a commit would then include it even if its call fails. */
    @Override
    public void guard(BranchId branch) {
        String id = PlaceholderBranches.idOf(branch);
        String subject = "branch " + branch + " of " + participant + " is not a step, and could not join the saga: ";
        if (id.length() > BranchId.MAX_LENGTH) {
            abort(AbortHeader.TOO_LARGE, subject + "its id is too long. Flatten the call chain");
        } else if (guarded.add(branch)) {
            SagaClient.Reply reply = coordinators.enlist(
                    scope.transaction(), new BranchRequest(id, participant.value(), Vote.PREPARED.wireName(), null));
            if (!reply.isOk()) {
                abort(reply.abortReason(), subject + reply.detail());
            }
        }
    }

    /** A branch prepares only once the cancels are certain to wait for it, even after a crash. */
    @Override
    public void beforePrepare(BranchId branch) {
        guard(branch);
        scope.branches().globalAbortCause().ifPresent(cause -> {
            throw new BranchRefusedException(scope.transaction(), cause.detail());
        });
    }

    @Override
    public JoinedTimeouts joinedTimeouts() {
        return joinedTimeouts;
    }

    @Override
    public void afterWork() {
        LostCalls.check(scope, coordinators);
    }

    private void abort(String reason, String detail) {
        scope.branches().setGlobalRollbackOnly(new AbortCause(reason, detail));
    }

    @Override
    public void requestSuspension() {
        if (scope.branches().ownBranch().isPresent()) {
            throw new IllegalTransactionStateException(
                    "A called service cannot suspend the saga. Call suspend() in the service that began or resumed it");
        }
        if (scope.branches().isSealed()) {
            throw new IllegalTransactionStateException(
                    "Saga " + scope.transaction() + " has left its method. Call suspend() before that returns");
        }
        suspensionRequested = true;
    }

    @Override
    public boolean isSuspensionRequested() {
        return suspensionRequested;
    }

    @Override
    public Optional<BranchId> resumptionPrefix() {
        return Optional.ofNullable(claim).map(Suspensions.Claim::prefix);
    }

    @Override
    public boolean isBeforeBody() {
        return beforeBody;
    }

    @Override
    public void setBeforeBody(boolean before) {
        beforeBody = before;
    }
}
