package dev.concordat.participant.internal.adapter.dynamicdatasource;

import com.baomidou.dynamic.datasource.tx.TransactionContext;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import java.util.List;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.util.ClassUtils;

/** Makes the synchronizations of {@code @DSTransactional}, which the library keeps apart from Spring's, follow the global outcome. */
final class DsTxSynchronizations {

    /** Early versions of the library have none. */
    private static final boolean SUPPORTED = ClassUtils.hasMethod(TransactionContext.class, "removeSynchronizations");

    private static final TransactionSynchronization HOOK = new TransactionSynchronization() {
        @Override
        public void beforeCompletion() {
            defer();
        }
    };

    private DsTxSynchronizations() {}

    /** Has {@link #defer} called when the thread's transaction completes, even if it has no connection. Idempotent. */
    static void deferAtCompletion() {
        if (applies() && TransactionContext.getXID() != null) {
            TransactionContext.registerSynchronization(HOOK);
        }
    }

    /** Passes those that need the outcome to the current scope. The library reads its list again for each phase. Idempotent. */
    static void defer() {
        if (applies() && TransactionContext.getXID() != null) {
            List<TransactionSynchronization> replacements = TransactionContext.getSynchronizations().stream()
                    .map(ScopeCallbacks.current().orElseThrow()::takeOver)
                    .toList();
            TransactionContext.removeSynchronizations();
            replacements.forEach(TransactionContext::registerSynchronization);
        }
    }

    /** Removes those of a failed completion. The library would leave them on the thread, and then never run any there again. */
    static void discard() {
        if (SUPPORTED && BranchScope.current().isPresent()) {
            TransactionContext.removeSynchronizations();
        }
    }

    private static boolean applies() {
        return SUPPORTED && ScopeCallbacks.current().isPresent();
    }
}
