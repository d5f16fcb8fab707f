package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.rest.ServedResponse;
import dev.concordat.coordinator.runtime.BranchInquiry;
import dev.concordat.coordinator.runtime.RoundResult;
import dev.concordat.coordinator.transaction.Aborted;
import dev.concordat.coordinator.transaction.Aborting;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Lock;
import dev.concordat.coordinator.transaction.LockChecks;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.ModelParticipants;
import dev.concordat.coordinator.transaction.ModelParticipants.ActualState;
import dev.concordat.coordinator.transaction.Oracle;
import dev.concordat.coordinator.transaction.PropertyViolation;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.StepChecks;
import dev.concordat.coordinator.transaction.Transition;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the properties of protocol.md at each event that could violate them. The oracle of the random runs verifies the
 * log's decisions and replies; this class adds the observations of databases, participants and callers.
 */
final class SafetyChecks {

    /** The outcome that a caller received for its transaction. */
    enum ReportedOutcome {
        COMMITTED,
        ABORTED,
        UNKNOWN
    }

    /**
     * The back-off allows five, and restarts when an instance comes up, a node becomes leader or an operator retries.
     */
    private static final int MAX_ATTEMPTS_PER_SECOND = 8;

    private final SimulationContext context;
    private final ModelParticipants real = new ModelParticipants();
    private final Oracle oracle = new Oracle(real);
    private final StepChecks steps = new StepChecks(real, oracle);
    private final Map<TransactionId, ReportedOutcome> reported = new TreeMap<>();
    private final Set<TransactionId> promisedUndecided = new TreeSet<>();
    private final Set<BranchKey> abortAcknowledged = new LinkedHashSet<>();
    private final Set<BranchKey> tombstones = new LinkedHashSet<>();
    private final Set<BranchKey> purged = new LinkedHashSet<>();
    private final Map<BranchKey, Long> lost = new LinkedHashMap<>();
    private final Map<BranchKey, Integer> effects = new LinkedHashMap<>();
    private boolean draining;
    private final Set<BranchKey> everLost = new LinkedHashSet<>();
    private final ViewTracker views = new ViewTracker();
    private final LockChecks locks = new LockChecks();
    private final Map<LockName, Lock> lastWriters = new TreeMap<>();
    private final Ledger ledger;
    private final CallRate callRate = new CallRate();
    /**
     * A branch has several holders if its first call reached different instances; the caller lists the one whose
     * response it received.
     */
    private final Map<BranchKey, Set<SimulatedService.Instance>> holders = new LinkedHashMap<>();

    private final Map<BranchKey, Set<BranchKey>> heldCalls = new LinkedHashMap<>();
    private @Nullable TransactionId suspect;

    SafetyChecks(SimulationContext context) {
        this.context = context;
        this.ledger = new Ledger(context.accounts);
    }

    static void require(boolean holds, Supplier<String> property) {
        if (!holds) {
            throw new PropertyViolation(property.get());
        }
    }

    private void require(TransactionId about, boolean holds, Supplier<String> property) {
        if (!holds) {
            suspect = about;
            throw new PropertyViolation(property.get());
        }
    }

    /** Returns the transaction that the violation concerns, if it concerns a single one. */
    @Nullable
    TransactionId suspect() {
        return suspect;
    }

    // The log.

    /** Checks a committed command when it is applied for the first time. */
    void applied(CoordinatorState before, Command command, Transition step) {
        TransactionId about = command instanceof Command.OfTransaction of ? of.id() : null;
        suspect = about;
        context.log(about, () -> "applied " + command + " -> " + step.reply());
        steps.checkTouched(before, asTransactionCommand(command, step), step);
        if (context.locks) {
            locks.check(before, command, step);
            before.locks().locks().forEach(lock -> writesAreVisibleToTheNextHolder(lock, step.state()));
        }
        if (command instanceof Command.InquireExpired inquiry
                && step.reply() instanceof Reply.InquiryOutcome inquiryOutcome) {
            oracle.onInquiryResponse(inquiry.id(), inquiry.branch(), inquiryOutcome.outcome());
        } else if (command instanceof Command.OfTransaction of) {
            oracle.replied(of, step.reply());
        }
        if (about != null && step.state().table().find(about) instanceof Decided decided) {
            require(
                    about,
                    !(reported.get(about) == ReportedOutcome.ABORTED && decided.decision() == Decision.COMMIT),
                    () -> "S23: committed after the caller was told that it is aborted: " + about);
            checkStillUndecided(about);
        }
        suspect = null;
        recordCoverage(before, command, step);
    }

