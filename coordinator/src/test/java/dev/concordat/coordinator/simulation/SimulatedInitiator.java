package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LockResult;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.initiator.CompletionPlan;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A simulated initiator, which begins one global transaction, makes its calls and completes it. It repeats requests
 * afterwards, and may die at any time.
 */
final class SimulatedInitiator {

    static final Duration VOTING = Duration.ofSeconds(2);
    /** Aborting an unknown transaction is a decision, which would outlast the simulation if it came after this time. */
    private static final long BEFORE_FORGETTING = 45_000;

    /** Longer than any retention after the last transaction began. */
    private static final long AFTER_FORGETTING = 115_000;

    private static final ParticipantName SELF = new ParticipantName("transfer");

    /** With grouped commits, commits are requested at multiples of this interval. */
    private static final long MEETING = 500;

    /** The shape of the transaction. */
    enum Kind {
        /** Two calls and a commit with a branch list. */
        TRANSFER,
        /** One call, which makes a nested call. */
        NESTED,
        /** The work fails at the end. */
        ABANDONED,
        /** Begun at a coordinator, with branches enlisted with their votes, and committed without a list. */
        BEGUN,
        /** Begun at a coordinator, with branches enlisted without votes. */
        BEGUN_SILENT,
        /** A branch list without votes. */
        SILENT,
        /** Reads every account through the protocol. */
        AUDIT,
        /** Only reads. */
        READ_ONLY,
        /** A conversation: later calls continue the held branches of earlier ones. The branch list has no votes. */
        HELD,
        /** Like {@link #HELD}, but begun at a coordinator, with enlisted branches. */
        HELD_BEGUN
    }

    private final SimulationContext context;
    private final SimulatedClient client;
    private final TransactionId id;
    private final Kind kind;
    private final long timeout;
    private final long budget;
    private final int account;
    private final long amount;
    private final BranchRegistry registry;
    private final List<BranchId> given = new ArrayList<>();
    private final List<BranchSpec> enlisted = new ArrayList<>();
    private final SimulatedService.@Nullable Instance[] heldAt = new SimulatedService.Instance[Network.SERVICES];
    private SimulatedService.@Nullable Task firstHeld;
    private final int heldCalls;
    private long deadline;
    private long sum;
    private boolean works = true;
    private boolean requestsCommit;
    private boolean knowsOfAnAbort;
    private boolean alive = true;

    /**
     * Creates a caller.
     *
     * @param client the client of the caller's process, which other callers may share
     */
    SimulatedInitiator(SimulationContext context, SimulatedClient client, TransactionId id, Kind kind) {
        this.context = context;
        this.client = client;
        this.id = id;
        this.kind = kind;
        this.timeout = context.between(2_000, 8_000);
        this.budget = context.oneIn(2) ? 7_000 : context.between(500, 3_000);
        this.account = (int) context.between(0, context.accounts);
        this.amount = kind == Kind.READ_ONLY ? 0 : context.between(1, 9);
        this.heldCalls = isHeld() ? 2 * (int) context.between(1, context.sharesVotes ? 2 : 4) : 0;
        this.registry = BranchRegistry.ofInitiator(SELF, context.is(Mutation.OMITS_LOST_CALL));
    }

    private boolean isAlive() {
        return alive;
    }

    private boolean diesAt(CrashPoint point) {
        if (alive && context.faults.crashes()) {
            context.coverage.crashed(point);
            context.cover(CoverageGoal.CALLER_CRASHED);
            context.log(id, () -> "the caller dies at " + point);
            alive = false;
        }
        return !alive;
    }

    private boolean isBegun() {
        return kind == Kind.BEGUN || kind == Kind.BEGUN_SILENT || kind == Kind.HELD_BEGUN;
    }

    private boolean isHeld() {
        return kind == Kind.HELD || kind == Kind.HELD_BEGUN;
    }

    private boolean isSilent() {
        return kind == Kind.SILENT || kind == Kind.BEGUN_SILENT;
    }

