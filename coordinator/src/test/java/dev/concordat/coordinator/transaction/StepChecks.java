package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.Oracle.require;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/** Checks the invariants that hold for every step of the state machine, for any command. */
public final class StepChecks {

    private static final BranchSpec STRANGER =
            new BranchSpec(new BranchId("stranger"), new ParticipantName("p"), null, Vote.PREPARED);

    private final ModelParticipants participants;
    private final Oracle oracle;

    public StepChecks(ModelParticipants participants, Oracle oracle) {
        this.participants = participants;
        this.oracle = oracle;
    }

    void check(CoordinatorState before, Command command, Transition step) {
        CoordinatorState after = step.state();
        require(!after.now().isBefore(before.now()), "I4: log time moved back");
        require(!after.horizon().isBefore(before.horizon()), "I4: the horizon moved back");
        levels(before, command, after);
        after.table().byId().forEach((id, transaction) -> {
            changed(before, command, transaction, after);
            resolvedByOperatorsOnly(before, command, transaction);
        });
        removed(before, step);
        summarized(before, after);
        effects(step);
        checkOwnership(before, command, step);
        rejectionChangesNothing(before, step);
        indexes(after.table());
    }

    /** Runs the same checks for only the command's transaction, so that other transactions add no cost. */
    public void checkTouched(CoordinatorState before, Command command, Transition step) {
        CoordinatorState after = step.state();
        require(!after.now().isBefore(before.now()), "I4: log time moved back");
        require(!after.horizon().isBefore(before.horizon()), "I4: the horizon moved back");
        if (command instanceof Command.OfTransaction about) {
            GlobalTransaction transaction = after.find(about.id());
            if (transaction != null) {
                changed(before, command, transaction, after);
                resolvedByOperatorsOnly(before, command, transaction);
            }
        }
        for (Effect effect : step.effects()) {
            if (effect instanceof Effect.Forgotten forgotten) {
                forgettable(before, forgotten.transaction(), after);
            }
        }
        summarized(before, after);
        effects(step);
        checkOwnership(before, command, step);
    }

    /** Only the owner can change a transaction or read it through a command, and the owner never changes (S25). */
    private static void checkOwnership(CoordinatorState before, Command command, Transition step) {
        String requester = switch (command) {
            case Command.Begin it -> it.owner();
            case Command.Enlist it -> it.owner();
            case Command.DecideCommit it -> it.owner();
            case Command.DecideAbort it -> it.owner();
            default -> null;
        };
        if (!(command instanceof Command.OfTransaction about)) {
            return;
        }
        GlobalTransaction existing = before.find(about.id());
        GlobalTransaction after = step.state().find(about.id());
        if (existing == null) {
            String first = Header.ANONYMOUS.equals(requester) ? null : requester;
            require(
                    after == null || Objects.equals(after.header().owner(), first),
                    () -> "S25: " + about.id() + " does not belong to " + requester + ", who was first");
            return;
        }
        String owner = existing.header().owner();
        require(
                after == null || Objects.equals(after.header().owner(), owner),
                () -> "S25: " + existing.id() + " has another owner");
        require(
                requester == null || owner == null || requester.equals(owner) || step.reply() instanceof Reply.Rejected,
                () -> "S25: " + requester + " was served what is " + owner + "'s");
    }

    /** A finished transaction gives the same replies in full and as a summary, until it may be forgotten (I17). */
    private static void summarized(CoordinatorState before, CoordinatorState after) {
        if (before.table().summaries().equals(after.table().summaries())) {
            return;
        }
        for (Finished existing : before.table().finishedSince(LogTime.ZERO)) {
            if (after.find(existing.id()) == null) {
                forgettable(before, existing.id(), after);
            } else if (!after.table().byId().containsKey(existing.id())) {
                queriesFor(existing).forEach(query -> {
                    List<?> whole = responseTo(before, query);
                    List<?> summary = responseTo(after, query);
                    require(whole.equals(summary), () -> "I17: " + summary + " to " + query + ", not " + whole);
                });
            }
        }
    }