    /**
     * Records that the only caller with the branch list was guaranteed that none of its attempts decided anything
     * (S23).
     */
    void promisedUndecided(TransactionId id) {
        promisedUndecided.add(id);
        checkStillUndecided(id);
    }

    /** A 503 guarantees that the call decided nothing, so no entry of it may be in flight or committed (S23). */
    void checkNothingProposed(SimulatedNode node, long incarnation, TransactionId id) {
        require(
                id,
                !context.raft.hasProposalOf(node.name(), incarnation, id),
                () -> "S23: refused for certain, with an entry under way: " + id);
    }

    /** Records a new attempt, after which the transaction may be committed after all. */
    void onRetry(TransactionId id) {
        promisedUndecided.remove(id);
    }

    /** Returns the command whose effect on its transaction a request for locks has: a begin, or an abort if overdue. */
    private static Command asTransactionCommand(Command command, Transition step) {
        if (command instanceof Command.Locking locking
                && locking.operation() instanceof LockOperation.AcquireForTransaction acquire) {
            return step.reply() instanceof Reply.Rejected
                    ? new Command.AbortIfExpired(acquire.begin().id())
                    : acquire.begin();
        }
        return command;
    }

    private void writesAreVisibleToTheNextHolder(Lock lock, CoordinatorState after) {
        Lock next = after.locks().find(lock.name());
        if (lock.holder() instanceof LockHolder.Transaction holder
                && next != null
                && !next.equals(lock)
                && after.table().find(holder.id()) instanceof Decided decided
                && decided.decision() == Decision.COMMIT) {
            context.cover(CoverageGoal.LOCK_PASSED_ON_BY_A_COMMIT);
            require(
                    holder.id(),
                    decided.branches().anyMatch(resolved -> resolved.resolution() != null)
                            || decided.branches().all().stream()
                                    .noneMatch(
                                            branch -> real.stateOf(holder.id(), branch.id()) == ActualState.PREPARED),
                    () -> "S26: passed on while a write of its holder is not visible: " + lock);
        }
    }

    /** Writes to a resource that rejects lower tokens. Two holders with one token would both get through. */
    void writes(Lock lock) {
        Lock last = lastWriters.get(lock.name());
        if (last != null && lock.token() < last.token()) {
            context.cover(CoverageGoal.LATE_WRITE_FENCED);
            return;
        }
        require(
                last == null
                        || (lock.token() > last.token() && !lock.acquiredAt().isBefore(last.acquiredAt())),
                () -> "S26: an earlier holder writes after " + last + ": " + lock);
        lastWriters.put(lock.name(), lock);
    }

    private void checkStillUndecided(TransactionId id) {
        Decided decided = oracle.decision(id);
        require(
                id,
                decided == null || decided.decision() == Decision.ABORT || !promisedUndecided.contains(id),
                () -> "S23: committed by a request that was certainly not carried out: " + id);
    }