    void start() {
        deadline = context.eventQueue.now() + timeout;
        context.log(id, () -> "begins as " + kind);
        if (!isBegun()) {
            call(0);
            return;
        }
        Command.Begin begin = new Command.Begin(id, null, Duration.ofMillis(timeout), null);
        if (context.locks) {
            lock(begin);
            return;
        }
        send((node, reply) -> node.apply(begin, reply), result -> {
            if (result.value() instanceof Reply.Accepted) {
                call(0);
            }
        });
    }

    /** Begins the transaction by acquiring its locks, and aborts it if they stay held. */
    private void lock(Command.Begin begin) {
        LockOperation.Acquire acquire = new LockOperation.AcquireForTransaction(
                begin,
                context.oneIn(2) ? TimedLockUser.NAMES : List.of(TimedLockUser.NAMES.get(account)),
                Duration.ofMillis(context.between(0, 2_500)));
        send((node, reply) -> node.acquire(acquire, reply), result -> {
            works = result.value() instanceof Reply.OfLocks reply && reply.result() instanceof LockResult.Granted;
            if (works) {
                call(0);
            } else if (result.hasResponse()) {
                endByRequest();
            }
        });
    }

    private void send(RetryingRequest.Request<Reply> request, Consumer<RetryingRequest.Result<Reply>> callback) {
        new RetryingRequest<>(context, client, this::isAlive, request, budget, callback).start();
    }

    /** Makes the business calls sequentially. */
    private void call(int service) {
        if (isHeld()) {
            heldCall(service);
            return;
        }
        if (service == Network.SERVICES || (service == 1 && kind == Kind.NESTED)) {
            end();
            return;
        }
        if (diesAt(CrashPoint.CALLER_BEFORE_CALL)) {
            return;
        }
        BranchId branch = registry.calls().open();
        given.add(branch);
        SimulatedService target = context.services[service];
        SimulatedService.Instance instance = target.anyInstance();
        long left = Math.max(1, deadline - context.eventQueue.now());
        SimulatedService.Task task = new SimulatedService.Task(
                id,
                branch,
                account,
                service == 0 ? -amount : amount,
                kind == Kind.AUDIT,
                kind == Kind.NESTED,
                false,
                left);
        if (context.stray != null && context.oneIn(2)) {
            misroute(context.stray.anyInstance(), task, left);
        }
        context.network.call(
                Network.CALLERS,
                instance.place(),
                instance::isUp,
                Math.min(2_500, left),
                (Consumer<SimulatedService.TaskResult> reply) -> instance.work(task, reply),
                new Network.CallListener<>() {
                    @Override
                    public void onResponse(SimulatedService.TaskResult response) {
                        onCallCompleted(service, branch, target.name, response);
                    }

                    @Override
                    public void onRefused() {
                        onCallLost(service, branch, target.name);
                    }

                    @Override
                    public void onTimeout() {
                        onCallLost(service, branch, target.name);
                    }
                });
    }

    /** Simulates a proxy that also sends a repeated request to another participant, whose response is discarded. */
    private void misroute(SimulatedService.Instance instance, SimulatedService.Task task, long left) {
        SimulatedService.Task same = new SimulatedService.Task(
                task.id(), task.branch(), task.account(), task.delta(), task.audits(), false, false, left);
        context.network.send(Network.CALLERS, instance.place(), () -> {
            if (instance.isUp()) {
                instance.work(same, ignored -> context.cover(CoverageGoal.CALL_MISROUTED));
            }
        });
    }

    private void onCallLost(int service, BranchId branch, ParticipantName participant) {
        if (alive) {
            context.cover(CoverageGoal.CALL_LOST);
            works = false;
            registry.calls().recordLost(branch, participant, "no answer");
            enlist(service, branch, participant, null);
        }
    }

