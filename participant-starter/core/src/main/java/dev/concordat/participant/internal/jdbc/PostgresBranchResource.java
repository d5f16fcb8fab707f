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

/** The {@link BranchResource} for the prepared transactions of one PostgreSQL database. */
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

    /** Creates a resource that holds no transactions open and does not limit slots. */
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

    /** The connections of {@code phaseTwo} must be in auto-commit mode and never bound to a branch. */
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

    /** Caches the gid, which saves a lookup if the order reaches the preparing instance. Only an optimization. */
    void remember(Gid gid) {
        remembered.put(gid.key(), gid.format());
    }

    boolean remembers(BranchKey key) {
        return remembered.get(key).isPresent() || held.knows(key);
    }

    /**
     * Runs the deferred callbacks of branches that another instance has finished, since coordinators deliver an order
     * to any instance. Queries the database only if callbacks are waiting.
     *
     * @param prepared the gids from the last scan, whose branches are not finished yet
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

    /** Returns the mark of another instance that holds this transaction open in this database. */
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

    /** Returns the transactions that this instance holds open. */
    public HeldTransactions held() {
        return held;
    }

    /** Returns the role that owns the branch's prepared transaction, which may be any role. */
    Optional<String> ownerOf(BranchKey key) {
        return prepared.find(key).map(PreparedTransactions.Found::owner);
    }

    /** Whether this database has a tombstone for the branch. */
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

    /** Returns the table for the branches' fence rows. */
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

    /** Records the database that a phase-two connection has reached. */
    void isAt(DatabaseIdentity reached) {
        server.reached(reached);
    }

    /** Records that the connection that phase two is about to use has reached a standby. */
    void isAtStandby() {
        server.reachedStandby();
    }

    private void slotIsFree(String gid, boolean committed) {
        DatabaseIdentity reached = server.database();
        if (reached != null) {
            slots.ended(reached, gid, committed);
        }
    }

    /** Rolls back a transaction that was prepared only as a trial. */
    void rollBack(String gid) {
        prepared.rollBack(gid, null);
        slotIsFree(gid, false);
    }

    /** Finds tables shared between a branch that is rolling back and an earlier prepared branch of its transaction. */
    Optional<LockInspector.Overlap> overlap(BranchKey key, int backend) {
        boolean first = !remembered.any(other -> other.transaction().equals(key.transaction()));
        return first ? Optional.empty() : looks.overlap(key, backend);
    }

    /** Describes this participant's prepared branches that it is not allowed to finish, with remedies, oldest first. */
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

    /** Whether any of these gids belongs to this participant. */
    boolean isAnyOurs(Collection<String> gids) {
        return gids.stream().anyMatch(prepared::isOurs);
    }

    @Override
    public List<InDoubtBranch> inDoubt() {
        return inDoubt(timeout -> timeout);
    }

    /**
     * {@code patience} maps the original timeout of a branch that this instance prepared to its effective timeout.
     * Other branches keep theirs, because only the preparing instance knows how long its decisions take.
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
            // Roll back the held transaction first: otherwise it and the fence write could wait for each other.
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

    /** An unfinished branch stays cached, because the order may be retried, possibly on another instance. */
    private BranchAnswer settle(Order order, BranchKey key, PhaseTwoPlan plan) {
        BranchAnswer answer = settlement.of(order, key, plan);
        if (answer.result() == CommitResult.DONE || answer.result() == AbortResult.DONE) {
            remembered.remove(key);
        }
        return answer;
    }
}