    private void recordCoverage(CoordinatorState before, Command command, Transition step) {
        for (Effect effect : step.effects()) {
            if (effect instanceof Effect.Forgotten) {
                context.cover(CoverageGoal.FORGOTTEN);
            }
        }
        if (step.state().table().summaries().size() > before.table().summaries().size()) {
            context.cover(CoverageGoal.SUMMARIZED);
        }
        if (command instanceof Command.Resolve && step.reply() instanceof Reply.Accepted) {
            context.cover(CoverageGoal.RESOLVED_BY_OPERATOR);
        }
        if (step.reply() instanceof Reply.Rejected rejected) {
            if (rejected.rejection() instanceof Rejection.AlreadyCommitted) {
                context.cover(CoverageGoal.ABORT_FOUND_A_COMMIT);
            } else if (rejected.rejection() instanceof Rejection.OutcomeForgotten) {
                context.cover(CoverageGoal.FORGOTTEN_REPORTED);
            } else if (rejected.rejection() instanceof Rejection.AlreadyDecided && command instanceof Command.Enlist) {
                context.cover(CoverageGoal.ENLISTMENT_MET_A_DECISION);
            }
        }
        if (step.reply() instanceof Reply.Accepted accepted) {
            boolean aborted = accepted.transaction() instanceof Aborting || accepted.transaction() instanceof Aborted;
            if (command instanceof Command.DecideCommit && aborted && !accepted.changed()) {
                context.cover(CoverageGoal.COMMIT_FOUND_AN_ABORT);
            }
        }
        if (command instanceof Command.AbortIfExpired expire
                && before.table().find(expire.id()) instanceof Active
                && step.state().table().find(expire.id()) instanceof Decided) {
            context.cover(CoverageGoal.DEADLINE_ABORTED);
        }
        if (command instanceof Command.InquireExpired inquiry && before.table().find(inquiry.id()) == null) {
            context.cover(CoverageGoal.INQUIRY_DECIDED_ABORT);
        }
    }

    /**
     * Checks that a replica's state equals that of the first replica to apply the entry (S18), as far as these commands
     * can have changed it.
     *
     * @param replies the replica's replies, which are known to equal those of the first replica
     */
    static void sameTouched(RaftModel.CommittedEntry first, List<Reply> replies, CoordinatorState here, long index) {
        CoordinatorState there = first.after();
        require(
                here.now().equals(there.now()) && here.horizon().equals(there.horizon()),
                () -> "S18: the times differ at " + index);
        require(
                here.table().summaries().equals(there.table().summaries()),
                () -> "S18: the summaries differ at " + index);
        for (int i = 0; i < replies.size(); i++) {
            if (first.entry().commands().get(i) instanceof Command.OfTransaction of) {
                GlobalTransaction actual = here.table().find(of.id());
                GlobalTransaction expected = there.table().find(of.id());
                boolean compared =
                        isIn(replies.get(i), actual) && isIn(first.replies().get(i), expected);
                require(
                        compared || Objects.equals(actual, expected),
                        () -> "S18: the states differ at " + index + " in " + of.id());
            }
        }
    }

    /**
     * Returns whether the reply holds this very object. A deep comparison would cost the time that this shortcut saves.
     */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isIn(Reply reply, @Nullable GlobalTransaction transaction) {
        return reply instanceof Reply.Accepted accepted && accepted.transaction() == transaction;
    }

    /** R1, S13: a node sends only decisions that it has applied. */
    void sending(SimulatedNode node, Delivery delivery) {
        TransactionId id = delivery.transaction();
        context.log(id, () -> node.name() + " sends " + delivery);
        require(
                id,
                node.log().applied().table().find(id) instanceof Decided decided
                        && decided.decision() == delivery.decision(),
                () -> "S13: sent without its decision applied here: " + delivery);
        Decided decided = oracle.decision(id);
        require(
                id,
                decided != null && decided.decision() == delivery.decision(),
                () -> "S13: sent without its decision committed: " + delivery);
        int attempts =
                callRate.recordDelivery(node.name(), new BranchKey(id, delivery.branch()), context.eventQueue.now());
        require(
                id,
                attempts <= MAX_ATTEMPTS_PER_SECOND,
                () -> "L11: " + attempts + " attempts within a second: " + delivery);
    }

    /** Returns the counter of network calls by all parties. */
    CallRate callRate() {
        return callRate;
    }

    void onRoundResult(RoundResult result) {
        if (result instanceof RoundResult.Failed failed) {
            context.cover(
                    failed.reason() == AbortReason.VOTE_REFUSED
                            ? CoverageGoal.ROUND_REFUSED
                            : failed.reason() == AbortReason.PREPARE_TIMEOUT
                                    ? CoverageGoal.ROUND_TIMED_OUT
                                    : CoverageGoal.ROUND_UNREACHABLE);
        } else {
            context.cover(CoverageGoal.ROUND_UNANIMOUS);
        }
    }

