package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.internal.CallCount;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records the calls of a plain REST caller, and compares their number with that in its commit (R18). */
final class CallRules {

    private CallRules() {}

    static Transition report(CoordinatorState state, Command.ReportCall report) {
        return switch (state.find(report.id())) {
            case null -> state.rejectedAsUnknown(report.id());
            case Decided decided -> state.unchanged(decided);
            case Active active -> report(state, active, report);
        };
    }

    private static Transition report(CoordinatorState state, Active active, Command.ReportCall report) {
        ReportedCalls calls = active.calls();
        if (calls == null) {
            return state.rejected(new Rejection.CallsNotCounted(active.id()));
        }
        if (calls.ids().contains(report.call())) {
            return state.unchanged(active);
        }
        if (active.isExpired(state.now())) {
            return DecisionRules.abort(state, active, AbortReason.DEADLINE_PASSED, null, report.branches());
        }
        if (report.veto() != null) {
            return refuse(state, active, report, report.veto());
        }
        return switch (active.branches().merge(report.branches())) {
            case Branches.Merge.Conflict conflict ->
                refuse(state, active, report, "branch " + conflict.branch() + " conflicts with an earlier one");
            case Branches.Merge.Merged merged ->
                merged.branches().all().size() > Limits.MAX_BRANCHES
                                || calls.ids().size() == CallCount.MAX
                        ? refuse(
                                state,
                                active,
                                report,
                                "a transaction has at most " + Limits.MAX_BRANCHES + " branches and " + CallCount.MAX
                                        + " calls")
                        : state.stored(
                                active.with(merged.branches(), state.now()).withCall(report, state.now()), List.of());
        };
    }

    private static Transition refuse(CoordinatorState state, Active active, Command.ReportCall report, String cause) {
        String text = "a call to " + report.participant() + " cannot commit: " + cause;
        return DecisionRules.abort(state, active, AbortReason.VOTE_REFUSED, text, report.branches());
    }

    /** Returns the result of a commit whose count is missing or wrong, or null if the commit may proceed. */
    static @Nullable Transition checkCount(CoordinatorState state, Active active, Command.DecideCommit commit) {
        Integer expected = commit.calls();
        int reported = active.callCount();
        if (expected == null) {
            return reported == 0 ? null : state.rejected(new Rejection.CallsMissing(active.id()));
        }
        if (active.calls() == null) {
            return state.rejected(new Rejection.CallsNotCounted(active.id()));
        }
        return expected == reported
                ? null
                : DecisionRules.abort(
                        state,
                        active,
                        AbortReason.VOTE_REFUSED,
                        CallCount.mismatch(expected, reported),
                        commit.branches());
    }
}
