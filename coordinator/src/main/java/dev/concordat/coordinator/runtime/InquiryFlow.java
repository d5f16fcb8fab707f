package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogStart;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.Outcome;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves inquiries about in-doubt branches by executing the steps of an {@link InquiryPlan} on the calling thread. */
final class InquiryFlow {

    private static final Logger LOGGER = LoggerFactory.getLogger(InquiryFlow.class);
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

    private final AtomicLong nextReport = new AtomicLong();
    private final LogAccess log;
    private final Proposer proposer;
    private final InstantSource clock;
    private final Origins origins;
    private final OpenTransactionTracker openTransactions;
    private final OrphanedBranches orphans;

    InquiryFlow(LogAccess log, Proposer proposer, InstantSource clock, Origins origins) {
        this.log = log;
        this.proposer = proposer;
        this.clock = clock;
        this.origins = origins;
        this.openTransactions = new OpenTransactionTracker(log::applied, clock);
        this.orphans = new OrphanedBranches(clock);
    }

    OpenTransactionTracker openTransactions() {
        return openTransactions;
    }

    OrphanedBranches orphans() {
        return orphans;
    }

    List<Outcome> resolve(List<BranchInquiry> inquiries) {
        InquiryPlan plan = new InquiryPlan(inquiries, origins::of);
        InquiryPlan.Step step = plan.start();
        while (true) {
            switch (step) {
                case InquiryPlan.Step.Respond respond -> {
                    openTransactions.record(inquiries, respond.outcomes());
                    orphans.record(inquiries, log.applied());
                    reportLost(inquiries);
                    return respond.outcomes();
                }
                case InquiryPlan.Step.Read read -> step = plan.onRead(log.read(), clock.millis());
                case InquiryPlan.Step.Apply apply -> {
                    log.apply(apply.command());
                    step = plan.onApplied();
                }
                case InquiryPlan.Step.Propose propose -> step = plan.onReplies(submitAll(propose.commands()));
            }
        }
    }

    private void reportLost(List<BranchInquiry> inquiries) {
        CoordinatorState state = log.applied();
        inquiries.stream()
                .filter(inquiry -> inquiry.expired() && isLeftToOperator(state, inquiry))
                .findFirst()
                .filter(inquiry -> isReportDue())
                .ifPresent(inquiry -> LOGGER.atError()
                        .addKeyValue("transaction", inquiry.transaction())
                        .addKeyValue("participant", inquiry.participant())
                        .addKeyValue("log-started-at", LogStart.of(state).instant())
                        .log(
                                "A prepared branch is older than this cluster's log, so an earlier log may have committed it."
                                        + " It keeps its locks. Start the coordinators with their previous concordat.data-dir, or"
                                        + " finish it with the command lost"));
    }

    private static boolean isLeftToOperator(CoordinatorState state, BranchInquiry inquiry) {
        return LogStart.isAfter(state, inquiry.transaction())
                && !state.table().unfinished().contains(inquiry.transaction())
                && InquiryChecks.outcome(state, inquiry) == Outcome.PENDING;
    }

    private boolean isReportDue() {
        long now = clock.millis();
        long due = nextReport.get();
        return now >= due && nextReport.compareAndSet(due, now + REPORT_INTERVAL.toMillis());
    }

    private List<Optional<Reply>> submitAll(List<Command> commands) {
        List<CompletableFuture<Optional<Reply>>> replies = commands.stream()
                .map(command -> emptyOnFailure(proposer.submit(command)))
                .toList();
        return replies.stream().map(CompletableFuture::join).toList();
    }

    /** Maps any failure to an empty result. */
    static CompletableFuture<Optional<Reply>> emptyOnFailure(CompletableFuture<Reply> submitted) {
        return submitted.handle((reply, failure) -> failure == null ? Optional.of(reply) : Optional.empty());
    }
}