    /** Checks the outcome that a participant in doubt receives. */
    void onInquiryResponse(BranchInquiry inquiry, Outcome outcome) {
        context.log(inquiry.transaction(), () -> inquiry + " is told " + outcome);
        suspect = inquiry.transaction();
        BranchKey about = seenAs(inquiry);
        oracle.onInquiryResponse(about.transaction(), about.branch(), outcome);
        suspect = null;
        switch (outcome) {
            case COMMIT -> context.cover(CoverageGoal.INQUIRY_RETURNED_COMMIT);
            case PENDING -> context.cover(CoverageGoal.INQUIRY_RETURNED_PENDING);
            case ABORT -> {
                context.cover(CoverageGoal.INQUIRY_RETURNED_ABORT);
                require(
                        inquiry.transaction(),
                        mayEnd(about.transaction(), about.branch()),
                        () -> "S9: abort told of what is not decided: " + inquiry);
            }
        }
    }

    private static BranchKey seenAs(BranchInquiry inquiry) {
        BranchKey branch = new BranchKey(inquiry.transaction(), inquiry.branch());
        boolean isStray = SimulatedService.nameOf(SimulatedService.STRAY).equals(inquiry.participant());
        return isStray ? SimulatedService.seenAs(SimulatedService.STRAY, branch) : branch;
    }

    /** Returns whether this branch can never be committed. */
    private boolean mayEnd(TransactionId id, BranchId branch) {
        Decided decided = oracle.decision(id);
        if (decided == null) {
            return context.raft.frontier().isForgotten(id);
        }
        // A transaction that has committed everywhere may be forgotten. A late inquiry then receives an abort, with
        // nothing left to roll back.
        boolean done = real.stateOf(id, branch) == ActualState.COMMITTED
                && context.raft.frontier().isForgotten(id);
        return done
                || decided.decision() == Decision.ABORT
                || decided.branches().find(branch) == null;
    }

    // The databases.

    void prepared(int database, BranchKey branch) {
        BranchKey key = SimulatedService.seenAs(database, branch);
        context.log(key.transaction(), () -> "database " + database + " prepares " + key);
        if (purged.contains(key)) {
            // Late work is no longer refused; committed() still checks that it has no effect.
            context.cover(CoverageGoal.PREPARED_AFTER_THE_PURGE);
            return;
        }
        ActualState before = real.stateOf(key.transaction(), key.branch());
        require(
                key.transaction(),
                !abortAcknowledged.contains(key),
                () -> "S11: prepared after its abort was acknowledged: " + key);
        // A branch rolled back without a tombstone is back in its initial state, so work in flight may prepare it
        // again.
        require(
                key.transaction(),
                before != ActualState.COMMITTED && !tombstones.contains(key),
                () -> "S8: prepared after it was " + before + ": " + key);
        lost.remove(key);
        setState(key, ActualState.PREPARED);
    }

    void committed(int database, BranchKey branch) {
        BranchKey key = SimulatedService.seenAs(database, branch);
        context.log(key.transaction(), () -> "database " + database + " commits " + key);
        require(
                key.transaction(),
                effects.merge(key, 1, Integer::sum) == 1,
                () -> "S12: two effects of one branch: " + key);
        ActualState before = real.stateOf(key.transaction(), key.branch());
        require(
                key.transaction(),
                before == ActualState.PREPARED,
                () -> "S8: committed while it was " + before + ": " + key);
        ledger.committed(key);
        setState(key, ActualState.COMMITTED);
    }

    /** Checks that a prepared branch is rolled back only because of a decision (S10). */
    void rolledBack(int database, BranchKey branch) {
        BranchKey key = SimulatedService.seenAs(database, branch);
        context.log(key.transaction(), () -> "database " + database + " rolls back " + key);
        if (purged.contains(key)) {
            return;
        }
        require(
                key.transaction(),
                real.stateOf(key.transaction(), key.branch()) == ActualState.PREPARED,
                () -> "S8: rolled back, and was not prepared: " + key);
        require(
                key.transaction(),
                mayEnd(key.transaction(), key.branch()),
                () -> "S10: rolled back without a decision: " + key);
        setState(key, ActualState.ABORTED);
    }

