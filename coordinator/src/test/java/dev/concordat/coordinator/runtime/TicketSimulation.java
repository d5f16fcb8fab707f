package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.SnapshotCodec;
import dev.concordat.coordinator.transaction.Aborted;
import dev.concordat.coordinator.transaction.Aborting;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Transition;
import dev.concordat.participant.internal.transaction.branch.CallResult;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.CallCount;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one transaction of a plain REST caller against {@link TicketServices}. {@link CallResult}, the state machine, its codecs and
 * {@link CommitPlan} are the production ones. Messages are lost, duplicated and delayed, and holders and leaders die.
 */
final class TicketSimulation {

    private static final LogTime NOW = new LogTime(1_750_000_000_000L);
    private static final TransactionId ID = TransactionId.of(NOW.millis(), new byte[10]);
    private static final int LEVEL = FeatureLevels.FLOOR;
    private static final Reply CALLS_MISSING = new Reply.Rejected(new Rejection.CallsMissing(ID));

    /** A broken rule, and the start of the message that reports it. */
    enum Mutant {
        HAS_NO_COUNT_IN_THE_LOG("R18"),
        REPORTS_NO_RECEIPTS("R18"),
        REPORTS_NO_NESTED_BRANCH("R18"),
        RESPONDS_WITHOUT_CONFIRMATION("R18"),
        WITHDRAWS_AFTER_A_LOST_REPLY("R18"),
        ADDS_A_REPORT_TWICE("Needless abort");

        final String violates;

        Mutant(String violates) {
            this.violates = violates;
        }
    }

    /** What some run must reach. */
    enum Goal {
        COMMITTED_CONCURRENT_CALLS,
        COMMITTED_NESTED_WORK,
        COMMITTED_A_REPEATED_CALL,
        COMMITTED_WITHOUT_A_FAILED_CALL,
        COMMITTED_DESPITE_A_REPORT_DELIVERED_TWICE,
        COMMITTED_DESPITE_A_LATE_REPORT,
        COMMITTED_AFTER_A_RESTORE,
        COMMITTED_AFTER_A_LEADER_CHANGE,
        COMMITTED_AFTER_A_REQUEST_WITHOUT_THE_COUNT,
        COMMITTED_A_DUPLICATE_FOR_A_COUNTED_FAILURE,
        ABORTED_BY_THE_COUNT,
        ABORTED_BY_THE_COUNT_AFTER_THE_VOTES,
        ABORTED_BY_THE_RECEIPTS,
        ABORTED_BY_A_VETO,
        ABORTED_BY_A_HOLDER
    }

    private final RandomSteps steps;
    private final TicketServices services;
    private final @Nullable Mutant mutant;
    private final Set<Goal> goalsOfACommit = EnumSet.noneOf(Goal.class);

    /** The writes of each execution that the caller has called, directly or through the proxy, and that has ended. */
    private final Map<BranchId, Set<BranchId>> writes = new HashMap<>();

    private final Set<BranchId> duplicates = new HashSet<>();
    private final Set<BranchId> logged = new HashSet<>();
    private final Set<BranchId> accepted = new HashSet<>();

    private CoordinatorState state = CoordinatorState.empty();
    private int executions;
    private int unsentCalls;
    private int openCalls;
    private int countedFailures;
    private boolean voted;
    private @Nullable Reply response;

    TicketSimulation(long seed, @Nullable Mutant mutant) {
        this.steps = new RandomSteps(seed);
        this.services = new TicketServices(steps);
        this.mutant = mutant;
    }

    Set<Goal> run() {
        apply(new Command.AnnounceNode(new ClusterNode("n1", "http://n1", LEVEL, "1")));
        apply(new Command.RaiseLevel(LEVEL, List.of("n1")));
        apply(new Command.Begin(ID, null, Duration.ofMinutes(1), null, false, "0".repeat(64)));
        unsentCalls = 1 + steps.below(3);
        sendNextCall();
        if (steps.fault(6)) {
            steps.addLate(services::killHolder);
        }
        steps.runAll();
        GlobalTransaction decided = transaction();
        require(!(decided instanceof Active), "Progress: the transaction is undecided");
        require(
                response instanceof Reply.Accepted reply && isAborted(reply.transaction()) == isAborted(decided),
                "R2: the commit request has returned " + response);
        return isAborted(decided) ? checkAbort(decided) : checkCommit(decided);
    }

    private void sendNextCall() {
        unsentCalls--;
        openCalls++;
        call(false);
        if (unsentCalls > 0 && steps.oneIn(3)) {
            goalsOfACommit.add(Goal.COMMITTED_CONCURRENT_CALLS);
            sendNextCall();
        }
    }