    private void onCallCompleted(
            int service, BranchId branch, ParticipantName participant, SimulatedService.TaskResult taskResult) {
        if (!alive) {
            return;
        }
        sum += taskResult.sum();
        BranchesHeader header = taskResult.header();
        Vote own = header.branches().stream()
                .filter(entry -> entry.branch().equals(branch))
                .map(BranchesHeader.Entry::vote)
                .findFirst()
                .orElse(Vote.REFUSED);
        boolean refused = header.branches().stream().anyMatch(entry -> entry.vote() == Vote.REFUSED);
        if (refused && context.is(Mutation.OMITS_REFUSED_BRANCH)) {
            header = new BranchesHeader(header.branches().stream()
                    .filter(entry -> entry.vote() != Vote.REFUSED)
                    .toList());
        }
        registry.calls().recordResponse(branch, header);
        header.branches().forEach(entry -> {
            if (!given.contains(entry.branch())) {
                given.add(entry.branch());
            }
        });
        works &= own != Vote.REFUSED || isSilent();
        enlist(service, branch, participant, own == Vote.REFUSED || isSilent() ? null : own);
    }

    /** Calls both services alternately, usually at the instances of the earlier calls. The last call may be late. */
    private void heldCall(int step) {
        if (step == heldCalls) {
            if (works && context.faults.processes && !context.faults.healed() && context.oneIn(8)) {
                reopen();
            } else {
                if (context.oneIn(4)) {
                    sendLateCall();
                }
                end();
            }
            return;
        }
        if (diesAt(CrashPoint.CALLER_BEFORE_CALL)) {
            return;
        }
        int service = step % Network.SERVICES;
        // Each pair of calls moves its own amount and uses its own row, which is free if a call reaches another
        // instance.
        long delta = (service == 0 ? -1 : 1) * (amount + step / Network.SERVICES);
        int row = (account + step / Network.SERVICES) % context.accounts;
        BranchId branch = registry.calls().open();
        heldSend(service, branch, row, delta, 2_500, response -> onHeldResponse(step, service, branch, response));
    }

    private void heldSend(
            int service,
            BranchId branch,
            int row,
            long delta,
            long timeout,
            Consumer<SimulatedService.@Nullable TaskResult> callback) {
        SimulatedService target = context.services[service];
        SimulatedService.Instance before = heldAt[service];
        SimulatedService.Instance instance = before == null || context.oneIn(8) ? target.anyInstance() : before;
        if (before != null && instance != before) {
            context.cover(CoverageGoal.HELD_CALL_ELSEWHERE);
        }
        heldAt[service] = instance;
        long left = Math.max(1, deadline - context.eventQueue.now());
        SimulatedService.Task task = new SimulatedService.Task(id, branch, row, delta, false, false, true, left);
        firstHeld = firstHeld == null ? task : firstHeld;
        context.network.call(
                Network.CALLERS,
                instance.place(),
                instance::isUp,
                Math.min(timeout, left),
                (Consumer<SimulatedService.TaskResult> reply) -> instance.work(task, reply),
                new Network.CallListener<>() {
                    @Override
                    public void onResponse(SimulatedService.TaskResult response) {
                        callback.accept(response);
                    }

                    @Override
                    public void onRefused() {
                        callback.accept(null);
                    }

                    @Override
                    public void onTimeout() {
                        callback.accept(null);
                    }
                });
    }

    private void onHeldResponse(
            int step, int service, BranchId branch, SimulatedService.@Nullable TaskResult response) {
        if (!alive) {
            return;
        }
        HeldBranches.Item item = response == null ? null : response.item();
        works &= item != null;
        BranchId named = item == null ? branch : item.branch();
        BranchSpec spec = new BranchSpec(
                named, context.services[service].name, null, null, item == null ? null : item.instance(), false);
        if (!given.contains(named)) {
            given.add(named);
        }
        if (enlisted.contains(spec) || !isBegun() || !works) {
            enlisted.remove(spec);
            enlisted.add(spec);
            heldCall(works ? step + 1 : heldCalls);
            return;
        }
        enlisted.add(spec);
        send((node, reply) -> node.apply(new Command.Enlist(id, spec, null), reply), result -> {
            works &= result.value() instanceof Reply.Accepted;
            heldCall(works ? step + 1 : heldCalls);
        });
    }

