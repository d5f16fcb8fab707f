package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Puts into commands who asks, as soon as every node of the cluster can read that. During an upgrade transactions belong to
 * nobody, and whoever knows one may decide it, as before.
 */
final class OwnerStamping {

    /** The level of a new cluster rises within moments of its start. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofMillis(20);

    /** For so long a state that was read counts as recent. */
    private static final Duration RECENT = Duration.ofSeconds(1);

    private final LogAccess log;
    private final long patienceEnds = System.nanoTime() + PATIENCE.toNanos();
    private volatile long recentUntil = System.nanoTime();

    OwnerStamping(LogAccess log) {
        this.log = log;
    }

    /** The name as it may be written: itself, or null. */
    @Nullable
    String writable(@Nullable String name) {
        if (name == null || name.equals(Header.NO_NAME)) {
            return writableNow(name);
        }
        while (!areReadable()) {
            if (isHeldBack(log.applied().nodes()) || System.nanoTime() - patienceEnds >= 0) {
                return null;
            }
            pause();
        }
        return name;
    }

    /** The name as it may be written at this moment: itself, or null. */
    @Nullable
    String writableNow(@Nullable String name) {
        return name == null || areReadable() ? name : null;
    }

    /**
     * Whether every node can read names. A node that has just started may have applied old entries only; a command that it
     * then wrote without a name would be stopped by no owner (S25). So it does not take its own word for a no.
     */
    private boolean areReadable() {
        long now = System.nanoTime();
        if (isLevelTooLow() && now - recentUntil >= 0) {
            log.read();
            recentUntil = now + RECENT.toNanos();
        }
        return !isLevelTooLow();
    }

    /** Whether it is known what {@link #writable} says of the name, so that nobody has to be asked. */
    boolean isSettled(@Nullable String name) {
        return name == null || !isLevelTooLow();
    }

    private boolean isLevelTooLow() {
        return log.applied().nodes().level() < FeatureLevels.neededByNames();
    }

    /** What an asker wants, in the name of an owner, or of an operator, or of neither. */
    @FunctionalInterface
    interface Call {
        Reply as(@Nullable String owner, @Nullable String operator);
    }

    /** The reply to what an asker wants: an operator may do it to what belongs to somebody else. */
    Reply answer(Requester asker, Call call) {
        return orAsOperator(call.as(writable(asker.principal()), null), asker, call);
    }

    /** @param reply to the same call in the name of the {@linkplain #writable writable} principal */
    Reply orAsOperator(Reply reply, Requester asker, Call call) {
        return isForOperator(reply, asker) ? call.as(null, writableNow(asker.operator())) : reply;
    }

    /** Whether the asker was refused as owner, and may try it as an operator. */
    static boolean isForOperator(Reply reply, Requester asker) {
        return asker.operator() != null
                && reply instanceof Reply.Rejected rejected
                && rejected.rejection() instanceof Rejection.NotOwner;
    }

    private static boolean isHeldBack(ClusterNodes nodes) {
        return nodes.nodes().values().stream().anyMatch(node -> node.level() < FeatureLevels.neededByNames());
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted while the nodes agree on what they can read", e);
        }
    }
}
