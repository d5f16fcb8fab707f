package dev.concordat.coordinator.runtime;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * A participant's query for the outcome of a branch that it has prepared.
 *
 * @param expired whether the branch has waited longer than its timeout, by the participant's clock
 * @param participant the inquiring participant, or null if the request did not name it
 */
public record BranchInquiry(
        TransactionId transaction,
        BranchId branch,
        boolean expired,
        @Nullable ParticipantName participant) {}