    /** Crashes the instance that executed the first call, and delivers that call again after the restart. */
    private void reopen() {
        SimulatedService.Instance instance = heldAt[0];
        SimulatedService.Task task = firstHeld;
        if (instance == null || task == null) {
            end();
            return;
        }
        instance.crash(context.between(10, 40));
        context.eventQueue.after(
                context.between(50, 90),
                () -> context.network.send(Network.CALLERS, instance.place(), () -> {
                    if (instance.isUp()) {
                        instance.work(task, ignored -> {});
                    }
                }));
        context.eventQueue.after(context.between(120, 300), this::end);
    }

    /**
     * Leaves an unawaited call in flight when the commit is requested. It must become part of the transaction or be
     * refused.
     */
    private void sendLateCall() {
        heldSend(0, registry.calls().open(), account, 0, 2_000, ignored -> {});
    }

    private void enlist(int service, BranchId branch, ParticipantName participant, @Nullable Vote vote) {
        BranchSpec spec = new BranchSpec(branch, participant, null, vote);
        enlisted.add(spec);
        if (!isBegun() || !works) {
            call(service + 1);
            return;
        }
        send((node, reply) -> node.apply(new Command.Enlist(id, spec, null), reply), result -> {
            works &= result.value() instanceof Reply.Accepted;
            call(service + 1);
        });
    }

    private void end() {
        if (diesAt(CrashPoint.CALLER_BEFORE_COMMIT)) {
            return;
        }
        if (isBegun() || isSilent() || isHeld()) {
            works &= !isHeld() || !context.oneIn(6);
            if (context.sharesVotes) {
                atNextMeeting(this::endByRequest);
            } else {
                endByRequest();
            }
            return;
        }
        if (kind == Kind.ABANDONED) {
            registry.setRollbackOnly(AbortCode.REQUESTED, "the work failed");
        } else if (context.eventQueue.now() >= deadline) {
            registry.setRollbackOnly(AbortCode.DEADLINE_PASSED, "its time was up");
        }
        if (context.groups) {
            atNextMeeting(() -> runStep(CompletionPlan.of(registry.sealForCompletion())));
        } else {
            runStep(CompletionPlan.of(registry.sealForCompletion()));
        }
    }

    /** Aligns the callers' completion times, so that their commits coincide. */
    private void atNextMeeting(Runnable completion) {
        context.eventQueue.after(MEETING - context.eventQueue.now() % MEETING, completion);
    }

    /** Follows the plan as an initiator with the starter does. */
    private void runStep(CompletionPlan.Step step) {
        switch (step) {
            case CompletionPlan.Step.Commit commit ->
                commit(
                        specs(commit.branches()),
                        reply -> runStep(CompletionPlan.afterCommit(commit.branches(), reply)));
            case CompletionPlan.Step.Abort abort -> abort(abort.abort());
            case CompletionPlan.Step.CleanUp ignored ->
                throw new IllegalStateException("calls get lost here, but none fails and leaves something behind");
            case CompletionPlan.Step.Completed ignored -> report(SafetyChecks.ReportedOutcome.COMMITTED);
            case CompletionPlan.Step.Aborted ignored -> report(SafetyChecks.ReportedOutcome.ABORTED);
            case CompletionPlan.Step.Unknown ignored -> report(SafetyChecks.ReportedOutcome.UNKNOWN);
        }
    }

    private void commit(List<BranchSpec> branches, Consumer<CommitReply> callback) {
        requestsCommit = true;
        commitBy(client, branches, result -> {
                    if (result.read() instanceof CommitReply.Committed) {
                        FinishingInstance.commitOwn(context, id, branches);
                    }
                    callback.accept(mutate(result));
                })
                .start();
        diesAt(CrashPoint.CALLER_AFTER_COMMIT_SENT);
    }

