package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An event-driven equivalent of the blocking {@link Coordinator}, {@link CommitFlow}, {@link InquiryFlow} and {@link
 * LogAccess}, which uses the same pure plans.
 */
public final class SteppedCoordinator {

    /** Schedules actions in virtual time. */
    public interface Schedule {
        long nanos();

        void after(long millis, Runnable action);
    }

    /** An asynchronous voting round. */
    public interface Round {
        void requestVotes(TransactionId id, List<Branch> branches, Duration timeout, Consumer<RoundResult> then);
    }

    /** An asynchronous {@link SharedVoting}, which runs {@code then} when it has ended. */
    public interface SharedRound {
        void requestVotes(List<SharedVoting.Request> requests, Runnable then);
    }

    /** The faults that a mutant injects here. All methods return false without a mutant. */
    public interface InjectedBugs {
        boolean forgetsIndeterminateAppend();

        boolean respondsFromDryRun();

        boolean abortsWithoutAnEntry();

        boolean presumesAbort();

        boolean treatsTimeoutAsYes();
    }

    private final ReplicatedLog log;
    private final Proposer proposer;
    private final Round voting;
    private final InstantSource clock;
    private final Schedule schedule;
    private final Duration timeout;
    private final InjectedBugs injectedBugs;

    public SteppedCoordinator(
            ReplicatedLog log,
            Proposer proposer,
            Round voting,
            InstantSource clock,
            Schedule schedule,
            Duration timeout,
            InjectedBugs injectedBugs) {
        this.log = log;
        this.proposer = proposer;
        this.voting = voting;
        this.clock = clock;
        this.schedule = schedule;
        this.timeout = timeout;
        this.injectedBugs = injectedBugs;
    }

    /** The receiver of a result: a value, or the exception that the blocking form would throw. */
    public record ResultHandler<T>(Consumer<T> then, Consumer<RuntimeException> failed) {}

    /** Submits the command as a client request. */
    public void submit(Command command, ResultHandler<Reply> handler) {
        if (!isRefused(FeatureLevels.neededBy(command), handler)) {
            apply(command, handler);
        }
    }

    private boolean isRefused(int requiredLevel, ResultHandler<?> handler) {
        ClusterNodes nodes = log.applied().nodes();
        boolean refused = requiredLevel > nodes.level();
        if (refused) {
            schedule.after(0, () -> handler.failed().accept(new LevelTooLowException(requiredLevel, nodes)));
        }
        return refused;
    }

    private void apply(Command command, ResultHandler<Reply> handler) {
        withRetries(() -> proposer.submit(command), handler, new RetryPlan(schedule.nanos(), timeout));
    }

    public void read(ResultHandler<CoordinatorState> handler) {
        ResultHandler<CoordinatorState> certain = new ResultHandler<>(
                handler.then(),
                failure -> handler.failed()
                        .accept(
                                failure instanceof IndeterminateException
                                        ? new UnavailableException("no recent state", failure)
                                        : failure));
        withRetries(log::read, certain, new RetryPlan(schedule.nanos(), timeout));
    }

    private <T> void withRetries(
            Supplier<CompletableFuture<T>> attempt, ResultHandler<T> handler, RetryPlan retryPlan) {
        var unused = attempt.get()
                .whenComplete((value, thrown) -> schedule.after(
                        0,
                        thrown == null
                                ? () -> handler.then().accept(value)
                                : () -> retry(attempt, handler, retryPlan, thrown)));
    }

    private <T> void retry(
            Supplier<CompletableFuture<T>> attempt, ResultHandler<T> handler, RetryPlan retryPlan, Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        RuntimeException failure = LogAccess.translate(cause);
        if (injectedBugs.forgetsIndeterminateAppend() && failure instanceof IndeterminateException) {
            failure = new UnavailableException("forgotten", failure);
        }
        Duration pause;
        try {
            pause = retryPlan.afterFailure(failure, schedule.nanos());
        } catch (RuntimeException done) {
            handler.failed().accept(done);
            return;
        }
        schedule.after(pause.toMillis(), () -> withRetries(attempt, handler, retryPlan));
    }

    public void commit(CommitSpec order, ResultHandler<Reply> handler) {
        if (isRefused(FeatureLevels.FLOOR, handler)) {
            return;
        }
        CommitPlan plan = new CommitPlan(order, schedule.nanos());
        runStep(order, plan, log.isReadyLeader() ? plan.start(log.applied(), clock.millis()) : plan.start(), handler);
    }

    /** The commits of one request with {@code requestVotes}. */
    public final class Batch {

        private final List<SharedVoting.Request> requests = new ArrayList<>();
        private final List<ResultHandler<Reply>> awaitingVotes = new ArrayList<>();

        public void commit(CommitSpec order, ResultHandler<Reply> handler) {
            if (isRefused(FeatureLevels.FLOOR, handler)) {
                return;
            }
            CommitPlan plan = new CommitPlan(order, schedule.nanos());
            CommitPlan.Step first = plan.start(log.applied(), clock.millis());
            if (first instanceof CommitPlan.Step.RequestVotes missing) {
                awaitingVotes.add(handler);
                requests.add(new SharedVoting.Request(order.id(), missing.branches(), null, round -> {
                    awaitingVotes.remove(handler);
                    runStep(order, plan, plan.onVotes(round), handler);
                }));
            } else if (order.mayListUnvotedStep()) {
                awaitingVotes.add(handler);
            } else {
                runStep(order, plan, first, handler);
            }
        }

