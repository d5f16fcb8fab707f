package dev.concordat.coordinator.console;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stuck transactions, grouped by the participant that blocks them. Its size is bounded, however many there are.
 *
 * @param transactions the number of stuck transactions
 * @param since the decision time of the oldest one; absent if there is none
 * @param undecided transactions that are past their deadline and still undecided, because a decision needs a leader
 * @param debtors participants that have not acknowledged: those with hazards first, then the longest overdue
 * @param moreDebtors the number of further participants that are not listed
 */
record StuckTransactions(
        int transactions, @Nullable Instant since, int undecided, List<StuckParticipant> debtors, int moreDebtors) {

    /**
     * A participant with stuck branches.
     *
     * @param branches how many of its branches are stuck
     * @param hazards how many of these are hazards
     * @param since the time of its oldest unacknowledged decision
     * @param shown a sample of the branches: hazards first, then the oldest
     */
    record StuckParticipant(String participant, int branches, int hazards, Instant since, List<StuckBranch> shown) {}

    /**
     * A stuck branch with its delivery details.
     *
     * @param label the transaction's business key
     * @param step the name of a saga's step
     * @param decision {@code commit} or {@code abort}
     * @param since the time of the decision
     */
    record StuckBranch(
            String transaction,
            @Nullable String name,
            @Nullable String label,
            String branch,
            @Nullable String step,
            String state,
            String decision,
            Instant since,
            int attempts,
            @Nullable String lastError,
            @Nullable Instant nextAttemptAt) {}
}
