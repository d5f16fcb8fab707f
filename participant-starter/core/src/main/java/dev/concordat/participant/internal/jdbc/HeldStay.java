package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.branch.Conversation.Worker;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.HeldEnlistment;
import dev.concordat.participant.internal.resource.OrderResult;
import dev.concordat.protocol.Vote;
import org.jspecify.annotations.Nullable;

/** The enlistment of one call in a held transaction. */
final class HeldStay implements HeldEnlistment {

    private final HeldTransaction held;
    private final BranchScope scope;
    private final Worker worker;
    private final int deferredBefore;
    private boolean marked;
    private @Nullable String savepoint;

    /** {@code deferredBefore} is the number of units of work whose callbacks were deferred before this call. */
    HeldStay(HeldTransaction held, BranchScope scope, Worker worker, int deferredBefore) {
        this.held = held;
        this.scope = scope;
        this.worker = worker;
        this.deferredBefore = deferredBefore;
    }

    BranchScope scope() {
        return scope;
    }

    Worker worker() {
        return worker;
    }

    int deferredBefore() {
        return deferredBefore;
    }

    /** Records where a unit of work began. A failed call is rolled back to where its first one did. */
    void begun(@Nullable String at) {
        if (!marked) {
            marked = true;
            savepoint = at;
        }
    }

    boolean hasBegun() {
        return marked;
    }

    /** Returns the savepoint at which the call began; null if it began the whole transaction. */
    @Nullable
    String savepoint() {
        return savepoint;
    }

    @Override
    public void end(End how) {
        held.leave(this, how);
    }

    @Override
    public Voted vote() {
        held.leave(this, End.KEPT);
        OrderResult answer = held.vote();
        return new Voted(held.key().branch(), (Vote) answer.result(), answer.detail());
    }
}
