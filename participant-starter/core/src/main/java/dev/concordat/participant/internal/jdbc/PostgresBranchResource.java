package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchAnswer;
import dev.concordat.participant.BranchResource;
import dev.concordat.participant.InDoubtBranch;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.branch.BranchEvidence;
import dev.concordat.participant.internal.branch.FenceKind;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.branch.PhaseTwoPlan;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.jdbc.fence.FenceJournal;
import dev.concordat.participant.internal.jdbc.fence.FenceLocation;
import dev.concordat.participant.internal.jdbc.fence.FenceTable;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Branches that are prepared transactions of one PostgreSQL database. */
public final class PostgresBranchResource implements BranchResource {

    private static final int MAX_REMEMBERED = 10_000;
    private static final Duration KEPT = Duration.ofHours(1);

    private final PreparedTransactions prepared;
    private final FenceLocation fence;
    private final PrepareRole owners;
    private final Notifiers notifiers;
    private final LockInspector looks;
    private final BranchWatch watch;
    private final FenceJournal journal;
    private final DeferredCallbacks callbacks;
    private final HeldTransactions held;
    private final SlotGate slots;
    private final Settlement settlement;
    private final ReplicationBarrier barrier;
    private final ReachedServer server = new ReachedServer();
    private final EarlierCalls earlier = new EarlierCalls(System::nanoTime);
    private final JdbcTemplate jdbc;
    private final ExpiringCache<BranchKey, String> remembered =
            new ExpiringCache<>(MAX_REMEMBERED, KEPT, System::nanoTime);

    /** Of an instance that holds nothing open, and has slots without end. */
    public PostgresBranchResource(
            DataSource phaseTwo, Gid.Owner owner, FenceJournal journal, DeferredCallbacks callbacks) {
        this(
                phaseTwo,
                owner,
                journal,
                callbacks,
                new HeldTransactions("none", 0, callbacks),
                new SlotGate(new SlotGate.Bounds(0, Duration.ZERO, Duration.ZERO)));
    }

    /** With connections of phase two: in auto-commit mode, and never bound to a branch. */
    public PostgresBranchResource(
            DataSource phaseTwo,
            Gid.Owner owner,
            FenceJournal journal,
            DeferredCallbacks callbacks,
            HeldTransactions held,
            SlotGate slots) {
        this.callbacks = callbacks;
        this.held = held;
        this.slots = slots;
        this.jdbc = new JdbcTemplate(phaseTwo);
        this.prepared = new PreparedTransactions(phaseTwo, owner, System::nanoTime);
        this.fence = new FenceLocation(phaseTwo);
        this.owners = new PrepareRole(phaseTwo, System::nanoTime);
        this.notifiers = new Notifiers(phaseTwo, System::nanoTime);
        this.looks = new LockInspector(phaseTwo, owner);
        this.watch = new BranchWatch(looks, notifiers::refresh);
        this.journal = journal;
        this.barrier = new ReplicationBarrier(phaseTwo, owner, fence);
        this.settlement = new Settlement(prepared, journal, server, barrier, callbacks, held, this::slotIsFree);
    }

    /** Saves the look-up when the outcome comes to the instance that prepared; nothing depends on it. */
    void remember(Gid gid) {
        remembered.put(gid.key(), gid.format());
    }

    boolean remembers(BranchKey key) {
        return remembered.get(key).isPresent() || held.knows(key);
    }

    /**
     * Coordinators tell an outcome to any instance: callbacks that wait here for one that another was told hear of it now.
     * Asks only if there are such.
     *
     * @param prepared names of what was found prepared last: that is not over
     */
    void hearOfOutcomes(Set<String> prepared) {
        if (!callbacks.mayWait()) {
            return;
        }
        List<BranchKey> awaited = remembered.all().entrySet().stream()
                .filter(known -> !prepared.contains(known.getValue()))
                .map(Map.Entry::getKey)
                .filter(settlement::isWaitedFor)
                .toList();
        if (!awaited.isEmpty()) {
            settlement.hear(awaited).forEach(remembered::remove);
        }
    }

    /** The mark of another instance that holds a transaction open in this database. */
    public Optional<String> holderElsewhere(TransactionId transaction) {
        String begins = HeldTransactions.markOf(transaction);
        return jdbc
                .queryForList(
                        "select application_name from pg_catalog.pg_stat_activity"
                                + " where datname = current_database() and application_name like ?",
                        String.class,
                        begins + "%")
                .stream()
                .map(name -> String.valueOf(name).substring(begins.length()))
                .filter(mark -> !HeldTransactions.isMark(mark, held.instance()))
                .findFirst();
    }

    /** What this instance holds open. */
    public HeldTransactions held() {
        return held;
    }

    /** The role that has prepared a branch, whoever that is. */
    Optional<String> ownerOf(BranchKey key) {
        return prepared.find(key).map(PreparedTransactions.Found::owner);
    }

    /** Whether a tombstone of this branch is here. */
    boolean isAborted(BranchKey key) {
        return journal.find(key).filter(kind -> kind == FenceKind.TOMBSTONE).isPresent();
    }

