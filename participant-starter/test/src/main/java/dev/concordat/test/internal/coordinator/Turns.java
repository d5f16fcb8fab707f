package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.CancelTurnRequest;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ResumeRequest;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serves the routes that suspend and resume sagas, and cancel their turns. A silent turn is cancelled only when another request looks
 * for the next, so that a breakpoint in a test does no harm. Thread-safe.
 */
final class Turns {

    /** The request that has the latest turn. */
    private record Claim(
            @Nullable String name,
            Instant since,
            @Nullable Instant expiresAt,
            @Nullable HeartbeatTerms heartbeat) {}

    private final Transactions transactions;
    private final Locks locks;
    private final Map<TransactionId, Claim> claims = new HashMap<>();
    private final Map<TransactionId, Instant> lastHeartbeats = new HashMap<>();

    Turns(Transactions transactions, Locks locks) {
        this.transactions = transactions;
        this.locks = locks;
    }

    void addTo(Router router) {
        router.add("GET", "/v1/sagas/*", request -> view(saga(request)));
        router.add("POST", "/v1/sagas/*/suspend", request -> {
            Transaction saga = saga(request);
            suspend(saga, request.body(SuspendRequest.class));
            return Problem.requireNotAborted(saga.view());
        });
        router.add("POST", "/v1/sagas/*/resume", request -> {
            Transaction saga = saga(request);
            if (!resume(saga, request.body(ResumeRequest.class), heartbeatOf(request))) {
                transactions.abort(saga.id(), null);
            }
            return Problem.requireNotAborted(saga.view());
        });
        router.add("POST", "/v1/sagas/*/cancel-turn", request -> {
            Transaction saga = saga(request);
            cancel(saga, request.body(CancelTurnRequest.class));
            return Problem.requireNotAborted(transactions.awaitCancels(saga));
        });
        router.add("POST", HeartbeatReport.PATH, request -> receive(request.body(HeartbeatReport.class)));
    }

    private static @Nullable HeartbeatTerms heartbeatOf(Router.Request request) {
        List<String> header = request.headers().get(HeartbeatTerms.HEADER);
        return header == null ? null : HeartbeatTerms.parseHeader(header.get(0));
    }

    private synchronized HeartbeatReport.ReportedAborts receive(HeartbeatReport report) {
        Problem.required(report.running(), "running")
                .forEach(entry -> lastHeartbeats.replace(TransactionId.parse(entry.transaction()), Instant.now()));
        return HeartbeatReport.ReportedAborts.NONE;
    }

    private Transaction saga(Router.Request request) {
        Transaction transaction = transactions.get(TransactionId.parse(request.variable(1)));
        if (transaction.view().saga() == null) {
            throw Problem.conflict("saga-conflict", "The transaction is not a saga.");
        }
        return transaction;
    }

    private Claim claimOf(Transaction saga) {
        return claims.getOrDefault(saga.id(), new Claim(null, saga.view().createdAt(), null, null));
    }

    private static boolean isSuspended(Transaction saga) {
        return !saga.turn().running() && !saga.isCancellingTurn();
    }

    private boolean isRunning(Transaction saga, int turn, @Nullable String claim) {
        return saga.turn().running()
                && saga.turn().number() == turn
                && Objects.equals(claim, claimOf(saga).name());
    }

    private synchronized SagaView view(Transaction saga) {
        cancelIfSilent(saga);
        if (saga.decision() != null) {
            throw decided();
        }
        TurnProgress turn = saga.turn();
        Claim claim = claimOf(saga);
        return new SagaView(
                saga.id().value(),
                saga.view().name(),
                turn.running() ? SagaView.RUNNING : isSuspended(saga) ? SagaView.SUSPENDED : SagaView.CANCELLING,
                turn.number(),
                claim.since(),
                claim.expiresAt(),
                turn.lastCancelled());
    }

    private void cancelIfSilent(Transaction saga) {
        HeartbeatTerms terms = claimOf(saga).heartbeat();
        Instant last = lastHeartbeats.get(saga.id());
        if (saga.decision() == null
                && terms != null
                && last != null
                && Instant.now().isAfter(last.plus(terms.timeout()))) {
            cancel(saga, AbortReason.DEADLINE_PASSED, List.of());
        }
    }

    private synchronized void suspend(Transaction saga, SuspendRequest request) {
        TurnProgress turn = saga.turn();
        List<Branch> votes = Transactions.branches(request.branches());
        saga.requireCurrent(votes);
        if (saga.decision() != null) {
            return;
        }
        if (request.turn() > 0 && request.turn() == turn.lastCancelled()) {
            throw Problem.turnCancelled();
        }
        if (request.turn() < turn.number() || (request.turn() == turn.number() && !turn.running())) {
            return;
        }
        if (isSuspended(saga) && request.turn() == turn.number() + 1 && votes.isEmpty()) {
            saga.resume(locks.sweep());
        } else if (!isRunning(saga, request.turn(), request.claim())) {
            throw conflict();
        }
        saga.suspend(votes);
        if (saga.branches().stream().allMatch(branch -> branch.isStep() || !branch.isOpen())) {
            locks.releaseCompletionLock(saga.id());
        }
        endClaim(saga);
    }

    private void endClaim(Transaction saga) {
        claims.put(saga.id(), new Claim(null, Instant.now(), null, null));
        lastHeartbeats.remove(saga.id());
    }

    /** Returns false if the saga must abort. */
    private synchronized boolean resume(Transaction saga, ResumeRequest request, @Nullable HeartbeatTerms heartbeat) {
        cancelIfSilent(saga);
        if (saga.view().reason() != null) {
            return false;
        }
        if (saga.decision() != null) {
            throw decided();
        }
        Instant now = Instant.now();
        if (isSuspended(saga) && request.turn() == saga.turn().number() + 1) {
            saga.resume(locks.sweep());
            claims.put(saga.id(), new Claim(request.claim(), now, now.plus(request.timeout()), heartbeat));
            lastHeartbeats.put(saga.id(), now);
            return true;
        }
        if (isRunning(saga, request.turn(), request.claim())) {
            return true;
        }
        Claim claim = claimOf(saga);
        if (claim.expiresAt() != null && !now.isBefore(claim.expiresAt())) {
            if (claim.heartbeat() == null) {
                return false;
            }
            cancel(saga, AbortReason.DEADLINE_PASSED, List.of());
        }
        if (saga.decision() == null) {
            throw conflict();
        }
        return false;
    }

    private synchronized void cancel(Transaction saga, CancelTurnRequest request) {
        List<Branch> listed = Transactions.branches(request.branches());
        if (saga.decision() == Decision.COMMIT) {
            saga.requireCurrent(listed);
            throw Problem.conflict("transaction-committed", "The transaction is committed.");
        }
        if (saga.decision() != null
                || (request.turn() > 0 && request.turn() == saga.turn().lastCancelled())) {
            return;
        }
        if (!isRunning(saga, request.turn(), Problem.required(request.claim(), "claim"))) {
            throw conflict();
        }
        cancel(saga, AbortReason.REQUESTED, listed);
    }

    private void cancel(Transaction saga, AbortReason reason, List<Branch> listed) {
        transactions.cancelTurn(saga, reason, listed);
        endClaim(saga);
    }

    private static Problem decided() {
        return Problem.conflict("transaction-decided", "The transaction is already decided.");
    }

    private static Problem conflict() {
        return Problem.conflict("saga-conflict", "The request does not fit the saga's turn.");
    }
}
