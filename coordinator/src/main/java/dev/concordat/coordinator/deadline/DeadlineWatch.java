package dev.concordat.coordinator.deadline;

import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.runtime.Proposer;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.TransactionId;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the abort of overdue transactions, and advances log time on an idle cluster or when a timed lock is due to end. The entry's timestamp
 * determines whether a deadline has really passed, so an early or duplicate proposal changes nothing.
 */
final class DeadlineWatch implements AppliedListener {

    /** Maximum number of aborts proposed per check, the most overdue first. The rest follow in later checks. */
    static final int MAX_ABORTS_PER_CHECK = 256;

    private static final Logger LOG = LoggerFactory.getLogger(DeadlineWatch.class);

    private final Proposer proposer;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final DeadlineSettings settings;
    private final Set<TransactionId> inFlight = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean advancing = new AtomicBoolean();
    private volatile CoordinatorState latest = CoordinatorState.empty();
    private volatile boolean isLeader;
    private volatile long lastApplied;

    /**
     * Creates a watch that is inactive until this node is the leader.
     *
     * @param nanos a monotonic clock, such as {@link System#nanoTime}
     */
    DeadlineWatch(Proposer proposer, InstantSource clock, LongSupplier nanos, DeadlineSettings settings) {
        this.proposer = proposer;
        this.clock = clock;
        this.nanos = nanos;
        this.settings = settings;
    }

    @Override
    public void onApplied(List<Effect> effects, CoordinatorState after) {
        latest = after;
        lastApplied = nanos.getAsLong();
    }

    @Override
    public void onLeaderReady(CoordinatorState state) {
        latest = state;
        lastApplied = nanos.getAsLong();
        isLeader = true;
    }

    @Override
    public void onNotLeader() {
        isLeader = false;
    }

    /** Runs one check. Never blocks. */
    void check() {
        if (!isLeader) {
            return;
        }
        LogTime now = new LogTime(clock.millis());
        latest.expiredAt(now, MAX_ABORTS_PER_CHECK).stream()
                .filter(inFlight::add)
                .forEach(this::expire);
        boolean idle = nanos.getAsLong() - lastApplied >= settings.idle().toNanos();
        if ((idle || latest.locks().isDue(now)) && advancing.compareAndSet(false, true)) {
            propose(new Command.AdvanceTime(), reply -> advancing.set(false));
        }
    }

    /** Whether no proposal is in flight. */
    boolean isIdle() {
        return inFlight.isEmpty() && !advancing.get();
    }

    private void expire(TransactionId id) {
        propose(new Command.AbortIfExpired(id), reply -> {
            inFlight.remove(id);
            if (reply instanceof Reply.Accepted aborted && aborted.transaction().isSaga()) {
                LOG.atInfo()
                        .addKeyValue("transaction", id)
                        .addKeyValue("name", aborted.transaction().header().name())
                        .log(
                                aborted.transaction() instanceof Active
                                        ? "A turn of a saga has exceeded its timeout with prepared branches, so it is cancelled"
                                        : "A saga has expired, so its steps are cancelled");
            }
        });
    }

    /**
     * Runs {@code onCompletion} even if the submission throws, or the command would stay marked as in flight and never be
     * proposed again.
     */
    private void propose(Command command, Consumer<@Nullable Reply> onCompletion) {
        try {
            var unused = proposer.submit(command).whenComplete((reply, failure) -> onCompletion.accept(reply));
        } catch (RuntimeException | Error notSubmitted) {
            onCompletion.accept(null);
            throw notSubmitted;
        }
    }
}
