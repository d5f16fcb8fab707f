package dev.concordat.participant.internal.feature.monitoring;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.coordinator.client.HeartbeatClient;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeHeartbeat;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Gives new transactions their heartbeat terms, and explains an abort for silence to their callers. The turn of a saga brings its own. */
public final class Heartbeats implements TransactionFeature {

    private final @Nullable Duration timeout;
    private final Clusters clusters;
    private final HeartbeatSender sender;

    /** {@code timeout} is null if heartbeats are off. */
    public Heartbeats(@Nullable Duration timeout, Clusters clusters, HeartbeatSender sender) {
        this.timeout = timeout;
        this.clusters = clusters;
        this.sender = sender;
    }

    /** Returns the silence after which the coordinators may end a transaction or a turn; null if heartbeats are off. */
    public @Nullable Duration timeout() {
        return timeout;
    }

    @Override
    public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
        return timeout != null;
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> work, Next next) throws E {
        // A transaction may begin before the lifecycle beans have started.
        sender.start();
        BranchScope scope = next.scope();
        HeartbeatClient client = clusters.get(scope.cluster()).client().heartbeats();
        if (!options.saga()) {
            scope.extend(new ScopeHeartbeat(new HeartbeatTerms(Objects.requireNonNull(timeout), client.nodeCount())));
        }
        ScopeHeartbeat heartbeat = ScopeHeartbeat.of(scope).orElse(null);
        if (heartbeat == null) {
            return next.proceed(scope, work);
        }
        sender.add(scope);
        try {
            return next.proceed(scope, transaction -> {
                try {
                    return work.execute(transaction);
                } catch (Throwable thrown) {
                    // Otherwise the log would name the failure as the cause.
                    if (isAbortedForSilence(scope, heartbeat, client, thrown)) {
                        String silence = heartbeat.terms().describeSilence();
                        scope.branches().setRollbackOnly(new AbortCause(AbortCode.DEADLINE_PASSED, silence, silence));
                    }
                    throw thrown;
                }
            });
        } catch (Throwable thrown) {
            if (isAbortedForSilence(scope, heartbeat, client, thrown)) {
                throw explain(scope, heartbeat.terms(), thrown);
            }
            throw thrown;
        } finally {
            sender.onEnd(scope);
        }
    }

    /** After an abort for silence, the work usually fails at its next call, with an exception that does not show the cause. */
    private static boolean isAbortedForSilence(
            BranchScope scope, ScopeHeartbeat heartbeat, HeartbeatClient client, Throwable failure) {
        HeartbeatTerms terms = heartbeat.terms();
        return heartbeat.isAnnounced()
                && scope.age().compareTo(terms.timeout()) >= 0
                && !(failure instanceof Error)
                && client.isAbortedForSilence(HeartbeatReport.ReportedTransaction.of(
                        scope.transaction().value(), terms, null));
    }

    private static GlobalTransactionAbortedException explain(
            BranchScope scope, HeartbeatTerms terms, Throwable failure) {
        return new GlobalTransactionAbortedException(
                scope.transaction(),
                AbortReason.DEADLINE_PASSED.wireName(),
                terms.describeSilence() + ". This process was paused, for example at a breakpoint, or could not"
                        + " reach the coordinators. Raise the property to tolerate longer pauses, or set it to off"
                        + " while you debug",
                failure);
    }
}
