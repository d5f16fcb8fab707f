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

    Transfers(Teller teller, TransferRecords records, Answers answers, Optional<DailyLimit> dailyLimit) {
        this.teller = teller;
        this.records = records;
        this.answers = answers;
        this.dailyLimit = dailyLimit;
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
            order.entries().forEach(entry -> teller.book(entry.getKey(), entry.getValue()));
        } catch (ProblemException e) {
            throw new ProblemException(e.problem().in(transaction));
        }
        Answer answer = answers.committed(transaction);
        records.write(Transfer.of(transaction, order), claim, answer);
        return answer;
    }
}
