package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.lock.LockClient;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.TransactionLocksRequest;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.OriginHeader;
import dev.concordat.protocol.internal.OutcomeMarker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Makes the coordinators log a commit that listeners wait for. They log none for an unknown transaction whose branches are all
 * read-only. A lock is the only request that begins a transaction with a given id, so this takes one that no other transaction uses.
 */
final class RecordedCommit {

    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);

    /** A commit follows immediately, and the transaction's own timeout may exceed what coordinators accept. */
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

    private RecordedCommit() {}

    /** Begins the transaction at the coordinators if its commit needs that; returns why it must abort instead. */
    static Optional<AbortCause> ensure(BranchScope scope, List<BranchRequest> branches, Clusters clusters) {
        if (branches.stream().noneMatch(branch -> OutcomeMarker.isMarker(new BranchId(branch.branch())))
                || branches.stream().anyMatch(branch -> Vote.PREPARED.wireName().equals(branch.vote()))) {
            return Optional.empty();
        }
        // Hashed, because lock names are visible and a transaction id must not be disclosed.
        String name = "concordat:outcome:"
                + UUID.nameUUIDFromBytes(scope.transaction().value().getBytes(StandardCharsets.UTF_8));
        Duration timeout = Duration.ofMillis(Math.min(
                MAX_TIMEOUT.toMillis(),
                Math.max(MIN_TIMEOUT.toMillis(), scope.timeLeft().toMillis())));
        try {
            LockClient.Reply reply = new LockClient(
                            clusters.get(scope.cluster()).client())
                    .acquire(
                            scope.transaction(),
                            OriginHeader.of(scope.recordedOrigin()),
                            Duration.ZERO,
                            wait -> new TransactionLocksRequest(List.of(name), null, timeout, null, null));
            return reply.isOk() ? Optional.empty() : Optional.of(causeOf(reply));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(new AbortCause(AbortCode.REQUESTED, "the thread was interrupted before the commit"));
        }
    }

    private static AbortCause causeOf(LockClient.Reply reply) {
        String reason = switch (reply.problem()) {
            case "transaction-aborted" -> reply.reason();
            case LockClient.Reply.NO_RESPONSE, "overloaded" -> AbortCode.COORDINATOR_UNAVAILABLE.wireName();
            default -> AbortCode.COORDINATOR_REJECTED.wireName();
        };
        return new AbortCause(
                reason,
                "it could not be recorded for the listeners of a called service: " + reply.problem() + ": "
                        + reply.detail());
    }
}