    /**
     * The evidence about a branch in this database.
     *
     * @throws IllegalStateException if it was not read from one primary
     */
    BranchEvidence look(BranchKey key) {
        long mark = server.mark();
        BranchEvidence evidence = read(key);
        if (!server.isOnePrimarySince(mark)) {
            throw new IllegalStateException(ReachedServer.NOT_ONE_PRIMARY);
        }
        return evidence;
    }

    /** Reads the fence last, so that a branch that is committed in between is seen there. */
    private BranchEvidence read(BranchKey key) {
        Optional<PreparedTransactions.Found> found = prepared.find(key);
        if (found.isPresent()) {
            return found.get().isForeign()
                    ? new BranchEvidence.Foreign(
                            found.get().owner(), found.get().self())
                    : new BranchEvidence.Prepared();
        }
        return journal.find(key).<BranchEvidence>map(BranchEvidence.Fenced::new).orElseGet(BranchEvidence.Nothing::new);
    }

    /** Where the fence row of a branch goes. */
    FenceTable fence() {
        return fence.get();
    }

    PrepareRole owners() {
        return owners;
    }

    Notifiers notifiers() {
        return notifiers;
    }

    EarlierCalls earlier() {
        return earlier;
    }

    BranchWatch watch() {
        return watch;
    }

    SlotGate slots() {
        return slots;
    }

    /** Phase two has reached this database. */
    void isAt(DatabaseIdentity reached) {
        server.reached(reached);
    }

    /** The connection that phase two is about to use leads to a standby. */
    void isAtStandby() {
        server.reachedStandby();
    }

    private void slotIsFree(String gid, boolean committed) {
        DatabaseIdentity reached = server.database();
        if (reached != null) {
            slots.ended(reached, gid, committed);
        }
    }

    /** Rolls back what was prepared for a trial only. */
    void rollBack(String gid) {
        prepared.rollBack(gid, null);
        slotIsFree(gid, false);
    }

    /** Whether a branch that rolls back has met rows of one of its own transaction that was prepared here before. */
    Optional<LockInspector.Overlap> overlap(BranchKey key, int backend) {
        boolean first = !remembered.any(other -> other.transaction().equals(key.transaction()));
        return first ? Optional.empty() : looks.overlap(key, backend);
    }

    /** What is prepared for this participant and cannot be ended by it, with what to do, oldest first. */
    public List<String> unfinishable() {
        return prepared.foreign().stream()
                .map(found -> found.gid() + ": prepared, owner " + found.owner() + ", this service is " + found.self()
                        + ": GRANT " + found.owner() + " TO " + found.self())
                .toList();
    }

    /**
     * Whether a PREPARE without a clear response has happened and has reached the synchronous standbys. False proves nothing:
     * it may still be in flight.
     */
    boolean isPrepared(Gid gid) {
        long mark = server.mark();
        return prepared.isPrepared(gid.format()) && barrier.await() && server.isOnePrimarySince(mark);
    }

    /** Whether one of these names of prepared transactions is this participant's. */
    boolean isAnyOurs(Collection<String> gids) {
        return gids.stream().anyMatch(prepared::isOurs);
    }

    @Override
    public List<InDoubtBranch> inDoubt() {
        return inDoubt(timeout -> timeout);
    }

    /**
     * {@code patience} says how long what was prepared here waits, given how long it was to wait. Other instances know how long
     * decisions about theirs take.
     */
    List<InDoubtBranch> inDoubt(UnaryOperator<Duration> patience) {
        List<InDoubtBranch> all = new ArrayList<>();
        prepared.all()
                .forEach(branch -> all.add(
                        remembers(branch.branch())
                                ? new InDoubtBranch(branch.branch(), branch.age(), patience.apply(branch.timeout()))
                                : branch));
        all.addAll(held.waiting());
        return all;
    }

    @Override
    public BranchAnswer carryOut(Order order, BranchKey key) {
        if (order == Order.PREPARE) {
            Optional<BranchAnswer> vote = held.vote(key);
            if (vote.isPresent()) {
                return vote.get();
            }
        } else {
            // Undone first: what is left behind in the fence would wait for it, or it for that.
            held.decided(key, order == Order.COMMIT ? "another execution of it has voted" : "it is aborted");
        }
        return settle(order, key, new PhaseTwoPlan(order, remembered.get(key).orElse(null)));
    }

    @Override
    public void disown(BranchKey key) {
        held.decided(key, "the vote for this branch was requested from another instance");
    }

    @Override
    public BranchAnswer withdraw(BranchKey key) {
        return settle(
                Order.ABORT, key, PhaseTwoPlan.withdrawal(remembered.get(key).orElse(null)));
    }

    /** What is not over stays remembered: the order may come again, to another instance. */
    private BranchAnswer settle(Order order, BranchKey key, PhaseTwoPlan plan) {
        BranchAnswer answer = settlement.of(order, key, plan);
        if (answer.result() == CommitResult.DONE || answer.result() == AbortResult.DONE) {
            remembered.remove(key);
        }
        return answer;
    }
}
