package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.START;
import static dev.concordat.coordinator.transaction.TransactionFixtures.abort;
import static dev.concordat.coordinator.transaction.TransactionFixtures.acknowledge;
import static dev.concordat.coordinator.transaction.TransactionFixtures.begin;
import static dev.concordat.coordinator.transaction.TransactionFixtures.by;
import static dev.concordat.coordinator.transaction.TransactionFixtures.commit;
import static dev.concordat.coordinator.transaction.TransactionFixtures.enlist;
import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static dev.concordat.coordinator.transaction.TransactionFixtures.readOnly;
import static dev.concordat.coordinator.transaction.TransactionFixtures.unvoted;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Every state in which a command about {@link TransactionFixtures#ID} can be applied, and every kind of command. */
final class StateTableCases {

    private static final ParticipantName BANK = new ParticipantName("bank");

    private StateTableCases() {}

    /** Returns the states, keyed by their column name in state-table.txt. */
    static Map<String, CoordinatorState> states() {
        CoordinatorState active = TestReplica.after(by("alice", begin()), enlist(prepared("1")), enlist(prepared("2")))
                .state();
        Map<String, CoordinatorState> states = new LinkedHashMap<>();
        states.put("ahead", at(START.minus(Limits.MAX_AHEAD).minus(Duration.ofMillis(1))));
        states.put("unknown", at(START));
        states.put("forgotten", at(START.plus(TransactionFixtures.RETENTION).plus(Duration.ofMillis(1))));
        states.put("lost", lost());
        states.put("Active", active);
        states.put("Active, late", passed(active, TransactionFixtures.TIMEOUT));
        states.put(
                "Committing",
                TestReplica.after(by("alice", commit(prepared("1"), prepared("2"))))
                        .state());
        states.put(
                "Committed",
                TestReplica.after(by("alice", commit(prepared("1"), prepared("2"))), acknowledge("1"), acknowledge("2"))
                        .state());
        states.put(
                "Aborting",
                TestReplica.after(by("alice", abort(prepared("1"), prepared("2"))))
                        .state());
        states.put(
                "Aborted",
                TestReplica.after(by("alice", abort(prepared("1"), prepared("2"))), acknowledge("1"), acknowledge("2"))
                        .state());
        return states;
    }

    /**
     * Returns a state whose backup precedes, and whose restore follows, the time when the transaction could have been
     * decided.
     */
    private static CoordinatorState lost() {
        return at(START).restoredFromBackup(START.plus(Limits.MAX_AHEAD));
    }

    /** Returns the commands, keyed by their row name in state-table.txt. */
    static Map<String, Command> commands() {
        Map<String, Command> commands = new LinkedHashMap<>();
        commands.put("Begin", begin());
        commands.put("Begin: by another principal", by("bob", begin()));
        commands.put("Enlist: a known branch", enlist(prepared("1")));
        commands.put("Enlist: other content", enlist(readOnly("1")));
        commands.put("Enlist: a new branch", enlist(prepared("3")));
        commands.put("Enlist: by another principal", by("bob", enlist(prepared("1"))));
        commands.put("DecideCommit: no list", commit());
        commands.put("DecideCommit: the branches", commit(prepared("1"), prepared("2")));
        commands.put("DecideCommit: one more", commit(prepared("1"), prepared("2"), prepared("3")));
        commands.put("DecideCommit: one without vote", commit(prepared("1"), unvoted("3")));
        commands.put("DecideCommit: by another principal", by("bob", commit(prepared("1"), prepared("2"))));
        commands.put("DecideAbort", abort(prepared("1")));
        commands.put("DecideAbort: by another principal", by("bob", abort(prepared("1"))));
        commands.put("AbortIfExpired", TransactionFixtures.expire());
        commands.put("InquireExpired: a branch", TransactionFixtures.inquireExpired("1"));
        commands.put("InquireExpired: another", TransactionFixtures.inquireExpired("9"));
        commands.put("Acknowledge: a branch", acknowledge("1"));
        commands.put("Acknowledge: another", acknowledge("9"));
        commands.put("ReportHazard", TransactionFixtures.hazard("1"));
        commands.put("ReportFailure", TransactionFixtures.failure("1"));
        commands.put("Retry", TransactionFixtures.retry());
        commands.put("Resolve", TransactionFixtures.resolve("1"));
        commands.put(
                "Locking: a free lock",
                new Command.Locking(
                        1,
                        new LockOperation.AcquireForTransaction(
                                new Command.Begin(ID, null, TransactionFixtures.TIMEOUT, null),
                                List.of(new LockName("a")),
                                Duration.ZERO)));
        commands.put(
                "ReportCall: no ticket",
                new Command.ReportCall(ID, new BranchId("c1"), BANK, List.of(), new TreeMap<>(), null));
        commands.put("Suspend: not a saga", new Command.Suspend(ID, 0, null, List.of(), null));
        commands.put("Resume: not a saga", new Command.Resume(ID, 1, "a", TransactionFixtures.TIMEOUT, null));
        commands.put(
                "CancelTurn: not a saga",
                new Command.CancelTurn(ID, 1, "a", AbortReason.REQUESTED, null, List.of(), null));
        commands.put("Register", new Command.Register(BANK, "a", "http://localhost:1", Duration.ofSeconds(15)));
        commands.put("Deregister", new Command.Deregister(BANK, "a"));
        commands.put("ReportReach", new Command.ReportReach(BANK, "connection refused"));
        commands.put("AdoptPolicy", new Command.AdoptPolicy(Policy.DEFAULT));
        commands.put("AnnounceNode", new Command.AnnounceNode(new ClusterNode("n1", "http://localhost:1", 2, "2")));
        commands.put("ForgetNode", new Command.ForgetNode("n1"));
        commands.put("RaiseLevel", new Command.RaiseLevel(2, List.of("n1")));
        commands.put("RecordAction", new Command.RecordAction("alice", "snapshot", "n1", null));
        commands.put(
                "WriteDocument",
                new Command.WriteDocument("key", Document.ABSENT, new Document(1, LogTime.ZERO, "content")));
        commands.put("RewindTime", new Command.RewindTime(LogTime.ZERO, Duration.ZERO, Duration.ZERO, "ann", null));
        commands.put("AdvanceTime", new Command.AdvanceTime());
        return commands;
    }

    private static CoordinatorState at(LogTime time) {
        return Protocol.apply(CoordinatorState.empty(), new Command.AdvanceTime(), time)
                .state();
    }

    private static CoordinatorState passed(CoordinatorState state, Duration time) {
        return Protocol.apply(state, new Command.AdvanceTime(), state.now().plus(time))
                .state();
    }

    /** Returns the command's result in that state, worded as a cell of the table in state-table.txt. */
    static String cell(CoordinatorState before, Command command) {
        Transition step = Protocol.apply(before, command, before.now());
        GlobalTransaction existing = before.find(ID);
        GlobalTransaction after = step.state().find(ID);
        String phase = after == null ? "" : after.getClass().getSimpleName();
        return switch (step.reply()) {
            case Reply.Rejected rejected ->
                "✗ " + rejected.rejection().getClass().getSimpleName();
            case Reply.InquiryOutcome inquiryOutcome ->
                (Objects.equals(after, existing) ? "" : "→ " + phase + ", ")
                        + inquiryOutcome.outcome().wireName();
            case Reply.Accepted accepted -> {
                if (!accepted.changed()) {
                    yield "as it is";
                }
                yield existing != null
                                && existing.getClass() == accepted.transaction().getClass()
                        ? "changed"
                        : "→ " + phase;
            }
            case Reply.Leased leased -> "leased";
            case Reply.OfLocks locks ->
                (Objects.equals(after, existing) ? "" : "→ " + phase + ", ")
                        + locks.result().getClass().getSimpleName().toLowerCase(Locale.ROOT);
            case Reply.NoResult noResult -> "noted";
        };
    }
}