    private static List<Command> queriesFor(Finished existing) {
        TransactionId id = existing.id();
        List<Command> queries = new ArrayList<>();
        queries.add(new Command.Begin(id, null, Duration.ofSeconds(1), null));
        queries.add(new Command.Enlist(id, STRANGER, null));
        queries.add(new Command.DecideAbort(id, AbortReason.REQUESTED, null, List.of()));
        queries.add(new Command.DecideAbort(id, AbortReason.REQUESTED, null, List.of(), "stranger", null, null));
        queries.add(new Command.DecideCommit(id, List.of()));
        queries.add(new Command.DecideCommit(id, List.of(STRANGER)));
        queries.add(new Command.InquireExpired(id, STRANGER.branch()));
        queries.add(new Command.Acknowledge(id, STRANGER.branch()));
        queries.add(new Command.Retry(id, null));
        for (Branch branch : existing.branches().all()) {
            BranchSpec spec = branch.spec();
            queries.add(new Command.InquireExpired(id, spec.branch()));
            queries.add(new Command.Acknowledge(id, spec.branch()));
            queries.add(new Command.Resolve(
                    id, spec.branch(), new Resolution(Resolution.VerifiedOutcome.COMMITTED, "gone", "alice")));
            if (spec.vote() != Vote.REFUSED) {
                queries.add(new Command.DecideCommit(id, List.of(spec)));
            }
            queries.add(new Command.DecideCommit(
                    id, List.of(new BranchSpec(spec.branch(), STRANGER.participant(), null, null))));
        }
        return queries;
    }

    /** Returns the parts of the reply that a client acts on, without the details that only a view shows. */
    private static List<?> responseTo(CoordinatorState state, Command query) {
        Reply reply = Protocol.apply(state, query, state.now()).reply();
        return switch (reply) {
            case Reply.Accepted accepted -> seen(accepted.transaction());
            case Reply.Rejected rejected ->
                switch (rejected.rejection()) {
                    case Rejection.AlreadyDecided decided -> List.of("decided", seen(decided.transaction()));
                    case Rejection.AlreadyCommitted committed -> List.of("committed", seen(committed.transaction()));
                    case Rejection other -> List.of(other);
                };
            case Reply other -> List.of(other);
        };
    }

    private static List<?> seen(GlobalTransaction transaction) {
        List<@Nullable Object> seen = new ArrayList<>();
        seen.add(transaction.status());
        seen.add(transaction.header().name());
        seen.add(transaction.id());
        if (transaction instanceof Aborted aborted) {
            seen.add(aborted.reason());
        }
        if (transaction instanceof Finished finished) {
            seen.add(finished.decidedAt());
            seen.add(finished.completedAt());
        }
        for (Branch branch : transaction.branches().all()) {
            seen.add(branch.spec());
            seen.add(branch.state());
        }
        return seen;
    }

    /** Only an operator can force an outcome, and only with a reason (S20). */
    private static void resolvedByOperatorsOnly(
            CoordinatorState before, Command command, GlobalTransaction transaction) {
        GlobalTransaction existing = before.find(transaction.id());
        for (Branch branch : transaction.branches().all()) {
            Branch earlier = existing == null ? null : existing.branches().find(branch.id());
            boolean already = earlier != null && earlier.state() == BranchState.RESOLVED;
            require(
                    branch.state() != BranchState.RESOLVED || already || command instanceof Command.Resolve,
                    () -> "S20: resolved by " + command);
        }
    }

    private void changed(
            CoordinatorState before, Command command, GlobalTransaction transaction, CoordinatorState after) {
        GlobalTransaction existing = before.find(transaction.id());
        if (transaction.equals(existing)) {
            return;
        }
        if (transaction instanceof Decided decided) {
            if (existing instanceof Decided decidedBefore) {
                unchanged(decidedBefore, decided);
            } else {
                fresh(before, command, decided, after);
            }
        }
        completed(transaction);
    }

