package dev.concordat.sample.transfer;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.sample.ProblemException;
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
            Transfer transfer = Transfer.of(transaction, order, fee, events.isPresent());
            events.ifPresent(queue -> queue.publish(transfer));
            records.write(transfer);
            return responses.committed(transaction);
        } catch (ProblemException e) {
            throw new ProblemException(e.problem().withTransaction(transaction));
        }
    }
}
