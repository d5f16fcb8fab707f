package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CancelReasons;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.lang.reflect.Method;
import java.time.Clock;
import java.util.Objects;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/** Runs a try outside any global transaction. Its success is the decision, so confirm follows in the same local transaction. */
final class LocalTcc {

    private static final TransactionIds IDS = new TransactionIds(Clock.systemUTC());

    private LocalTcc() {}

    static @Nullable Object run(TccMethod method, PlatformTransactionManager manager, MethodInvocation call)
            throws Throwable {
        BranchKey key = new BranchKey(IDS.next(), new BranchId("local"), null);
        Object bean = Objects.requireNonNull(call.getThis());
        DefaultTransactionDefinition definition = new DefaultTransactionDefinition(method.attribute());
        definition.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRED);
        definition.setReadOnly(false);
        try {
            return TccDatabase.<@Nullable Object, Throwable>complete(
                    manager, manager.getTransaction(definition), status -> {
                        Object result = TccCalls.run(key, call::proceed);
                        Method confirm = method.confirm();
                        if (confirm != null) {
                            method.invoke(bean, confirm, key, call.getArguments(), result);
                        }
                        return result;
                    });
        } catch (Throwable e) {
            if (method.external()) {
                cancel(method, manager, call, key, e);
            }
            throw e;
        }
    }

    private static void cancel(
            TccMethod method,
            PlatformTransactionManager manager,
            MethodInvocation call,
            BranchKey key,
            Throwable cause) {
        try (BranchScope.Binding reason =
                CancelReasons.bind(key, () -> new CancelReason(CancelReason.Kind.STEP_FAILED, null))) {
            TccDatabase.complete(manager, manager.getTransaction(TccDatabase.REQUIRES_NEW), status -> {
                method.invoke(Objects.requireNonNull(call.getThis()), method.cancel(), key, call.getArguments(), null);
                return true;
            });
        } catch (Throwable failed) {
            cause.addSuppressed(failed);
        }
    }
}