    /** Commits in a group if the process groups commits of this kind. */
    private RetryingRequest<Reply> commitBy(
            SimulatedClient sender, List<BranchSpec> branches, Consumer<RetryingRequest.Result<Reply>> callback) {
        CommitGroups.Commit commit = new CommitGroups.Commit(id, branches);
        if (commit.needsVotes() ? context.sharesVotes : context.groups && !isBegun()) {
            return new RetryingRequest<>(
                    context, sender, this::isAlive, sender.groupedTransport(commit), budget, callback);
        }
        return new RetryingRequest<>(
                context,
                sender,
                this::isAlive,
                (node, reply) -> node.commit(id, branches, VOTING, reply),
                budget,
                callback);
    }

    private CommitReply mutate(RetryingRequest.Result<Reply> result) {
        CommitReply reply = result.read();
        knowsOfAnAbort |= reply instanceof CommitReply.Aborted;
        if (reply instanceof CommitReply.NothingDecided) {
            context.checks.promisedUndecided(id);
        }
        if (reply instanceof CommitReply.Unknown && !result.hasResponse()) {
            if (context.is(Mutation.REPORTS_UNKNOWN_AS_COMMITTED)) {
                return new CommitReply.Committed(false);
            }
            if (context.is(Mutation.REPORTS_UNKNOWN_AS_ABORTED)) {
                return new CommitReply.Aborted("unknown");
            }
        }
        return reply;
    }

    private void abort(CompletionIntent.Abort abort) {
        List<BranchSpec> branches = specs(abort.branches());
        send((node, reply) -> node.abort(id, branches, reply), result -> {
            knowsOfAnAbort |= result.read() instanceof CommitReply.Aborted;
            runStep(CompletionPlan.afterAbort(abort, result.read()));
        });
    }

    private static List<BranchSpec> specs(List<BranchRequest> branches) {
        return branches.stream()
                .map(branch -> new BranchSpec(
                        new BranchId(branch.branch()),
                        new ParticipantName(branch.participant()),
                        branch.callback(),
                        branch.vote() == null ? null : Vote.fromWire(branch.vote())))
                .toList();
    }

    /** Completes the transaction as a plain REST client does, which reports only the result that it received. */
    private void endByRequest() {
        if (!works) {
            send((node, reply) -> node.abort(id, enlisted, reply), result -> reportReply(result.read()));
            return;
        }
        List<BranchSpec> list =
                kind == Kind.SILENT || kind == Kind.HELD || context.random.nextBoolean() ? enlisted : List.of();
        commit(list, this::reportReply);
    }

    private void reportReply(CommitReply reply) {
        if (reply instanceof CommitReply.Committed) {
            report(SafetyChecks.ReportedOutcome.COMMITTED);
        } else if (reply instanceof CommitReply.Aborted) {
            report(SafetyChecks.ReportedOutcome.ABORTED);
        } else {
            report(SafetyChecks.ReportedOutcome.UNKNOWN);
        }
    }

    private void report(SafetyChecks.ReportedOutcome outcome) {
        context.checks.onOutcomeReported(id, outcome, given);
        if (outcome == SafetyChecks.ReportedOutcome.COMMITTED && kind == Kind.AUDIT) {
            context.checks.audited(id, sum);
        }
        if (context.oneIn(2)) {
            context.eventQueue.after(context.between(1, 4_000), this::query);
        }
        if (context.oneIn(3)) {
            context.eventQueue.after(context.between(1, 20_000), () -> repeatRequest(outcome));
        }
        if (context.oneIn(6) && context.eventQueue.now() < BEFORE_FORGETTING) {
            // The transaction is certainly forgotten by then, unless an operator resolved it.
            context.eventQueue.after(
                    AFTER_FORGETTING - context.eventQueue.now() + context.between(0, 30_000),
                    () -> repeatRequest(outcome));
        }
    }

    private void query() {
        query(client, 2);
    }

