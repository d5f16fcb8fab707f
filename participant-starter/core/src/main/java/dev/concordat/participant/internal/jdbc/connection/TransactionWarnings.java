package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs, once a day per call site, work in a global transaction that may not do what the application expects. Thread-safe. */
final class TransactionWarnings {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionWarnings.class);

    private final CallSites sites;
    private final WarnOnce warned;

    TransactionWarnings(CallSites sites, LongSupplier nanos) {
        this.sites = sites;
        this.warned = new WarnOnce(nanos);
    }

    /** Called before an auto-commit statement whose global transaction holds another connection open. */
    void onStatementOutsideConversation() {
        String site = sites.find();
        if (warned.tryAcquire("conversation " + site)) {
            LOG.warn(
                    "A statement without a local transaction does not see the writes of its conversation. Add @Transactional(readOnly = true), at={}",
                    site);
        }
    }

    /** Called after a write in a {@code REQUIRES_NEW} transaction whose meaning the service has not chosen. */
    void onRequiresNewWrite(LocalTransactions.LocalTransaction transaction) {
        String name = transaction.execution().getTransactionName();
        String site = name.isEmpty() ? sites.find() : name;
        if (warned.tryAcquire("requires-new " + site)) {
            LOG.warn(
                    "A REQUIRES_NEW transaction writes during a global one, and whether it survives an abort depends on where"
                            + " it is called. Set concordat.participant.requires-new to independent or join, survives={}, at={}",
                    transaction.isIndependent(),
                    site);
        }
    }

    void onEnlistedWriteAfterRollback() {
        String site = sites.find();
        if (warned.tryAcquire("after rollback " + site)) {
            LOG.warn(
                    "A TransactionSynchronization writes after a rollback while its global transaction has other work in this"
                            + " service, so an abort or a failed call undoes the write. To keep it, write in a"
                            + " @TransactionalEventListener(phase = AFTER_ROLLBACK) or with REQUIRES_NEW, at={}",
                    site);
        }
    }
}
