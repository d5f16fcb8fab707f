package dev.concordat.participant.internal.transaction.demarcation;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.TurnFailure;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;

/** Decides how options combine with each other and with the caller's transaction. No other class compares them. Pure. */
public final class OptionRules {

    /** The default time after which a request that has resumed a saga is presumed to hang. */
    private static final Duration RESUME_TIMEOUT = Duration.ofMinutes(5);

    /** A call fails with the first refusal. */
    private static final List<Rule> RULES = List.of(
            OptionRules::snapshotRefusal, OptionRules::lockRefusal, OptionRules::sagaRefusal, OptionRules::keyRefusal);

    private interface Rule {
        @Nullable
        String refusal(GlobalTransactionOptions options, CallerState caller, Action action);
    }

    private OptionRules() {}

    /**
     * Returns what a call does.
     *
     * @throws IllegalTransactionStateException if the options cannot be honored
     */
    public static CallPlan plan(GlobalTransactionOptions options, CallerState caller) {
        String refusal = refusal(options, caller);
        if (refusal != null) {
            throw new IllegalTransactionStateException(refusal);
        }
        Propagation propagation = options.propagation();
        return new CallPlan(
                action(propagation, caller),
                propagation == Propagation.REQUIRES_NEW
                        || (propagation == Propagation.NOT_SUPPORTED && caller != CallerState.NONE),
                !options.locks().isEmpty() || options.lockWait() != null,
                // A key is stored after the method has returned.
                options.idempotencyKey() == null,
                options.timeout() == null && options.resume() != null ? RESUME_TIMEOUT : options.timeout());
    }

    /** Returns what a call with this propagation does, unless it is rejected. */
    public static Action action(Propagation propagation, CallerState caller) {
        return switch (propagation) {
            case REQUIRED -> caller == CallerState.NONE ? Action.BEGIN : Action.JOIN;
            case REQUIRES_NEW -> Action.BEGIN;
            case SUPPORTS -> caller == CallerState.NONE ? Action.RUN_WITHOUT : Action.JOIN;
            case MANDATORY -> Action.JOIN;
            case NOT_SUPPORTED, NEVER -> Action.RUN_WITHOUT;
        };
    }

    private static @Nullable String refusal(GlobalTransactionOptions options, CallerState caller) {
        for (Rule rule : RULES) {
            String refusal = refusal(rule, options, caller);
            if (refusal != null) {
                return refusal;
            }
        }
        return propagationRefusal(options.propagation(), caller);
    }

    private static @Nullable String refusal(Rule rule, GlobalTransactionOptions options, CallerState caller) {
        return rule.refusal(options, caller, action(options.propagation(), caller));
    }

    private static @Nullable String lockRefusal(GlobalTransactionOptions options, CallerState caller, Action action) {
        return action != Action.RUN_WITHOUT || options.locks().isEmpty()
                ? null
                : "The locks " + options.locks() + " need a global transaction, but the propagation "
                        + options.propagation()
                        + " runs this work without one. Use REQUIRED, or a timed lock from DistributedLocks";
    }

    private static @Nullable String keyRefusal(GlobalTransactionOptions options, CallerState caller, Action action) {
        return options.idempotencyKey() == null || action == Action.BEGIN
                ? null
                : "A call with an idempotency key must begin its global transaction, but "
                        + (options.propagation() == Propagation.REQUIRED
                                ? "it would join an existing one"
                                : "its propagation is " + options.propagation())
                        + ". Put the key on the method that begins the transaction, or use REQUIRES_NEW to commit independently";
    }

    private static @Nullable String snapshotRefusal(
            GlobalTransactionOptions options, CallerState caller, Action action) {
        if (options.snapshot().isEmpty()) {
            return null;
        }
        if (!options.locks().isEmpty() || options.idempotencyKey() != null) {
            return "A snapshot is read-only, so it takes no locks and no idempotency key. Remove them";
        }
        if (action == Action.BEGIN || (action == Action.JOIN && caller == CallerState.SNAPSHOT)) {
            return options.saga() ? "A snapshot is read-only, so it cannot be a saga. Remove one of the two" : null;
        }
        return caller == CallerState.NONE || caller == CallerState.SNAPSHOT
                ? "The propagation " + options.propagation()
                        + " would run this method without its snapshot. Use REQUIRED or REQUIRES_NEW"
                : "A method that reads a snapshot cannot join a global transaction that writes. Call it"
                        + " outside, or use REQUIRES_NEW, which does not see that transaction's writes";
    }

