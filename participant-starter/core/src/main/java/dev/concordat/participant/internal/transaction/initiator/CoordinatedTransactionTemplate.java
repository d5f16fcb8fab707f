package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.detection.RunningTasks;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.OnePhaseOutcome;
import dev.concordat.participant.internal.transaction.branch.TransactionOrigin;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ErrorHandling;
import dev.concordat.participant.internal.transaction.context.MissedWork;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.demarcation.ApplicationRules;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.CallerState;
import dev.concordat.participant.internal.transaction.demarcation.OptionRules;
import dev.concordat.participant.internal.transaction.demarcation.RollbackRules;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeatures;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/** The {@link GlobalTransactionTemplate} implementation that completes transactions through the coordinators. */
public final class CoordinatedTransactionTemplate implements GlobalTransactionTemplate, DisposableBean {

    private final Initiator initiator;
    private final List<TransactionFeature> features;
    private final LocalTransactionSuspender suspender;
    private final ScopePolicy policy;
    private final ContextlessWork contextless;
    private final ApplicationRules application;

    /** Creates a template; {@code managers} are used to suspend the service's local transactions. */
    public CoordinatedTransactionTemplate(
            Initiator initiator,
            TransactionFeatures features,
            Supplier<List<PlatformTransactionManager>> managers,
            ScopePolicy policy,
            ContextlessWork contextless,
            ApplicationRules application) {
        this.application = application;
        this.initiator = initiator;
        this.features = features.inOrder();
        this.suspender = new LocalTransactionSuspender(managers);
        this.policy = policy;
        this.contextless = contextless;
    }