    /**
     * The level rises only when all nodes support it and never falls, because a node stops at entries that it cannot
     * read (S18).
     */
    private static void levels(CoordinatorState before, Command command, CoordinatorState after) {
        int level = after.nodes().level();
        require(level >= before.nodes().level(), "S18: the feature level was lowered");
        if (level > before.nodes().level() && command instanceof Command.RaiseLevel raise) {
            for (String member : raise.members()) {
                ClusterNode existing = after.nodes().find(member);
                require(
                        existing != null && existing.level() >= level,
                        () -> "S18: " + member + " cannot follow to " + level);
            }
        } else {
            require(level == before.nodes().level(), () -> "S18: the feature level rose by " + command);
        }
    }

    private static void unchanged(Decided existing, Decided now) {
        require(existing.decision() == now.decision(), () -> "S2: the decision changed: " + now);
        require(existing.decidedAt().equals(now.decidedAt()), () -> "S2: decided at another time: " + now);
        require(names(existing).equals(names(now)), () -> "S3: the set of branches changed: " + now);
        for (Branch branch : existing.branches().all()) {
            Branch later = now.branches().find(branch.id());
            require(
                    branch.isOpen() || (later != null && later.state() == branch.state()),
                    () -> "S8: an ended branch moved: " + branch + " to " + later);
        }
    }

    private void fresh(CoordinatorState before, Command command, Decided decided, CoordinatorState after) {
        oracle.decided(decided);
        if (decided.decision() == Decision.COMMIT) {
            Set<BranchId> expected = new TreeSet<>();
            if (before.find(decided.id()) instanceof Active active) {
                require(after.now().isBefore(active.deadline()), () -> "R5: committed after the deadline: " + decided);
                expected.addAll(names(active));
            }
            if (command instanceof Command.DecideCommit commit) {
                commit.branches().forEach(branch -> expected.add(branch.branch()));
            }
            require(names(decided).equals(expected), () -> "S3: committed " + names(decided) + ", not " + expected);
            for (Branch branch : decided.branches().all()) {
                require(
                        branch.vote() == Vote.PREPARED || branch.vote() == Vote.READ_ONLY,
                        () -> "S3: no vote: " + branch);
            }
        }
        oracle.checkAtomicity(decided.id());
    }

    private static Set<BranchId> names(GlobalTransaction transaction) {
        Set<BranchId> names = new TreeSet<>();
        transaction.branches().all().forEach(branch -> names.add(branch.id()));
        return names;
    }

    /** A branch that counts as finished has really executed the decision (S6, S7). */
    private void completed(GlobalTransaction transaction) {
        for (Branch branch : transaction.branches().all()) {
            ModelParticipants.ActualState actualState = participants.stateOf(transaction.id(), branch.id());
            if (branch.state() == BranchState.COMMITTED) {
                require(
                        actualState == ModelParticipants.ActualState.COMMITTED,
                        () -> "S6: called committed, is " + actualState + ": " + branch);
            }
            if (branch.state() == BranchState.ABORTED) {
                require(
                        actualState != ModelParticipants.ActualState.PREPARED,
                        () -> "S7: called aborted, is " + actualState + ": " + branch);
            }
        }
    }

    private static void removed(CoordinatorState before, Transition step) {
        CoordinatorState after = step.state();
        Set<TransactionId> announced = new TreeSet<>();
        step.effects().forEach(effect -> {
            if (effect instanceof Effect.Forgotten forgotten) {
                announced.add(forgotten.transaction());
            }
        });
        for (GlobalTransaction existing : before.table().byId().values()) {
            if (after.find(existing.id()) != null) {
                continue;
            }
            require(announced.remove(existing.id()), () -> "a transaction left without a word: " + existing);
            forgettable(before, existing.id(), after);
        }
        require(announced.isEmpty(), () -> "forgotten, but still there: " + announced);
    }

    private static void forgettable(CoordinatorState before, TransactionId id, CoordinatorState after) {
        GlobalTransaction existing = before.find(id);
        if (existing == null) {
            return;
        }
        require(!(existing instanceof Active) && !(existing instanceof Committing), () -> "R7: forgotten: " + existing);
        require(
                existing.branches()
                        .filter(b -> b.state() == BranchState.RESOLVED)
                        .isEmpty(),
                () -> "R7: forgotten: " + existing);
        require(
                after.isForgotten(existing.id()) || after.isLost(existing.id()),
                () -> "I6: forgotten, and could be decided anew: " + existing);
        LogTime end = existing instanceof Finished finished ? finished.completedAt() : ((Decided) existing).decidedAt();
        require(
                end.plus(after.policy().outcomeRetention()).isBefore(after.now()),
                () -> "R7: forgotten early: " + existing);
    }

