package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptTotals;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A branch with its vote and the progress of phase two. Thread-safe. */
final class Branch {

    private final BranchRequest request;
    private @Nullable Vote vote;
    private @Nullable String voteDetail;
    private @Nullable String result;
    private @Nullable String lastError;
    private int attempts;

    Branch(BranchRequest request) {
        this.request = new BranchRequest(
                new BranchId(Problem.required(request.branch(), "branch")).value(),
                new ParticipantName(Problem.required(request.participant(), "participant")).value(),
                request.vote(),
                null,
                request.instance(),
                request.kind(),
                request.name());
        this.vote = request.vote() == null ? null : Vote.fromWire(request.vote());
        if (request.callback() != null) {
            throw Problem.invalid("The in-memory coordinator sends no callbacks. Let the participant poll.");
        }
    }

    String id() {
        return request.branch();
    }

    String participant() {
        return request.participant();
    }

    /** Returns the instance that holds the local transaction open, if any. */
    @Nullable
    String instance() {
        return request.instance();
    }

    boolean isStep() {
        return request.kind() != null;
    }

    /** Returns the order that the branch gets. A step without a vote belongs to a failed call. */
    synchronized Decision order(Decision decision) {
        return isStep() && vote == null ? Decision.ABORT : decision;
    }

    synchronized @Nullable Vote vote() {
        return vote;
    }

    /** Records a vote, unless the branch already has one. */
    synchronized void recordVote(@Nullable Vote newVote) {
        vote = vote == null ? newVote : vote;
    }

    /** Records the result of a prepare order. */
    synchronized void recordResult(BranchResult prepared) {
        recordVote(Vote.fromWire(prepared.result()));
        voteDetail = prepared.detail();
    }

    /** Returns the cause that the participant has sent with a refusal. */
    synchronized Optional<String> refusal() {
        return vote == Vote.REFUSED && voteDetail != null
                ? Optional.of("branch " + id() + " refused: " + voteDetail)
                : Optional.empty();
    }

    /** Returns why the holder's vote does not match the initiator's receipts. */
    synchronized Optional<String> findMismatch(ReceiptTotals receipts) {
        BranchId branch = new BranchId(id());
        return instance() == null ? Optional.empty() : receipts.findMismatch(branch, vote, voteDetail);
    }

    boolean agreesWith(Branch other) {
        Vote thisVote = vote();
        Vote otherVote = other.vote();
        return participant().equals(other.participant())
                && (instance() == null || other.instance() == null || instance().equals(other.instance()))
                && (thisVote == null || otherVote == null || thisVote == otherVote);
    }

    /** Whether the branch has yet to acknowledge the decision. */
    synchronized boolean isOpen() {
        return vote != Vote.READ_ONLY && vote != Vote.REFUSED && !"done".equals(result);
    }

    /** Whether the decision must be sent, or sent again. A hazard is not retried. */
    synchronized boolean needsOrder() {
        return isOpen() && !"hazard".equals(result);
    }

    synchronized boolean awaitsFirstAttempt() {
        return isOpen() && attempts == 0;
    }

    synchronized void recordAttempt(String outcome, @Nullable String detail) {
        attempts++;
        result = outcome;
        lastError = outcome.equals("done") ? null : detail;
    }

    synchronized void clearResult() {
        result = null;
    }

    synchronized BranchView view(@Nullable Decision decision, @Nullable String waitsFor) {
        return new BranchView(
                id(),
                participant(),
                vote == null ? null : vote.wireName(),
                state(decision),
                attempts,
                lastError,
                null,
                null,
                instance(),
                request.kind(),
                waitsFor,
                request.name(),
                null);
    }

    private String state(@Nullable Decision decision) {
        if ("done".equals(result) || vote == Vote.REFUSED) {
            return decision != null && order(decision) == Decision.COMMIT ? "committed" : "aborted";
        }
        if ("hazard".equals(result)) {
            return "hazard";
        }
        return vote == null ? "enlisted" : vote.wireName();
    }
}
