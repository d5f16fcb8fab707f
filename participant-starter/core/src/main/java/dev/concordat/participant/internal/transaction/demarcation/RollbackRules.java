package dev.concordat.participant.internal.transaction.demarcation;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ExceptionRules;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;

/**
 * Determines whether the exception of a method aborts the transaction that the method has begun, resumed or joined.
 *
 * @param code identifies the method or the callback
 * @param application the {@link ApplicationRules} for the checked exceptions that the options do not list
 */
public record RollbackRules(
        GlobalTransactionOptions options, Supplier<String> code, Supplier<List<TransactionAttribute>> application) {

    /** The callback of an annotated method, which may have a {@code @Transactional} too. */
    public interface Source {
        RollbackRules rollbackRules();
    }

    public boolean aborts(BranchScope scope, Throwable thrown) {
        return isBeforeBody(scope, options)
                || failures(thrown)
                        .anyMatch(failure -> listed().abortsOn(failure, checked -> abortsByDefault(scope, checked)));
    }

    /** Whether a {@code noRollbackFor} shows that the application expects a commit after this exception. */
    private boolean isTolerated(Throwable thrown) {
        return failures(thrown)
                .anyMatch(failure ->
                        listed().tolerates(failure) || noRollbackRules().anyMatch(rule -> rule.getDepth(failure) >= 0));
    }

    /** Whether a call has resumed a saga, and its body has not started. Its failure then ends only this call, whatever the exception. */
    public static boolean isBeforeBody(BranchScope scope, GlobalTransactionOptions options) {
        return options.resume() != null
                && SagaContext.of(scope).filter(SagaContext::isBeforeBody).isPresent();
    }

    /** Whether the scope's saga stays open when its method ends. */
    public static boolean isSuspending(BranchScope scope) {
        return SagaContext.of(scope).filter(SagaContext::isSuspensionRequested).isPresent();
    }

    /** A suspension commits nothing, so after {@code suspend()} a saga has the rules of any other method. */
    private boolean abortsByDefault(BranchScope scope, Throwable checked) {
        return (options.saga() && !isSuspending(scope))
                || scope.rules().abortsOnAnyException()
                || (scope.undeclaredExceptions().contains(checked) && !isTolerated(checked))
                || application.get().stream().anyMatch(attribute -> attribute.rollbackOn(checked));
    }

    private Stream<Throwable> failures(Throwable thrown) {
        return listed()
                .withTaskFailures(thrown, wrapper -> noRollbackRules().anyMatch(rule -> rule.getDepth(wrapper) == 0))
                .stream();
    }

    private ExceptionRules listed() {
        return new ExceptionRules(options.rollbackFor(), options.noRollbackFor());
    }

    private Stream<RollbackRuleAttribute> noRollbackRules() {
        return noRollbackRules(application.get());
    }

    /** Returns the {@code noRollbackFor} rules of local transactions. */
    public static Stream<RollbackRuleAttribute> noRollbackRules(List<TransactionAttribute> attributes) {
        return attributes.stream()
                .flatMap(attribute -> attribute instanceof RuleBasedTransactionAttribute ruleBased
                        ? ruleBased.getRollbackRules().stream()
                        : Stream.empty())
                .filter(NoRollbackRuleAttribute.class::isInstance);
    }
}