    /** The proxy may send a second copy, whose response it discards. A call that times out may still run. */
    private void call(boolean isRepeat) {
        if (steps.fault(8)) {
            steps.addLate(() -> duplicates.add(serve(discarded -> {})));
        }
        if (steps.fault(10)) {
            if (steps.oneIn(2)) {
                steps.addLate(() -> serve(discarded -> {}));
            }
            steps.add(() -> onFailure(isRepeat));
            return;
        }
        steps.add(() -> serve(success -> steps.add(() -> {
            if (success == null) {
                onFailure(isRepeat);
                return;
            }
            accepted.add(success);
            if (isRepeat) {
                goalsOfACommit.add(Goal.COMMITTED_A_REPEATED_CALL);
            }
            endCall();
        })));
    }

    /** The caller repeats the call, continues without it, or wrongly counts it. */
    private void onFailure(boolean isRepeat) {
        if (!isRepeat && steps.oneIn(2)) {
            call(true);
            return;
        }
        if (steps.fault(3)) {
            countedFailures++;
        } else {
            goalsOfACommit.add(Goal.COMMITTED_WITHOUT_A_FAILED_CALL);
        }
        endCall();
    }

    private void endCall() {
        openCalls--;
        if (unsentCalls > 0) {
            sendNextCall();
        } else if (openCalls == 0) {
            commit(!accepted.isEmpty() && steps.oneIn(8) ? null : count());
        }
    }

    private int count() {
        return accepted.size() + countedFailures;
    }

    /** Checks the ticket, runs the call and reports it. The reply is the id of the execution, or null for an error. */
    private BranchId serve(Consumer<@Nullable BranchId> reply) {
        BranchId id = new BranchId("c" + ++executions);
        if (!(transaction() instanceof Active)) {
            reply.accept(null);
            return id;
        }
        steps.add(() -> services.execute(id, ended -> {
            writes.put(id, ended.writes());
            Map<String, String> headers =
                    Map.of(BranchesHeader.NAME, ended.branches().format(), ReceiptsHeader.NAME, ended.receipts());
            CallResult.of(id, OwningCluster.STANDARD, ended.succeeded() ? 200 : 500, headers::get)
                    .ifPresentOrElse(result -> report(id, result, reply), () -> reply.accept(null));
        }));
        return id;
    }

    private void report(BranchId id, CallResult result, Consumer<@Nullable BranchId> reply) {
        if (steps.fault(12)) {
            // The report or its reply is lost, or the instance dies.
            if (steps.oneIn(2)) {
                steps.addLate(() -> log(id, result));
            }
            if (mutant == Mutant.WITHDRAWS_AFTER_A_LOST_REPLY) {
                services.rollBack(id);
            }
            reply.accept(mutant == Mutant.RESPONDS_WITHOUT_CONFIRMATION ? id : null);
            return;
        }
        if (steps.oneIn(6)) {
            steps.addLate(() -> log(mutant == Mutant.ADDS_A_REPORT_TWICE ? id.child(9) : id, result));
        }
        steps.add(() -> reply.accept(log(id, result) ? id : null));
    }

    /** Returns whether the coordinator confirms the report. */
    private boolean log(BranchId id, CallResult result) {
        boolean isLate = !(transaction() instanceof Active);
        List<BranchSpec> branches = result.branches().stream()
                .filter(branch -> mutant != Mutant.REPORTS_NO_NESTED_BRANCH
                        || !branch.branch().contains("."))
                .map(TicketSimulation::convert)
                .toList();
        Map<BranchId, Long> receipts = mutant == Mutant.REPORTS_NO_RECEIPTS ? Map.of() : result.receipts();
        Reply reply = apply(new Command.ReportCall(
                ID, id, TicketServices.SERVICE, branches, new TreeMap<>(receipts), result.veto()));
        boolean confirmed = reply instanceof Reply.Accepted stored && stored.transaction() instanceof Active;
        if (confirmed && !logged.add(id)) {
            goalsOfACommit.add(Goal.COMMITTED_DESPITE_A_REPORT_DELIVERED_TWICE);
        } else if (isLate && !logged.contains(id)) {
            goalsOfACommit.add(Goal.COMMITTED_DESPITE_A_LATE_REPORT);
        }
        return confirmed;
    }

    private static BranchSpec convert(BranchRequest branch) {
        String vote = branch.vote();
        return new BranchSpec(
                new BranchId(branch.branch()),
                new ParticipantName(branch.participant()),
                null,
                vote == null ? null : Vote.fromWire(vote),
                branch.instance(),
                false);
    }

    private void commit(@Nullable Integer calls) {
        CommitPlan plan =
                new CommitPlan(new CommitSpec(ID, List.of(), Duration.ofSeconds(5), Duration.ZERO).withCalls(calls), 0);
        schedule(plan, plan.start(state, NOW.millis()));
    }

