package dev.concordat.sample.transfer;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.sample.Money;
import dev.concordat.sample.ProblemException;
import java.util.Map;
import java.util.Optional;
import org.springframework.stereotype.Service;

/** Executes transfers: the debit, the credit and this service's record form one global transaction. Thread-safe. */
@Service
class Transfers {

    private final BankGateway bankGateway;
    private final TransferRecords records;
    private final TransferResponses responses;
    private final Optional<DailyLimit> dailyLimit;
    private final Optional<Fees> fees;
    private final Optional<TransferEvents> events;

    Transfers(
            BankGateway bankGateway,
            TransferRecords records,
            TransferResponses responses,
            Optional<DailyLimit> dailyLimit,
            Optional<Fees> fees,
            Optional<TransferEvents> events) {
        this.bankGateway = bankGateway;
        this.records = records;
        this.responses = responses;
        this.dailyLimit = dailyLimit;
        this.fees = fees;
        this.events = events;
    }

    /**
     * Moves the money atomically.
     *
     * @throws ProblemException if the order is rejected, which aborts the transaction
     */
    @GlobalTransactional(name = "transfer")
    public TransferResponse transfer(TransferOrder order) {
        String transaction =
                GlobalTransactionContext.current().orElseThrow().id().value();
        try {
            dailyLimit.ifPresent(limit -> limit.check(order));
            long fee = fees.map(provider -> provider.charge(transaction)).orElse(0L);
            order.entries().forEach(entry -> bankGateway.postEntry(entry.getKey(), entry.getValue()));
            store(Transfer.of(transaction, order, fee, events.isPresent()));
            return responses.committed(transaction);
        } catch (ProblemException e) {
            throw new ProblemException(e.problem().withTransaction(transaction));
        }
    }

    /** Moves money that the current saga has reserved. An approved transfer is exempt from the daily limit. */
    public void transferHeld(TransferOrder order) {
        String saga = GlobalTransactionContext.current().orElseThrow().id().value();
        long fee = fees.map(provider -> provider.charge(saga)).orElse(0L);
        for (Map.Entry<AccountRef, Money> entry : order.entries()) {
            if (entry.getKey().equals(order.from())) {
                bankGateway.debitHeld(order.from(), order.amount());
            } else {
                bankGateway.postEntry(order.to(), order.amount());
            }
        }
        store(Transfer.of(saga, order, fee, events.isPresent()));
    }

    private void store(Transfer transfer) {
        events.ifPresent(queue -> queue.publish(transfer));
        records.write(transfer);
    }
}
