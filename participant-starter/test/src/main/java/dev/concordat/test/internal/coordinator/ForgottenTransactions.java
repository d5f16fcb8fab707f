package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.OutcomesRequest;
import dev.concordat.protocol.TransactionId;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts a transaction that is older than this coordinator and unknown to it, as soon as a branch inquires. Otherwise the branch
 * would keep its locks until its timeout, and the step of a saga would wait for days.
 */
final class ForgottenTransactions {

    private static final Logger LOG = LoggerFactory.getLogger(ForgottenTransactions.class);

    private final Instant started = Instant.now();
    private final Transactions transactions;

    ForgottenTransactions(Transactions transactions) {
        this.transactions = transactions;
    }

    void abortAll(OutcomesRequest request) {
        for (Inquiry inquiry : request.inquiries()) {
            TransactionId id = TransactionId.parse(Problem.required(inquiry.transaction(), "transaction"));
            if (id.createdAt().isBefore(started) && transactions.find(id).isEmpty()) {
                LOG.warn(
                        "Aborting a transaction from before the start of the in-memory coordinator. If an earlier coordinator had"
                                + " committed it, other databases may keep its writes, transaction={}, participant={}",
                        id,
                        inquiry.participant());
                transactions.inquire(new Inquiry(inquiry.transaction(), inquiry.branch(), true, inquiry.participant()));
            }
        }
    }
}
