package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.dispatch.BackOff;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes a tree's due work. All progress is in the log, so a new leader continues where the old one stopped. */
final class CallbackRunner {

    private static final Logger LOGGER = LoggerFactory.getLogger(CallbackRunner.class);

    private final LraStore store;
    private final BiFunction<LraTree, LraCallback, CallbackResult> sender;
    private final BackOff backOff;
    private final InstantSource clock;

    CallbackRunner(
            LraStore store,
            BiFunction<LraTree, LraCallback, CallbackResult> sender,
            BackOff backOff,
            InstantSource clock) {
        this.store = store;
        this.sender = sender;
        this.backOff = backOff;
        this.clock = clock;
    }

    /** Deletes the tree after its retention, or else applies its deadlines and sends its most overdue callback. */
    void runNext(String id) {
        if (store.deleteIfRetentionIsOver(id)) {
            return;
        }
        LraTree tree = store.read(id);
        CallbackPlan.pending(tree).stream()
                .min(Comparator.comparingLong(LraCallback::dueAt))
                .filter(callback -> callback.dueAt() <= clock.millis())
                .ifPresent(callback -> run(tree, callback));
    }

    private void run(LraTree tree, LraCallback callback) {
        String id = callback.lra().id();
        if (callback.isCompleteOrCompensate() && callback.participant().links().has(Relation.STATUS)) {
            store.update(id, current -> CallbackPlan.markCalled(current, callback));
        }
        CallbackResult result = sender.apply(tree, callback);
        int attempts = callback.participant().progress().attempts() + 1;
        long retryAt = clock.millis() + backOff.delayMillis(attempts);
        store.update(id, current -> CallbackPlan.record(current, callback, result, retryAt));
        if (result.kind() == CallbackResult.Kind.FAILED) {
            LOGGER.atError()
                    .addKeyValue("lra", tree.url(id))
                    .addKeyValue("participant", callback.participant().id())
                    .log("An LRA participant failed to complete or compensate: repair its data, then delete the LRA");
        } else if (result.kind() != CallbackResult.Kind.DONE && attempts == Progress.BLOCKED_ATTEMPTS) {
            LOGGER.atWarn()
                    .addKeyValue("lra", tree.url(id))
                    .addKeyValue("participant", callback.participant().id())
                    .addKeyValue("error", result.detail())
                    .log("An LRA participant has not finished; retries continue");
        }
    }
}