    /** Reads the transaction through the given client, and again after each result. */
    private void query(SimulatedClient reader, int times) {
        ViewTracker.ObservedView oldest = context.checks.onViewRequest(id);
        RetryingRequest.Request<Reply> request = (node, reply) -> node.find(id, reply);
        new RetryingRequest<Reply>(context, reader, this::isAlive, request, budget, result -> {
                    if (result.answer() != null) {
                        context.checks.viewed(id, oldest, result.answer().served());
                    }
                    if (times > 1) {
                        context.eventQueue.after(context.between(1, 300), () -> query(reader, times - 1));
                    }
                })
                .start();
    }

    /** Lets another client read the transaction. */
    void queryFromOtherClient() {
        query(new SimulatedClient(context, Network.CALLERS), 3);
    }

    /**
     * Repeats the request or sends the opposite one. The result must be the same or none, or "forgotten" after the
     * retention (S15).
     */
    private void repeatRequest(SafetyChecks.ReportedOutcome before) {
        if (before == SafetyChecks.ReportedOutcome.COMMITTED && context.oneIn(4)) {
            repeat(this::abortBy);
        } else if (before == SafetyChecks.ReportedOutcome.ABORTED
                && !(requestsCommit && knowsOfAnAbort && context.random.nextBoolean())) {
            // A transaction that was guaranteed to be undecided is never committed again.
            if (context.eventQueue.now() < BEFORE_FORGETTING || context.eventQueue.now() >= AFTER_FORGETTING) {
                repeat(this::abortBy);
            }
        } else {
            commitAgain(before);
        }
    }

    private void commitAgain(SafetyChecks.ReportedOutcome before) {
        List<BranchSpec> list = isBegun() ? List.of() : enlisted;
        if (before == SafetyChecks.ReportedOutcome.UNKNOWN && (kind == Kind.TRANSFER || kind == Kind.READ_ONLY)) {
            return;
        }
        boolean sameList =
                isBegun() || kind == Kind.SILENT || kind == Kind.HELD || kind == Kind.TRANSFER || kind == Kind.AUDIT;
        if (sameList && requestsCommit) {
            context.checks.onRetry(id);
            repeat(sender -> commitBy(sender, list, this::repeated));
        }
    }

    private RetryingRequest<Reply> abortBy(SimulatedClient sender) {
        return new RetryingRequest<>(
                context,
                sender,
                this::isAlive,
                (node, reply) -> node.abort(id, List.of(), reply),
                budget,
                this::repeated);
    }

    /** Repeats the request from the same process, or from another process of the same service. */
    private void repeat(Function<SimulatedClient, RetryingRequest<Reply>> request) {
        SimulatedClient sender = context.random.nextBoolean() ? client : new SimulatedClient(context, Network.CALLERS);
        request.apply(sender).start();
    }

    private void repeated(RetryingRequest.Result<Reply> result) {
        if (result.answer() != null) {
            context.checks.repeated(id, result.answer().served());
        }
        reportReply(result.read());
    }

    /** Lets a late call enlist a branch that no other party knows of. */
    void enlistFromElsewhere() {
        if (isBegun()) {
            BranchSpec stray = new BranchSpec(new BranchId("9"), SimulatedService.nameOf(0), null, null);
            sendFromOtherClient((node, reply) -> node.apply(new Command.Enlist(id, stray, null), reply), result -> {});
        }
    }

    /** Lets another client abort the transaction, concurrently with its caller. */
    void abortFromElsewhere() {
        sendFromOtherClient((node, reply) -> node.abort(id, List.of(), reply), result -> {
            if (result.hasResponse() && result.read() instanceof CommitReply.Aborted) {
                context.checks.onOutcomeReported(id, SafetyChecks.ReportedOutcome.ABORTED, given);
            }
        });
    }

    private void sendFromOtherClient(
            RetryingRequest.Request<Reply> request, Consumer<RetryingRequest.Result<Reply>> callback) {
        new RetryingRequest<>(
                        context,
                        new SimulatedClient(context, Network.CALLERS),
                        this::isAlive,
                        request,
                        budget,
                        callback)
                .start();
    }
}