    void tombstone(int database, BranchKey branch) {
        BranchKey key = SimulatedService.seenAs(database, branch);
        context.log(key.transaction(), () -> "database " + database + " leaves a tombstone of " + key);
        if (purged.contains(key)) {
            return;
        }
        require(
                key.transaction(),
                real.stateOf(key.transaction(), key.branch()) != ActualState.COMMITTED,
                () -> "S8: aborted after it was committed: " + key);
        tombstones.add(key);
        if (!lost.containsKey(key)) {
            setState(key, ActualState.ABORTED);
        }
    }

    /**
     * Checks a deleted fence row: it is never a row of an open transaction, nor a tombstone of one that is still
     * remembered.
     */
    void purged(BranchKey key, FenceKind kind) {
        TransactionId id = key.transaction();
        context.log(id, () -> "the " + kind + " row of " + key + " is purged");
        CoordinatorState state = context.raft.frontier();
        require(
                id,
                kind == FenceKind.WORK || state.isForgotten(id),
                () -> "S11: tombstone purged before its transaction is forgotten: " + key);
        require(
                id,
                !state.table().unfinished().contains(id),
                () -> "S6: evidence of an open transaction purged: " + key);
        purged.add(key);
    }

    boolean wasPurged(BranchKey key) {
        return purged.contains(key);
    }

    void lostByFailover(int database, BranchKey branch) {
        BranchKey key = SimulatedService.seenAs(database, branch);
        context.log(key.transaction(), () -> "database " + database + " has lost " + key);
        lost.put(key, context.eventQueue.now());
        everLost.add(key);
        real.setState(key.transaction(), key.branch(), ActualState.LOST);
    }

    void readOnly(BranchKey key) {
        context.cover(CoverageGoal.READ_ONLY_VOTED);
        if (real.stateOf(key.transaction(), key.branch()) == ActualState.IDLE) {
            real.setState(key.transaction(), key.branch(), ActualState.READ_ONLY);
        }
    }

    private void setState(BranchKey key, ActualState now) {
        context.trace.mark(now.name().hashCode());
        real.setState(key.transaction(), key.branch(), now);
        suspect = key.transaction();
        oracle.checkAtomicity(key.transaction());
        suspect = null;
    }

    // The participants.

    /**
     * S4: a yes vote must be backed by the database. The database may just have failed over and lost the branch, which
     * is indistinguishable from a loss right after the vote.
     */
    void onYesVote(PostgresModel database, BranchKey key) {
        require(
                key.transaction(),
                database.find(key) != null
                        || database.fence(key) == FenceKind.WORK
                        || isJustLost(SimulatedService.seenAs(database.number, key)),
                () -> "S4: votes yes with nothing prepared: " + key);
    }

    /** S6, S7: an acknowledged order has been executed, and there is proof. */
    void onParticipantResponse(SimulatedService.Instance instance, Order order, BranchKey key, String word) {
        context.log(key.transaction(), () -> order + " of " + key + " is answered " + word);
        PostgresModel database = instance.database();
        BranchKey seen = SimulatedService.seenAs(database.number, key);
        switch (word) {
            case "done" -> {
                if (order == Order.COMMIT) {
                    require(
                            key.transaction(),
                            database.fence(key) == FenceKind.WORK,
                            () -> "S6: commit acknowledged without proof: " + key);
                } else {
                    require(
                            key.transaction(),
                            !instance.holds(key),
                            () -> "S7: abort acknowledged by who holds it open still: " + key);
                    require(
                            key.transaction(),
                            database.find(key) == null && database.fence(key) == FenceKind.TOMBSTONE,
                            () -> "S7: abort acknowledged without proof: " + key);
                    abortAcknowledged.add(seen);
                }
            }
            case "prepared" -> {
                // A decision may have rolled the branch back since, in which case its vote no longer counts.
                if (!mayEnd(seen.transaction(), seen.branch())) {
                    onYesVote(database, key);
                }
            }
            case "hazard" -> {
                context.cover(CoverageGoal.HAZARD_REPORTED);
                require(
                        key.transaction(),
                        lost.containsKey(seen),
                        () -> "S6: a hazard although nothing was lost: " + key);
            }
            default -> {}
        }
    }

