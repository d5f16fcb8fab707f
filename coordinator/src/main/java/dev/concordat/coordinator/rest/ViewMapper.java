package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.Aborted;
import dev.concordat.coordinator.transaction.Aborting;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.Committed;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.OperatorAbort;
import dev.concordat.coordinator.transaction.TransactionEvent;
import dev.concordat.coordinator.transaction.Turn;
import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.LeaseView;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.TimelineEvent;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Converts the state machine's values to API response bodies. */
@Component
public final class ViewMapper {

    private final InstantSource clock;

    public ViewMapper(InstantSource clock) {
        this.clock = clock;
    }

    static SagaView turnOf(Active saga) {
        Turn turn = saga.turn();
        return new SagaView(
                saga.id().value(),
                saga.header().name(),
                turn.suspended() ? SagaView.SUSPENDED : turn.isRunning() ? SagaView.RUNNING : SagaView.CANCELLING,
                turn.number(),
                turn.since().instant(),
                instant(turn.expiresAt()),
                turn.lastCancelled());
    }

    public TransactionView of(GlobalTransaction transaction) {
        AbortReason reason = reasonOf(transaction);
        TraceParent trace = transaction.header().trace();
        Label label = transaction.header().label();
        OperatorAbort abort = transaction.header().operatorAbort();
        return new TransactionView(
                transaction.id().value(),
                transaction.header().name(),
                transaction.header().initiator(),
                transaction.status().wireName(),
                transaction instanceof Decided decided ? decided.decision().wireName() : null,
                reason == null ? null : reason.wireName(),
                reason == null ? null : AbortDescriptions.sentence(transaction, reason),
                transaction.id().createdAt(),
                instant(transaction.header().deadline()),
                transaction instanceof Decided decided ? decided.decidedAt().instant() : null,
                transaction instanceof Finished finished
                        ? finished.completedAt().instant()
                        : null,
                transaction.branches().all().stream()
                        .map(branch -> of(transaction, branch))
                        .toList(),
                transaction.timeline().events().stream().map(ViewMapper::of).toList(),
                transaction.timeline().isSummary() ? true : null,
                trace == null ? null : trace.traceId(),
                transaction.isSaga() ? true : null,
                label == null ? null : label.text(),
                transaction instanceof Active active ? instant(active.suspendedAt()) : null,
                abort == null ? null : abort.operator(),
                abort == null
                        ? null
                        : abort.participants().stream()
                                .map(ParticipantName::value)
                                .toList());
    }

    /** Returns the abort reason, or null unless the decision is to abort. */
    static @Nullable AbortReason reasonOf(GlobalTransaction transaction) {
        return switch (transaction) {
            case Active active -> null;
            case Committing committing -> null;
            case Committed committed -> null;
            case Aborting aborting -> aborting.reason();
            case Aborted aborted -> aborted.reason();
        };
    }

    BranchView of(GlobalTransaction transaction, Branch branch) {
        Undelivered open = Undelivered.partOf(transaction);
        Branch blocker = open != null && open.branches().find(branch.id()) != null ? open.blockerOf(branch) : null;
        return new BranchView(
                branch.id().value(),
                branch.participant().value(),
                branch.vote() == null ? null : branch.vote().wireName(),
                branch.state().wireName(),
                branch.delivery().attempts(),
                branch.delivery().lastError(),
                notBeforeNow(branch.delivery().nextAttemptAt()),
                instant(branch.delivery().acknowledgedAt()),
                branch.instance(),
                branch.isStep() ? BranchRequest.STEP : null,
                blocker == null ? null : blocker.id().value(),
                branch.spec().name(),
                branch.isStep() ? StepStates.of(transaction, branch) : null);
    }

    /**
     * Replaces a past time with the current time: an overdue delivery is queued or waits for an unreachable
     * participant, so it happens now or later.
     */
    private @Nullable Instant notBeforeNow(@Nullable LogTime time) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        return time == null || time.instant().isAfter(now) ? instant(time) : now;
    }

    /**
     * Builds the view of a lease.
     *
     * @param lostUntil transactions created up to this time can no longer be decided, because of a restore
     * @param leader the leader's URL, if known
     */
    LeaseView of(Instance instance, ClusterId cluster, LogTime lostUntil, @Nullable String leader) {
        Duration closedFor = Duration.ofMillis(lostUntil.millis() - clock.millis());
        return new LeaseView(
                instance.participant().value(),
                instance.instance(),
                instance.url(),
                instance.expiresAt().instant(),
                cluster.value(),
                closedFor.isPositive() ? closedFor.toString() : null,
                leader,
                instance.channel());
    }

    private static TimelineEvent of(TransactionEvent event) {
        return new TimelineEvent(event.at().instant(), event.kind().wireName(), event.detail());
    }

    private static @Nullable Instant instant(@Nullable LogTime time) {
        return time == null ? null : time.instant();
    }
}
