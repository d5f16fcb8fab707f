package dev.concordat.sample.transfer;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.sample.ProblemException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;

/** Executes transfers: the debit, the credit and this service's record form one global transaction. Thread-safe. */
@Service
class Transfers {

    private final Teller teller;
    private final TransferRecords records;
    private final Answers answers;
    private final Optional<DailyLimit> dailyLimit;
    private final Optional<Fees> fees;
    private final Optional<TransferEvents> events;

    Transfers(
            Teller teller,
            TransferRecords records,
            Answers answers,
            Optional<DailyLimit> dailyLimit,
            Optional<Fees> fees,
            Optional<TransferEvents> events) {
        this.teller = teller;
        this.records = records;
        this.answers = answers;
        this.dailyLimit = dailyLimit;
        this.fees = fees;
        this.events = events;
    }

    /**
     * Moves the money atomically.
     *
     * @param claim the claim under which the response is committed together with the money; absent if the client sent
     *     no key
     * @throws ProblemException if the order is rejected, which aborts the transaction
     */
    @GlobalTransactional(name = "transfer")
    public Answer transfer(TransferOrder order, Claim.@Nullable Owned claim) {
        String transaction =
                GlobalTransactionContext.current().orElseThrow().id().value();
        try {
            dailyLimit.ifPresent(limit -> limit.check(order));
            long fee = fees.map(provider -> provider.charge(transaction)).orElse(0L);
            order.entries().forEach(entry -> teller.book(entry.getKey(), entry.getValue()));
            Transfer transfer = Transfer.of(transaction, order, fee, events.isPresent());
            events.ifPresent(queue -> queue.publish(transfer));
            Answer answer = answers.committed(transaction);
            records.write(transfer, claim, answer);
            return answer;
        } catch (ProblemException e) {
            throw new ProblemException(e.problem().in(transaction));
        }
    }
}