    private boolean isJustLost(BranchKey key) {
        Long at = lost.get(key);
        return at != null && context.eventQueue.now() - at <= SimulatedService.LONGEST_STEP;
    }

    // Held branches.

    /** Records a new held branch. */
    void held(BranchKey key, SimulatedService.Instance instance) {
        context.log(key.transaction(), () -> instance.url() + " holds " + key);
        holders.computeIfAbsent(key, none -> new LinkedHashSet<>()).add(instance);
    }

    /** Checks a call that is reported as executed in a held branch (S24). */
    void onHeldCallResponse(BranchKey branch, BranchKey call) {
        context.log(branch.transaction(), () -> call + " is answered as part of " + branch);
        ActualState now = real.stateOf(branch.transaction(), branch.branch());
        // Another instance may abort the branch without the holder's knowledge. The call then has no effect, and is not
        // notified of that.
        require(
                branch.transaction(),
                now == ActualState.IDLE || now == ActualState.ABORTED || now == ActualState.LOST,
                () -> "S24: answered after the vote: " + call + ", " + now);
        heldCalls.computeIfAbsent(branch, missing -> new LinkedHashSet<>()).add(call);
    }

    /** Checks the calls that were executed in a committed branch. */
    void committedCalls(PostgresModel.LocalTransaction work) {
        Set<BranchKey> answered = heldCalls.getOrDefault(work.key, Set.of());
        Set<BranchKey> calls = new LinkedHashSet<>(work.calls);
        if (calls.size() > 1) {
            context.cover(CoverageGoal.HELD_COMMITTED_IN_ONE);
        }
        require(
                work.key.transaction(),
                calls.containsAll(answered),
                () -> "S24: committed are " + calls + " of " + answered);
        require(
                work.key.transaction(),
                calls.size() == work.calls.size(),
                () -> "S24: a call was carried out twice: " + work.calls);
        calls.forEach(ledger::committed);
    }

    /** R10: only the instance that holds a branch receives the order to prepare it. */
    void onVoteRequest(String base, List<dev.concordat.coordinator.dispatch.BranchKey> requested) {
        for (dev.concordat.coordinator.dispatch.BranchKey branch : requested) {
            Set<SimulatedService.Instance> known =
                    holders.getOrDefault(new BranchKey(branch.transaction(), branch.branch()), Set.of());
            require(
                    branch.transaction(),
                    known.isEmpty()
                            || known.stream().anyMatch(holder -> holder.url().equals(base)),
                    () -> "R10: " + base + " is asked for what another instance holds: " + branch);
        }
    }

    /** L12: the instance that holds a branch is the first to receive its abort, so that the branch ends immediately. */
    void onDelivery(String base, Delivery delivery, boolean mayBeUnreachable) {
        BranchKey key = new BranchKey(delivery.transaction(), delivery.branch());
        Set<SimulatedService.Instance> known = holders.getOrDefault(key, Set.of());
        require(
                key.transaction(),
                delivery.holder() == null
                        || mayBeUnreachable
                        || known.stream().anyMatch(holder -> holder.url().equals(base))
                        || known.stream().noneMatch(holder -> holder.holds(key)),
                () -> "L12: another one is told first of the abort of what is held: " + delivery);
    }

    /** L12: a voting round that has no other instance to call does not wait for one that is gone. */
    void roundEnded(long sinceRefused) {
        if (sinceRefused >= 0) {
            context.cover(CoverageGoal.HELD_ROUND_ENDED_EARLY);
        }
        require(sinceRefused <= 1_000, () -> "L12: a voting round waits for an instance that is gone");
    }

    boolean isHeld(dev.concordat.coordinator.dispatch.BranchKey branch) {
        return holders.containsKey(new BranchKey(branch.transaction(), branch.branch()));
    }

