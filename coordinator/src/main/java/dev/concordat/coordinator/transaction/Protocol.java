package dev.concordat.coordinator.transaction;

/**
 * The state machine's transition function: computes the next state, the reply and the effects from a state and a
 * command. It is pure, so every replica computes the same results from the same entries.
 */
public final class Protocol {

    private Protocol() {}

    /**
     * Applies one command. Total and deterministic: it never throws, for any command or timestamp.
     *
     * @param before the state after all earlier commands
     * @param timestamp the leader's clock when it appended the entry
     */
    public static Transition apply(CoordinatorState before, Command command, LogTime timestamp) {
        CoordinatorState state = LockGrants.expire(before.advancedTo(timestamp));
        return LockGrants.updateLocks(
                command, RetentionRules.retain(RecentActions.addFrom(dispatch(state, command, timestamp))));
    }

    private static Transition dispatch(CoordinatorState state, Command command, LogTime timestamp) {
        return switch (command) {
            case Command.Begin begin -> EnlistmentRules.begin(state, begin);
            case Command.Enlist enlist -> EnlistmentRules.enlist(state, enlist);
            case Command.ReportCall report -> CallRules.report(state, report);
            case Command.Suspend suspend -> TurnRules.suspend(state, suspend);
            case Command.Resume resume -> TurnRules.resume(state, resume);
            case Command.CancelTurn cancel -> TurnRules.cancel(state, cancel);
            case Command.DecideCommit decide -> DecisionRules.commit(state, decide);
            case Command.DecideAbort decide -> DecisionRules.abort(state, decide);
            case Command.AbortIfExpired expire -> DecisionRules.expire(state, expire);
            case Command.InquireExpired inquire -> InquiryRules.inquireExpired(state, inquire);
            case Command.Acknowledge acknowledge -> DeliveryRules.acknowledge(state, acknowledge);
            case Command.ReportHazard hazard -> DeliveryRules.recordHazard(state, hazard);
            case Command.ReportFailure failure -> DeliveryRules.recordFailure(state, failure);
            case Command.Retry retry -> OperatorRules.retry(state, retry);
            case Command.Resolve resolve -> OperatorRules.resolve(state, resolve);
            case Command.RecordAction record -> OperatorRules.record(state, record);
            case Command.Register register -> RegistrationRules.register(state, register);
            case Command.Deregister deregister -> RegistrationRules.deregister(state, deregister);
            case Command.ReportReach report -> ReachabilityRules.report(state, report);
            case Command.AdoptPolicy adopt -> state.withPolicy(adopt.policy()).withoutResult();
            case Command.AnnounceNode announce -> NodeRules.announce(state, announce);
            case Command.ForgetNode forget -> NodeRules.forget(state, forget);
            case Command.RaiseLevel raise -> NodeRules.raise(state, raise);
            case Command.Locking locking -> LockRules.apply(state, locking);
            case Command.WriteDocument write ->
                state.withDocuments(state.documents().apply(write)).withoutResult();
            case Command.RewindTime rewind -> RewindRules.rewind(state, rewind, timestamp);
            case Command.AdvanceTime advance -> state.withoutResult();
        };
    }
}