    private static void effects(Transition step) {
        for (Effect effect : step.effects()) {
            switch (effect) {
                case Effect.Deliver deliver -> outstanding(step.state(), deliver.delivery());
                case Effect.DeliverNow deliver -> outstanding(step.state(), deliver.delivery());
                case Effect.Completed done ->
                    require(
                            done.transaction()
                                    .equals(step.state().find(done.transaction().id())),
                            "not completed");
                case Effect.Forgotten ignored -> {}
                case Effect.OriginAdded ignored -> {}
                case Effect.InstanceUp ignored -> {}
                case Effect.ParticipantUnreachable ignored -> {}
                case Effect.ParticipantReachable ignored -> {}
                case Effect.OperatorActed ignored -> {}
            }
        }
    }

    private static void outstanding(CoordinatorState state, Delivery delivery) {
        require(
                state.find(delivery.transaction()) instanceof Undelivered undelivered
                        && undelivered.deliveries().contains(delivery),
                () -> "R1: a delivery of what is not decided: " + delivery);
    }

    private static void rejectionChangesNothing(CoordinatorState before, Transition step) {
        if (step.reply() instanceof Reply.Rejected) {
            List<Effect> others = step.effects().stream()
                    .filter(effect -> !(effect instanceof Effect.Forgotten))
                    .toList();
            require(others.isEmpty(), () -> "a rejected command has effects: " + others);
            step.state()
                    .table()
                    .byId()
                    .forEach((id, transaction) -> require(
                            transaction.equals(before.find(id)), () -> "a rejected command changed " + transaction));
        }
    }

    /** Each index equals a recomputation from scratch (I10). */
    static void indexes(TransactionTable table) {
        Set<TransactionId> unfinished = new TreeSet<>();
        Set<DueEntry> deadlines = new TreeSet<>();
        Set<DueEntry> retained = new TreeSet<>();
        Set<DueEntry> presumed = new TreeSet<>();
        new TreeMap<>(table.byId()).forEach((id, transaction) -> {
            require(id.equals(transaction.id()), () -> "I10: stored under another name: " + transaction);
            LogTime ended = LogTime.ZERO;
            switch (transaction) {
                case Active active -> deadlines.add(new DueEntry(active.deadline(), id));
                case Aborting aborting -> ended = aborting.decidedAt();
                case Finished finished -> ended = finished.completedAt();
                case Committing ignored -> {}
            }
            if (!(transaction instanceof Finished)) {
                unfinished.add(id);
            }
            boolean resolved = transaction.branches().all().stream().anyMatch(b -> b.resolution() != null);
            boolean ofBackup = id.createdAtMillis() <= table.lostUntil().millis();
            boolean open = transaction instanceof Active || transaction instanceof Committing;
            if (!(open || resolved || (ofBackup && transaction instanceof Aborting))) {
                long since =
                        Math.max(ended.millis(), ofBackup ? table.lostUntil().millis() : 0);
                (transaction instanceof Aborting ? presumed : retained)
                        .add(new DueEntry(new LogTime(Math.max(since, id.createdAtMillis())), id));
            }
        });
        same(table.unfinished(), unfinished, "unfinished");
        same(table.deadlines(), deadlines, "deadlines");
        same(table.retained(), retained, "retained");
        same(table.presumedAborts(), presumed, "presumed");
        Set<TransactionId> summarized = new TreeSet<>();
        table.summaries()
                .blocks()
                .forEach(block -> block.all()
                        .forEach(summary -> summarized.add(summary.packed().id())));
        require(summarized.size() == table.summaries().size(), "I10: a summary is counted twice");
        require(table.byId().keySet().stream().noneMatch(summarized::contains), "I10: kept whole and summarized");
    }

    private static <T> void same(TreePSet<T> index, Set<T> expected, String name) {
        require(index.equals(expected), () -> "I10: the index " + name + " holds " + index + ", not " + expected);
    }
}