    /** Returns the branches that instances hold open. */
    List<BranchKey> heldOpen() {
        List<BranchKey> open = new ArrayList<>();
        for (SimulatedService service : context.allServices()) {
            service.instances.forEach(instance -> open.addAll(instance.held.open()));
        }
        return open;
    }

    // The callers.

    /**
     * Checks the outcome that a caller receives.
     *
     * @param given every branch that the caller issued
     */
    void onOutcomeReported(TransactionId id, ReportedOutcome outcome, List<BranchId> given) {
        context.log(id, () -> "the caller is told " + outcome);
        context.trace.mark(outcome.name().hashCode());
        boolean nothingToContradict = outcome == ReportedOutcome.COMMITTED
                && given.stream().allMatch(branch -> real.stateOf(id, branch) == ActualState.READ_ONLY);
        if (nothingToContradict) {
            // This commit has no entry (protocol.md: What one transaction costs), so a later abort reverts nothing.
            context.cover(CoverageGoal.COMMIT_REPORTED);
            return;
        }
        ReportedOutcome before = reported.put(id, outcome);
        require(
                id,
                before == null
                        || before == ReportedOutcome.UNKNOWN
                        || before == outcome
                        || outcome == ReportedOutcome.UNKNOWN,
                () -> "S15: told " + before + ", then " + outcome + ": " + id);
        if (outcome == ReportedOutcome.UNKNOWN && before != null) {
            reported.put(id, before);
        }
        context.cover(
                outcome == ReportedOutcome.COMMITTED
                        ? CoverageGoal.COMMIT_REPORTED
                        : outcome == ReportedOutcome.ABORTED
                                ? CoverageGoal.ABORT_REPORTED
                                : CoverageGoal.UNKNOWN_REPORTED);
        check(id, given);
        Decided decided = oracle.decision(id);
        if (outcome != ReportedOutcome.UNKNOWN && decided != null) {
            views.recordOutcome(id, decided.decision());
        }
    }

    /** Checks the response to a repeated request, which must never imply that nothing was decided (S15). */
    void repeated(TransactionId id, ServedResponse response) {
        ReportedOutcome before = reported.get(id);
        if (before == null || before == ReportedOutcome.UNKNOWN || oracle.decision(id) == null) {
            return;
        }
        String slug = ProblemType.slugOf(response.type());
        require(
                id,
                !slug.equals("transaction-unknown") && !response.phase().equals("active"),
                () -> "S15: undecided after it was told " + before + ": " + response);
        if (slug.equals("outcome-forgotten")) {
            context.cover(CoverageGoal.REPEATED_BEYOND_THE_RETENTION);
        } else if (before == ReportedOutcome.ABORTED) {
            context.cover(CoverageGoal.REPEATED_AFTER_AN_ABORT);
        }
    }

    private void check(TransactionId id, List<BranchId> given) {
        Decided decided = oracle.decision(id);
        if (reported.get(id) == ReportedOutcome.ABORTED) {
            require(
                    id,
                    decided == null || decided.decision() == Decision.ABORT,
                    () -> "S23: told aborted, is committed: " + id);
        } else if (reported.get(id) == ReportedOutcome.COMMITTED) {
            for (BranchId branch : given) {
                boolean nothingToCommit = real.stateOf(id, branch) == ActualState.READ_ONLY;
                boolean inTheDecision = decided != null
                        && decided.decision() == Decision.COMMIT
                        && decided.branches().find(branch) != null;
                require(
                        id,
                        nothingToCommit || inTheDecision,
                        () -> "S3, S5, S23: told committed, without branch " + branch + ": " + id);
            }
        }
    }

    /** Records the start of a read of the transaction. */
    ViewTracker.ObservedView onViewRequest(TransactionId id) {
        return views.begun(id);
    }

