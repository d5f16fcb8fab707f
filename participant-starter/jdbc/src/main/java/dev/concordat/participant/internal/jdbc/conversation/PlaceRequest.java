package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.transaction.branch.TransactionOrigin;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.TransactionId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.stream.Collectors;

/** A scope's request for a place. Guarded by the lock of its {@link HeldAdmission}. */
final class PlaceRequest {

    /** All services order by id, which is by age, so that concurrent calls of one transaction are admitted together. */
    static final Comparator<PlaceRequest> ORDER = Comparator.<PlaceRequest>comparingInt(request -> -request.connections)
            .thenComparing(PlaceRequest::transaction);

    enum State {
        WAITING,
        ADMITTED,
        /** A request of another method has taken its room in the full queue. */
        DISPLACED
    }

    final BranchScope scope;

    /** How many connections the transaction holds elsewhere. */
    final int connections;

    final Condition decided;
    State state = State.WAITING;

    PlaceRequest(BranchScope scope, Condition decided) {
        this.scope = scope;
        this.connections = scope.holders().current().connections();
        this.decided = decided;
    }

    TransactionId transaction() {
        return scope.transaction();
    }

    /** An initiator needs no web server for its own work, and phase two runs until the application has stopped. */
    boolean ignoresDrain() {
        return scope.rules().beginsDuringShutdown()
                && scope.branches().ownBranch().isEmpty();
    }

    void decide(State result) {
        state = result;
        decided.signal();
    }

    /**
     * Returns the request that leaves a full queue for this one: the last of the method that has the most, unless that is no
     * fairer. Requests that hold more connections than this one stay.
     */
    Optional<PlaceRequest> findDisplaceable(List<PlaceRequest> queue) {
        Map<TransactionOrigin, List<PlaceRequest>> byMethod = queue.stream()
                .filter(other -> other.connections <= connections)
                .collect(Collectors.groupingBy(other -> other.scope.begunBy()));
        int own = byMethod.getOrDefault(scope.begunBy(), List.of()).size();
        return byMethod.values().stream()
                .max(Comparator.comparingInt(List::size))
                .filter(most -> most.size() > own + 1)
                .map(most -> most.get(most.size() - 1));
    }
}
