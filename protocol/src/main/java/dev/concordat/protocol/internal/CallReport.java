package dev.concordat.protocol.internal;

import dev.concordat.protocol.BranchRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/transactions/{id}/calls}, which a service sends before it responds to a call with a ticket.
 * {@code /uncounted} takes it too, without receipts or a veto, for the branches that a failed call has left.
 *
 * @param call the random branch id that the service gave to this execution
 * @param participant the service that received the call
 * @param branches the branches of the call and of its nested calls
 * @param receipts the sums of its held branches, in the form of a commit's {@link ReceiptsHeader}
 * @param veto why the transaction must abort; absent if the call has succeeded
 */
public record CallReport(
        String ticket,
        String call,
        String participant,
        List<BranchRequest> branches,
        @Nullable String receipts,
        @Nullable String veto) {

    /** Omits the ticket. */
    @Override
    public String toString() {
        return "CallReport[" + call + "]";
    }
}