    /** Checks the view that a reader receives (S14). */
    void viewed(TransactionId id, ViewTracker.ObservedView oldest, ServedResponse response) {
        context.log(id, () -> "a reader is shown " + response);
        Decided decided = oracle.decision(id);
        String wrong = views.ended(
                id,
                oldest,
                response,
                decided == null ? null : decided.decision(),
                context.raft.frontier().table().find(id) != null);
        require(id, wrong == null, () -> "S14: " + wrong + ": " + id);
        context.cover(CoverageGoal.VIEWED);
    }

    /** Records the posting that a branch is requested to make. */
    void onPostingRequested(BranchKey key, Ledger.Posting posting) {
        ledger.recordRequest(key, posting);
    }

    /** Records that a branch of an audit is prepared and has read its whole database. */
    void onAuditRead(BranchKey key, int database) {
        ledger.read(key, database);
    }

    /** Checks the sum that a committed audit has read under its own locks (S17). */
    void audited(TransactionId id, long sum) {
        context.cover(CoverageGoal.AUDITED);
        suspect = id;
        ledger.audited(id, sum, everLost::contains);
        suspect = null;
    }

    // The end of the run.

    void startDraining() {
        draining = true;
    }

    boolean isDraining() {
        return draining;
    }

    /** Returns the prepared branches of all databases. */
    List<BranchKey> inDoubt() {
        List<BranchKey> keys = new ArrayList<>();
        for (SimulatedService service : context.allServices()) {
            service.database
                    .inDoubt()
                    .forEach(branch -> keys.add(SimulatedService.seenAs(service.number, branch.work().key)));
        }
        return keys;
    }

    boolean isDecided(TransactionId id) {
        return oracle.decision(id) != null;
    }

    /** Returns the reason why the simulation is not quiescent, or null (L1 to L3, L10). */
    @Nullable
    String pendingWork() {
        List<BranchKey> left = inDoubt();
        if (!left.isEmpty()) {
            suspect = left.getFirst().transaction();
            return "L3: still prepared: " + left.getFirst();
        }
        List<BranchKey> held = heldOpen();
        if (!held.isEmpty()) {
            suspect = held.getFirst().transaction();
            return "L12: still held open: " + held.getFirst();
        }
        CoordinatorState state = context.raft.frontier();
        if (!state.table().unfinished().isEmpty()) {
            suspect = state.table().unfinished().first();
            return (state.table().find(suspect) instanceof Active ? "L1" : "L2") + ": never ends: "
                    + state.table().find(suspect);
        }
        for (SimulatedNode node : context.nodes) {
            if (node.log().size() != context.raft.size()) {
                return "L10: " + node.name() + " never catches up";
            }
        }
        return null;
    }

    /**
     * Checks the quiescent state: no transaction is half done, no money was created or lost, and all replicas agree.
     */
    void checkSettled() {
        for (SimulatedNode node : context.nodes) {
            require(
                    node.log().applied().equals(context.raft.frontier()),
                    () -> "S18: " + node.name() + " differs in the end");
        }
        List<TransactionId> all = new ArrayList<>(real.all().keySet());
        for (TransactionId id : all) {
            oracle.checkAtomicity(id);
            Decided decided = oracle.decision(id);
            real.of(id).forEach((branch, state) -> {
                if (decided != null
                        && decided.decision() == Decision.COMMIT
                        && decided.branches().find(branch) != null) {
                    require(
                            id,
                            state == ActualState.COMMITTED
                                    || state == ActualState.READ_ONLY
                                    || lost.containsKey(new BranchKey(id, branch)),
                            () -> "S1: committed, but branch " + branch + " is " + state + ": " + id);
                }
            });
        }
        ledger.settled(
                Stream.of(context.services).map(service -> service.database).toList(), everLost::contains);
    }

    /** Checks that only transactions resolved by an operator remain after the retention (L6). */
    void forgotten() {
        int summaries = context.raft.frontier().table().summaries().size();
        require(summaries == 0, () -> "L6: never forgotten: " + summaries + " summaries");
        context.raft.frontier().table().byId().values().forEach(known -> {
            boolean resolved = known.branches().all().stream().anyMatch(branch -> branch.resolution() != null);
            require(known.id(), resolved, () -> "L6: never forgotten: " + known);
        });
    }
}