    private static @Nullable String sagaRefusal(GlobalTransactionOptions options, CallerState caller, Action action) {
        if (options.onFailure() == TurnFailure.SUSPEND && options.resume() == null) {
            return "onFailure = SUSPEND applies only to a call that resumes a saga. Add resume, or remove onFailure";
        }
        if (!options.saga()) {
            return null;
        }
        if (excludesTransactions(options.propagation())) {
            return "A saga is a global transaction, which the propagation " + options.propagation()
                    + " excludes. Use REQUIRED";
        }
        if (options.resume() != null && action != Action.BEGIN) {
            return "A call that resumes a saga cannot join another transaction. Use REQUIRED outside of transactions, or REQUIRES_NEW";
        }
        return action == Action.BEGIN || caller == CallerState.NONE || caller == CallerState.SAGA
                ? null
                : "A saga cannot join a transaction that is not one, because its steps would be cancelled in no particular"
                        + " order. Set saga = true where that transaction begins, or use REQUIRES_NEW";
    }

    private static @Nullable String propagationRefusal(Propagation propagation, CallerState caller) {
        if (propagation == Propagation.MANDATORY && caller == CallerState.NONE) {
            return "No global transaction is active, but the propagation is MANDATORY. Call this method inside a global transaction";
        }
        return propagation == Propagation.NEVER && caller != CallerState.NONE
                ? "A global transaction is active, but the propagation is NEVER. Call this method outside of global transactions"
                : null;
    }

    /** Whether no call with this propagation runs in a global transaction. */
    public static boolean excludesTransactions(Propagation propagation) {
        return action(propagation, CallerState.TRANSACTION) == Action.RUN_WITHOUT;
    }

    /** Returns why every call with these options fails, and which of them are ignored. */
    public static List<String> conflicts(GlobalTransactionOptions options) {
        List<String> conflicts = new ArrayList<>();
        for (Rule rule : RULES) {
            if (Stream.of(CallerState.values()).allMatch(caller -> refusal(rule, options, caller) != null)) {
                conflicts.add(Objects.requireNonNull(refusal(rule, options, CallerState.NONE)));
            }
        }
        if (options.saga() && options.propagation() == Propagation.SUPPORTS) {
            conflicts.add("With SUPPORTS, saga = true is ignored unless a saga is active. Use REQUIRED or MANDATORY");
        }
        boolean mayBegin = action(options.propagation(), CallerState.NONE) == Action.BEGIN;
        List<String> ignored = ignored(options, mayBegin);
        if (!ignored.isEmpty()) {
            conflicts.add((mayBegin ? "A snapshot" : "The propagation " + options.propagation()) + " ignores " + ignored
                    + ". Remove them, or set them where a transaction that writes begins");
        }
        return conflicts;
    }

    private static List<String> ignored(GlobalTransactionOptions options, boolean mayBegin) {
        boolean neverCommits = !mayBegin || !options.snapshot().isEmpty();
        boolean neverAborts = excludesTransactions(options.propagation());
        return Stream.of(
                        // A method that joins a saga cannot suspend it for less than its own timeout.
                        Map.entry("timeout", !mayBegin && !options.saga() && options.timeout() != null),
                        Map.entry("prepare", neverCommits && options.prepare() != Prepare.DEFAULT),
                        Map.entry("tolerateLostCalls", neverCommits && options.tolerateLostCalls()),
                        Map.entry("awaitCompletion", neverCommits && options.awaitCompletion() != null),
                        Map.entry(
                                "lockWait",
                                neverCommits
                                        && options.lockWait() != null
                                        && options.locks().isEmpty()),
                        Map.entry(
                                "rollbackFor",
                                neverAborts && !options.rollbackFor().isEmpty()),
                        Map.entry(
                                "noRollbackFor",
                                neverAborts && !options.noRollbackFor().isEmpty()))
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .toList();
    }
}