    /** After a leader change the caller repeats its request, and the former leader's plan may continue too. */
    private void schedule(CommitPlan plan, CommitPlan.Step step) {
        if (!steps.oneIn(12)) {
            steps.add(() -> execute(plan, step));
            return;
        }
        goalsOfACommit.add(Goal.COMMITTED_AFTER_A_LEADER_CHANGE);
        steps.add(() -> commit(count()));
        if (steps.oneIn(2)) {
            steps.addLate(() -> execute(plan, step));
        }
    }

    private void execute(CommitPlan plan, CommitPlan.Step step) {
        switch (step) {
            case CommitPlan.Step.Read read -> schedule(plan, plan.onRead(state, NOW.millis()));
            case CommitPlan.Step.Apply apply -> schedule(plan, plan.onApplied(apply(mutate(apply.command()))));
            case CommitPlan.Step.RequestVotes request -> {
                voted = true;
                schedule(plan, plan.onVotes(services.requestVotes(request.branches())));
            }
            case CommitPlan.Step.Respond respond -> onResponse(respond.reply());
        }
    }

    private void onResponse(Reply reply) {
        if (reply.equals(CALLS_MISSING)) {
            goalsOfACommit.add(Goal.COMMITTED_AFTER_A_REQUEST_WITHOUT_THE_COUNT);
            commit(count());
        } else {
            response = reply;
        }
    }

    /** The mutant accepts in the log any count that has passed the dry run and got its votes. */
    private Command mutate(Command command) {
        return mutant == Mutant.HAS_NO_COUNT_IN_THE_LOG
                        && command instanceof Command.DecideCommit commit
                        && !commit.branches().isEmpty()
                ? new Command.DecideCommit(ID, commit.branches(), null, null, null, logged.size())
                : command;
    }

    /** Applies the command as it is read from the log, sometimes on a node that has started from a snapshot. */
    private Reply apply(Command command) {
        if (steps.oneIn(8)) {
            restore();
        }
        byte[] entry = EntryCodec.encode(new LogEntry("n1", 1, 1, LEVEL, NOW, List.of(command)));
        Transition transition = Protocol.apply(
                state, EntryCodec.decode(ByteBuffer.wrap(entry)).commands().getFirst(), NOW);
        state = transition.state();
        return transition.reply();
    }

    private void restore() {
        try {
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            SnapshotCodec.write(state, snapshot);
            state = SnapshotCodec.read(new ByteArrayInputStream(snapshot.toByteArray()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!logged.isEmpty() && transaction() instanceof Active) {
            goalsOfACommit.add(Goal.COMMITTED_AFTER_A_RESTORE);
        }
    }

    private GlobalTransaction transaction() {
        return Objects.requireNonNull(state.table().find(ID));
    }

    private static boolean isAborted(GlobalTransaction transaction) {
        return transaction instanceof Aborting || transaction instanceof Aborted;
    }

    /** The first two conditions leave room for other executions only if the caller has counted as many failures. */
    private Set<Goal> checkCommit(GlobalTransaction committed) {
        require(logged.containsAll(accepted), "R18: the commit lacks a call whose success the caller received");
        require(logged.size() == count(), "R18: the commit has another number of calls than the caller counted");
        List<BranchId> durable = committed.branches().all().stream()
                .flatMap(branch -> services.writesIn(branch.id()).stream())
                .sorted()
                .toList();
        List<BranchId> expected = logged.stream()
                .flatMap(call -> writes.getOrDefault(call, Set.of()).stream())
                .sorted()
                .toList();
        require(durable.equals(expected), "R18: the commit has the writes " + durable + ", not " + expected);
        if (durable.size() > logged.size()) {
            goalsOfACommit.add(Goal.COMMITTED_NESTED_WORK);
        }
        if (logged.stream().anyMatch(duplicates::contains)) {
            goalsOfACommit.add(Goal.COMMITTED_A_DUPLICATE_FOR_A_COUNTED_FAILURE);
        }
        return logged.isEmpty() ? Set.of() : goalsOfACommit;
    }

    private Set<Goal> checkAbort(GlobalTransaction aborted) {
        String cause = aborted.timeline().events().stream()
                .flatMap(event -> Stream.ofNullable(event.detail()))
                .collect(Collectors.joining("; "));
        require(steps.hasHadFault(), "Needless abort: " + cause);
        if (cause.contains(CallCount.MISMATCH_PREFIX)) {
            return Set.of(voted ? Goal.ABORTED_BY_THE_COUNT_AFTER_THE_VOTES : Goal.ABORTED_BY_THE_COUNT);
        }
        if (cause.contains(ReceiptsHeader.MISMATCH_PREFIX)) {
            return Set.of(Goal.ABORTED_BY_THE_RECEIPTS);
        }
        return Set.of(cause.contains("cannot commit") ? Goal.ABORTED_BY_A_VETO : Goal.ABORTED_BY_A_HOLDER);
    }

    private static void require(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError(violation);
        }
    }
}
