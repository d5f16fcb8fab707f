package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * A decision that has to be sent to one branch. Exists only for applied decisions (R1).
 *
 * @param callback the base URL to call instead of one of the participant's instances, or null
 * @param holder the instance that must receive the decision first because it may hold the branch open, or null for any
 *     instance
 * @param attempts the number of earlier attempts that have ended
 * @param trace the trace that the decision belongs to, or null
 * @param step whether the branch is a step of a saga
 */
public record Delivery(
        TransactionId transaction,
        BranchId branch,
        ParticipantName participant,
        @Nullable String callback,
        @Nullable String holder,
        Decision decision,
        int attempts,
        @Nullable TraceParent trace,
        boolean step) {}