        /** Runs the shared round, and then rejects the commits that still lack votes. */
        public void requestVotes(SharedRound round) {
            round.requestVotes(
                    requests,
                    () -> awaitingVotes.forEach(
                            handler -> schedule.after(0, () -> handler.failed().accept(new VotesPendingException()))));
        }
    }

    private void runStep(CommitSpec order, CommitPlan plan, CommitPlan.Step step, ResultHandler<Reply> handler) {
        switch (step) {
            case CommitPlan.Step.Respond done -> handler.then().accept(done.reply());
            case CommitPlan.Step.Apply apply -> apply(order, plan, apply.command(), handler);
            case CommitPlan.Step.Read read ->
                read(new ResultHandler<>(recent -> dryRun(order, plan, recent, handler), handler.failed()));
            case CommitPlan.Step.RequestVotes requestVotes ->
                voting.requestVotes(
                        order.id(),
                        requestVotes.branches(),
                        plan.votingTimeout(log.applied(), clock.millis(), schedule.nanos()),
                        round -> runStep(order, plan, plan.onVotes(counted(requestVotes, round)), handler));
        }
    }

    private RoundResult counted(CommitPlan.Step.RequestVotes requestVotes, RoundResult round) {
        if (injectedBugs.treatsTimeoutAsYes() && round instanceof RoundResult.Failed) {
            var votes = new TreeMap<>(round.votes());
            requestVotes.branches().forEach(branch -> votes.put(branch.id(), Vote.PREPARED));
            return new RoundResult.Unanimous(votes);
        }
        return round;
    }

    private void apply(CommitSpec order, CommitPlan plan, Command command, ResultHandler<Reply> handler) {
        if (injectedBugs.respondsFromDryRun()
                || (injectedBugs.abortsWithoutAnEntry() && command instanceof Command.DecideAbort)) {
            Reply dryRunReply = Protocol.apply(log.applied(), command, new LogTime(clock.millis()))
                    .reply();
            runStep(order, plan, plan.onApplied(dryRunReply), handler);
            return;
        }
        apply(
                command,
                new ResultHandler<>(
                        reply -> runStep(order, plan, plan.onApplied(reply), handler),
                        failure -> refused(order, plan, failure, handler)));
    }

    private void refused(CommitSpec order, CommitPlan plan, RuntimeException failure, ResultHandler<Reply> handler) {
        if (!(failure instanceof InsufficientSpaceException full)) {
            handler.failed().accept(failure);
            return;
        }
        CommitPlan.Step next;
        try {
            next = plan.onInsufficientSpace(full);
        } catch (InsufficientSpaceException still) {
            handler.failed().accept(still);
            return;
        }
        runStep(order, plan, next, handler);
    }

    private void dryRun(CommitSpec order, CommitPlan plan, CoordinatorState recent, ResultHandler<Reply> handler) {
        CommitPlan.Step next;
        try {
            next = plan.onRead(recent, clock.millis());
        } catch (InsufficientSpaceException full) {
            handler.failed().accept(full);
            return;
        }
        runStep(order, plan, next, handler);
    }

    public void find(TransactionId id, ResultHandler<Reply> handler) {
        read(new ResultHandler<>(
                recent -> handler.then().accept(Coordinator.lookup(recent, id, clock.millis())), handler.failed()));
    }

    public void outcomes(List<BranchInquiry> inquiries, ResultHandler<List<Outcome>> handler) {
        InquiryPlan steps = new InquiryPlan(inquiries);
        runStep(steps, steps.start(), handler);
    }

    private void runStep(InquiryPlan steps, InquiryPlan.Step step, ResultHandler<List<Outcome>> handler) {
        switch (step) {
            case InquiryPlan.Step.Respond done ->
                schedule.after(0, () -> handler.then().accept(done.outcomes()));
            case InquiryPlan.Step.Read read ->
                read(new ResultHandler<>(
                        recent -> runStep(steps, steps.onRead(recent, clock.millis()), handler), handler.failed()));
            case InquiryPlan.Step.Apply apply ->
                apply(
                        apply.command(),
                        new ResultHandler<>(noted -> runStep(steps, steps.onApplied(), handler), handler.failed()));
            case InquiryPlan.Step.Propose propose -> propose(steps, propose.commands(), handler);
        }
    }

    private void propose(InquiryPlan steps, List<Command> commands, ResultHandler<List<Outcome>> handler) {
        List<CompletableFuture<Optional<Reply>>> replies = new ArrayList<>();
        for (Command command : commands) {
            replies.add(InquiryFlow.emptyOnFailure(
                    injectedBugs.presumesAbort()
                            ? CompletableFuture.completedFuture(new Reply.InquiryOutcome(Outcome.ABORT))
                            : proposer.submit(command)));
        }
        var unused = CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, never) -> runStep(
                        steps,
                        steps.onReplies(
                                replies.stream().map(CompletableFuture::join).toList()),
                        handler));
    }
}
