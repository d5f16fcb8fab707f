package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Adds the caller's name to commands once every node of the cluster can read it. During an upgrade, transactions have
 * no owner, and any caller that knows an id may decide that transaction, as in older versions.
 */
final class OwnerStamping {

    /** How long to wait for the feature level, which a new cluster raises within moments of its start. */
    private static final Duration LEVEL_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** How long the result of a read counts as recent. */
    private static final Duration READ_VALIDITY = Duration.ofSeconds(1);

    private final LogAccess log;
    private final long levelDeadline = System.nanoTime() + LEVEL_TIMEOUT.toNanos();
    private volatile long readValidUntil = System.nanoTime();

    OwnerStamping(LogAccess log) {
        this.log = log;
    }

    /** Returns the name if it may be written, otherwise null. Waits briefly for the level of a new cluster. */
    @Nullable
    String awaitWritableName(@Nullable String name) {
        if (name == null || name.equals(Header.ANONYMOUS)) {
            return nameIfWritable(name);
        }
        while (!areNamesSupported()) {
            if (hasOutdatedNode(log.applied().nodes()) || System.nanoTime() - levelDeadline >= 0) {
                return null;
            }
            pause();
        }
        return name;
    }

    /** Returns the name if it may be written right now, otherwise null. */
    @Nullable
    String nameIfWritable(@Nullable String name) {
        return name == null || areNamesSupported() ? name : null;
    }

    /**
     * Whether every node can read names. A negative local result is confirmed with a linearizable read, because a node
     * that has just started may have applied only old entries. A command that it wrote without a name would bypass the
     * ownership check (S25).
     */
    private boolean areNamesSupported() {
        long now = System.nanoTime();
        if (isLevelTooLow() && now - readValidUntil >= 0) {
            log.read();
            readValidUntil = now + READ_VALIDITY.toNanos();
        }
        return !isLevelTooLow();
    }

    /** Whether the result of {@link #awaitWritableName} for this name is known without querying other nodes. */
    boolean isWritableWithoutBlocking(@Nullable String name) {
        return name == null || !isLevelTooLow();
    }

    private boolean isLevelTooLow() {
        return log.applied().nodes().level() < FeatureLevels.OWNERS;
    }

    /** A request that can be executed as an owner, as an operator, or as neither. */
    @FunctionalInterface
    interface StampedCall {
        Reply executeAs(@Nullable String owner, @Nullable String operator);
    }

    /** Executes the request as the caller, and again as an operator if another principal owns the transaction. */
    Reply execute(Requester requester, StampedCall stampedCall) {
        return retryAsOperatorIfNeeded(
                stampedCall.executeAs(awaitWritableName(requester.principal()), null), requester, stampedCall);
    }

    /**
     * Repeats the call as an operator if it was rejected for ownership and the caller is an operator.
     *
     * @param reply the reply to the same call made as the {@linkplain #awaitWritableName writable} principal
     */
    Reply retryAsOperatorIfNeeded(Reply reply, Requester requester, StampedCall stampedCall) {
        return needsOperatorRetry(reply, requester)
                ? stampedCall.executeAs(null, nameIfWritable(requester.operator()))
                : reply;
    }

    /** Whether the caller was rejected as not being the owner, and may retry as an operator. */
    static boolean needsOperatorRetry(Reply reply, Requester requester) {
        return requester.operator() != null
                && reply instanceof Reply.Rejected rejected
                && rejected.rejection() instanceof Rejection.NotOwner;
    }

    private static boolean hasOutdatedNode(ClusterNodes nodes) {
        return nodes.nodes().values().stream().anyMatch(node -> node.level() < FeatureLevels.OWNERS);
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_INTERVAL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted while the nodes agree on what they can read", e);
        }
    }
}
