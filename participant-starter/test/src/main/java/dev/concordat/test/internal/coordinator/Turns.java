package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.ResumeRequest;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.TransactionId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves the routes that suspend and resume sagas. Thread-safe. */
final class Turns {

    private record Turn(
            int number,
            @Nullable String claim,
            boolean suspended,
            Instant since,
            @Nullable Instant expiresAt) {}

    private final Transactions transactions;
    private final Locks locks;
    private final Map<TransactionId, Turn> turns = new HashMap<>();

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
            if (!resume(saga, request.body(ResumeRequest.class))) {
                transactions.abort(saga.id(), null);
            }
            return Problem.requireNotAborted(saga.view());
        });
    }

    private Transaction saga(Router.Request request) {
        Transaction transaction = transactions.get(TransactionId.parse(request.variable(1)));
        if (transaction.view().saga() == null) {
            throw Problem.conflict("saga-conflict", "The transaction is not a saga.");
        }
        return transaction;
    }

    private Turn turnOf(Transaction saga) {
        return turns.getOrDefault(
                saga.id(), new Turn(0, null, false, saga.view().createdAt(), null));
    }

    private synchronized SagaView view(Transaction saga) {
        if (saga.decision() != null) {
            throw decided();
        }
        Turn turn = turnOf(saga);
        return new SagaView(
                saga.id().value(),
                saga.view().name(),
                turn.suspended() ? SagaView.SUSPENDED : SagaView.RUNNING,
                turn.number(),
                turn.since(),
                turn.expiresAt());
    }

    private synchronized void suspend(Transaction saga, SuspendRequest request) {
        Turn turn = turnOf(saga);
        List<Branch> votes = Transactions.branches(request.branches());
        boolean isCurrent = request.turn() == turn.number();
        if (saga.decision() != null || request.turn() < turn.number() || (isCurrent && turn.suspended())) {
            return;
        }
        if (isCurrent
                ? !Objects.equals(request.claim(), turn.claim())
                : !turn.suspended() || request.turn() != turn.number() + 1 || !votes.isEmpty()) {
            throw conflict();
        }
        votes.forEach(saga::enlist);
        if (saga.branches().stream().allMatch(branch -> branch.isStep() || !branch.isOpen())) {
            locks.releaseCompletionLock(saga.id());
        }
        turns.put(saga.id(), new Turn(request.turn(), request.claim(), true, Instant.now(), null));
    }

    /** Returns false if the saga must abort. */
    private synchronized boolean resume(Transaction saga, ResumeRequest request) {
        if (saga.view().reason() != null) {
            return false;
        }
        if (saga.decision() != null) {
            throw decided();
        }
        Turn turn = turnOf(saga);
        Instant now = Instant.now();
        if (turn.suspended() && request.turn() == turn.number() + 1) {
            turns.put(saga.id(), new Turn(request.turn(), request.claim(), false, now, now.plus(request.timeout())));
            return true;
        }
        if (!turn.suspended()
                && request.turn() == turn.number()
                && request.claim().equals(turn.claim())) {
            return true;
        }
        if (turn.expiresAt() == null || now.isBefore(turn.expiresAt())) {
            throw conflict();
        }
        return false;
    }

    private static Problem decided() {
        return Problem.conflict("transaction-decided", "The transaction is already decided.");
    }

    private static Problem conflict() {
        return Problem.conflict("saga-conflict", "The request does not fit the saga's turn.");
    }
}