    /** Makes a last attempt to deliver the aborts that no coordinator has confirmed. */
    @Override
    public void destroy() {
        initiator.close();
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T execute(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        CallPlan plan = plan(options);
        RollbackRules rules = callback instanceof RollbackRules.Source method
                ? new RollbackRules(
                        options,
                        method.rollbackRules().code(),
                        method.rollbackRules().application())
                : new RollbackRules(options, callback.getClass()::getName, application::defaults);
        LocalTransactionSuspender.Suspended suspended = plan.suspendsCurrent() ? suspender.suspend() : null;
        boolean succeeded = false;
        try {
            T result = switch (plan.action()) {
                case BEGIN -> begin(rules, plan, callback);
                case JOIN -> join(rules, callback);
                case RUN_WITHOUT -> plan.suspendsCurrent() ? runUnbound(callback) : callback.execute(null);
            };
            succeeded = true;
            return result;
        } finally {
            if (suspended != null) {
                suspended.resume(succeeded);
            }
        }
    }

    private <T extends @Nullable Object, E extends Throwable> T begin(
            RollbackRules rules, CallPlan plan, GlobalTransactionCallback<T, E> callback) throws E {
        TransactionAttempt attempt = new TransactionAttempt(rules.options());
        Chain chain = new Chain(attempt, rules, plan, checkThread(plan), 0, null);
        return attempt.<T, E>run(() -> chain.proceed(null, callback));
    }

    private CallPlan plan(GlobalTransactionOptions options) {
        try {
            return OptionRules.plan(options, CallerState.current());
        } catch (IllegalTransactionStateException refused) {
            throw MissedWork.refusal(refused);
        }
    }

    /** Returns whether this may be a submitted task. One that has lost its transaction must not begin another by mistake. */
    private boolean checkThread(CallPlan plan) {
        return plan.suspendsCurrent() ? RunningTasks.source().isSubmitted() : contextless.checkBegin();
    }

    /** An unnamed callback is named after its class. The number distinguishes the lambdas of one class. */
    private static String nameOf(RollbackRules rules) {
        String name = rules.options().name();
        if (name != null) {
            return name;
        }
        String type = rules.code().get();
        return ClassUtils.getShortName(type) + "#" + Integer.toHexString(type.hashCode() & 0xffff);
    }

    /** The features from a position onwards, followed by the transaction itself. */
    private final class Chain implements TransactionFeature.Next {

        private final TransactionAttempt attempt;
        private final RollbackRules rules;
        private final GlobalTransactionOptions options;
        private final CallPlan plan;
        private final boolean inSubmittedTask;
        private final int position;
        private final @Nullable BranchScope passedOn;

        Chain(
                TransactionAttempt attempt,
                RollbackRules rules,
                CallPlan plan,
                boolean inSubmittedTask,
                int position,
                @Nullable BranchScope passedOn) {
            this.attempt = attempt;
            this.rules = rules;
            this.options = rules.options();
            this.plan = plan;
            this.inSubmittedTask = inSubmittedTask;
            this.position = position;
            this.passedOn = passedOn;
        }

        @Override
        public BranchScope scope() {
            return passedOn == null ? initiator.begin(options, plan) : passedOn;
        }

        @Override
        public RollbackRules rollbackRules() {
            return rules;
        }

        @Override
        public void configure(BranchScope scope) {
            scope.setPolicy(policy, inSubmittedTask);
            scope.setLabel(options.label());
            scope.setBegunBy(
                    new TransactionOrigin(scope.branches().participant().value(), nameOf(rules)));
        }

        @Override
        public <T extends @Nullable Object, E extends Throwable> T proceed(
                @Nullable BranchScope chosen, GlobalTransactionCallback<T, E> work) throws E {
            for (int i = position; i < features.size(); i++) {
                if (features.get(i).appliesTo(options, plan)) {
                    return features.get(i)
                            .begin(options, work, new Chain(attempt, rules, plan, inSubmittedTask, i + 1, chosen));
                }
            }
            BranchScope scope = chosen == null ? scope() : chosen;
            configure(scope);
            attempt.onBegin(scope);
            // The scope itself is bound only during the work, but the lines of its completion belong to it too.
            try (BranchScope.Binding logged = scope.policy().logContext().bind(scope)) {
                return scope.completion().run(() -> run(scope, rules, work));
            }
        }
    }

    private <T extends @Nullable Object, E extends Throwable> T run(
            BranchScope scope, RollbackRules rules, GlobalTransactionCallback<T, E> work) throws E {
        T result;
        try (BranchScope.Binding binding = scope.bind()) {
            result = work.execute(GlobalTransactionContext.current().orElse(null));
        } catch (Throwable thrown) {
            // The scope is unbound by now, and nothing that follows may join it.
            endAfterException(thrown, scope, rules);
            SelfConflictHint.explain(scope, thrown);
            throw thrown;
        }
        complete(scope, rules.options());
        return result;
    }

    private void endAfterException(Throwable thrown, BranchScope scope, RollbackRules rules) {
        if (OnePhaseCommit.of(scope)
                .flatMap(OnePhaseCommit::result)
                .filter(result -> result.outcome() == OnePhaseOutcome.ABORTED)
                .isPresent()) {
            initiator.logFailedLocalCommit(scope, thrown);
        }
        Completion.OnFailure next = Completion.of(scope).stream()
                .map(completion -> completion.onFailure(thrown))
                .filter(response -> response != Completion.OnFailure.BY_ROLLBACK_RULES)
                .findFirst()
                .orElse(Completion.OnFailure.BY_ROLLBACK_RULES);
        if (next == Completion.OnFailure.BY_ROLLBACK_RULES && rules.aborts(scope, thrown)) {
            PersistenceContexts.clear();
            scope.completion().recordDecision(false);
            initiator.abortAfterFailure(scope, thrown);
        } else if (next != Completion.OnFailure.ALREADY_ENDED) {
            completeAfterException(thrown, scope, rules.options());
        }
    }

    /**
     * Completes after an exception that does not cause an abort. If the commit fails, the exception is added as
     * suppressed, because it may explain the missing work.
     */
    private void completeAfterException(Throwable thrown, BranchScope scope, GlobalTransactionOptions options) {
        try {
            complete(scope, options);
        } catch (GlobalTransactionException commitFailure) {
            commitFailure.addSuppressed(thrown);
            throw commitFailure;
        }
    }

    private void complete(BranchScope scope, GlobalTransactionOptions options) {
        try {
            initiator.complete(scope, options.awaitCompletion());
            scope.completion().recordDecision(true);
        } catch (RuntimeException | Error commitFailure) {
            if (commitFailure instanceof GlobalTransactionAbortedException) {
                scope.completion().recordDecision(false);
            }
            PersistenceContexts.clear();
            throw commitFailure;
        }
    }

    private <T extends @Nullable Object, E extends Throwable> T join(
            RollbackRules rules, GlobalTransactionCallback<T, E> callback) throws E {
        BranchScope scope = BranchScope.current().orElseThrow();
        GlobalTransactionCallback<T, E> work = callback;
        for (TransactionFeature feature : features) {
            work = feature.join(rules.options(), scope, work);
        }
        try (BranchScope.Binding declared = ErrorHandling.allowWrites(scope)) {
            return work.execute(GlobalTransactionContext.current().orElse(null));
        } catch (Throwable thrown) {
            if (rules.aborts(scope, thrown)) {
                scope.branches()
                        .setRollbackOnly(AbortCode.REQUESTED, scope.failures().describe("a joined method", thrown));
            }
            throw thrown;
        }
    }

    private static <T extends @Nullable Object, E extends Throwable> T runUnbound(
            GlobalTransactionCallback<T, E> callback) throws E {
        try (BranchScope.Binding binding = BranchScope.bindNone()) {
            return callback.execute(null);
        }
    }
}
