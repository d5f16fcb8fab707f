package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Collects votes and delivers decisions. In a test, a participant that has never registered is taken to be a stub, which votes
 * prepared and acknowledges every decision. Thread-safe.
 */
final class Dispatcher {

    private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(6);
    private static final long FIRST_PAUSE_MILLIS = 20;
    private static final long MAX_PAUSE_MILLIS = 1_000;

    private final Leases leases;
    private final Orders orders;
    private final Faults faults;
    private final Executor threads;

    Dispatcher(Leases leases, Orders orders, Faults faults, Executor threads) {
        this.leases = leases;
        this.orders = orders;
        this.faults = faults;
        this.threads = threads;
    }

    /** Requests the missing votes, and returns why the transaction must abort; null if it may commit. */
    @Nullable
    AbortReason collectVotes(Transaction transaction, Duration timeout) throws InterruptedException {
        for (Branch branch : transaction.branches()) {
            if (branch.isStep()) {
                continue;
            }
            if (branch.vote() == null && isStub(branch)) {
                branch.recordVote(Vote.PREPARED);
            } else if (branch.vote() == null) {
                if (isUnreachable(branch)) {
                    return AbortReason.PARTICIPANT_UNREACHABLE;
                }
                orders.send("prepare", transaction.id(), branch, timeout).ifPresent(branch::recordResult);
            }
            if (branch.vote() == null) {
                return AbortReason.PREPARE_TIMEOUT;
            }
            if (branch.vote() == Vote.REFUSED) {
                return AbortReason.VOTE_REFUSED;
            }
        }
        return null;
    }

    private boolean isStub(Branch branch) {
        return leases.isStub(branch.participant());
    }

    private boolean isUnreachable(Branch branch) {
        return branch.instance() == null
                ? leases.live(branch.participant()).isEmpty()
                : leases.channel(branch.participant(), branch.instance()).isEmpty();
    }

    /** Starts to deliver the decision to all branches whose turn it is, concurrently. */
    void deliver(Transaction transaction) {
        for (Branch branch : transaction.takeDue()) {
            Decision decision = Objects.requireNonNullElse(transaction.decisionFor(branch), Decision.ABORT);
            threads.execute(() -> {
                try {
                    deliver(transaction, branch, branch.order(decision));
                    deliver(transaction);
                } catch (InterruptedException closing) {
                    Thread.currentThread().interrupt();
                }
            });
        }
    }

    private void deliver(Transaction transaction, Branch branch, Decision decision) throws InterruptedException {
        TransactionId id = transaction.id();
        for (long pause = FIRST_PAUSE_MILLIS; branch.needsOrder(); pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
            faults.awaitRelease();
            if (faults.isDuplicating()) {
                attempt(id, branch, decision);
            }
            BranchResult result = attempt(id, branch, decision);
            transaction.recordAttempt(branch, result);
            if (branch.needsOrder()) {
                Thread.sleep(pause);
            }
        }
    }

    /** Starts to send one abort order to each branch that only a failed call has reported, if the transaction is decided. */
    void abortUncounted(Transaction transaction) {
        for (Branch branch : transaction.takeUncounted()) {
            threads.execute(() -> {
                try {
                    faults.awaitRelease();
                    attempt(transaction.id(), branch, Decision.ABORT);
                } catch (InterruptedException closing) {
                    Thread.currentThread().interrupt();
                }
            });
        }
    }

    private BranchResult attempt(TransactionId id, Branch branch, Decision decision) throws InterruptedException {
        return isStub(branch)
                ? new BranchResult(id.value(), branch.id(), "done", null)
                : orders.send(decision.wireName(), id, branch, ORDER_TIMEOUT)
                        .orElseGet(() -> new BranchResult(id.value(), branch.id(), "retry", "no result in time"));
    }
}
