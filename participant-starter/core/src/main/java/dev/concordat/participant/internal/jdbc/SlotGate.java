package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.SlotClaims;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.NoSlotException;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Grants branches their prepared-transaction slots before their work begins. It keeps one {@link SlotClaims} per
 * server, because all databases of a server share the slots. A service has one gate, and a claim costs no round trip.
 * Thread-safe.
 */
public final class SlotGate {

    private static final String REMEDY =
            "raise max_prepared_transactions, which all databases of the server share, or find"
                    + " out why branches stay in doubt";

    private final Bounds bounds;
    private final Map<String, ServerSlots> servers = new ConcurrentHashMap<>();
    private final Semaphore shortages = new Semaphore(0);

    /**
     * The limits of the gate.
     *
     * @param reserve number of slots that are never claimed
     * @param longest maximum wait for a slot
     * @param patience minimum time that a prepared branch may wait for its decision while slots are scarce
     * @param mostWaiting maximum number of concurrent waiters per server. Each occupies a web server thread, and the
     *     phase-two callbacks that free the slots need one too
     */
    public record Bounds(int reserve, Duration longest, Duration patience, int mostWaiting) {

        private static final int USUALLY_WAITING = 50;

        /** Limits the waiters to a quarter of a typical web server's threads. */
        public Bounds(int reserve, Duration longest, Duration patience) {
            this(reserve, longest, patience, USUALLY_WAITING);
        }
    }

    public SlotGate(Bounds bounds) {
        this.bounds = bounds;
    }

    /**
     * The result of scanning a server's prepared transactions.
     *
     * @param slots the server's total number of slots
     * @param gids names of the prepared transactions in all its databases
     */
    public record Seen(int slots, List<String> gids) {}

    private ServerSlots at(DatabaseIdentity database) {
        return servers.computeIfAbsent(
                database.process(),
                none -> new ServerSlots(
                        new SlotClaims(bounds.reserve(), bounds.patience()), bounds.mostWaiting(), shortages::release));
    }

    /**
     * Runs a scan that the caller needs anyway, and updates the server's claims from it.
     *
     * @param seen extracts the prepared transactions from the scan's result
     */
    public <T> T look(DatabaseIdentity database, Supplier<T> reading, Function<T, Seen> seen) {
        ServerSlots server = at(database);
        boolean first = server.ask(SlotClaims::lookBegins);
        Seen learnt = null;
        try {
            T found = reading.get();
            learnt = seen.apply(found);
            return found;
        } finally {
            if (first) {
                learn(server, learnt, SlotClaims::looked);
            }
        }
    }

    /** Blocks until a branch waits for a slot on any server. */
    public void awaitShortage() throws InterruptedException {
        shortages.acquire();
        shortages.drainPermits();
    }

    /**
     * Runs an extra scan if branches wait for a slot there, because this instance is not notified when another instance
     * of the service finishes a branch.
     */
    public void glance(DatabaseIdentity database, Supplier<Seen> reading) {
        ServerSlots server = at(database);
        if (!server.isWaitedFor() || !server.ask(SlotClaims::lookBegins)) {
            return;
        }
        Seen learnt = null;
        try {
            learnt = reading.get();
        } finally {
            learn(server, learnt, SlotClaims::glanced);
        }
    }

    /** Applies the result of a scan to the claims. */
    private interface Lesson {
        void on(SlotClaims claims, int slots, List<String> gids);
    }

    private static void learn(ServerSlots server, @Nullable Seen seen, Lesson lesson) {
        server.tell(claims -> {
            if (seen == null) {
                claims.lookFailed();
            } else {
                lesson.on(claims, seen.slots(), seen.gids());
            }
        });
    }

    /**
     * Waits until a branch could begin in one of the databases, without claiming a slot. This is for callers that would
     * otherwise wait while holding a connection.
     *
     * @param any the databases that the branch may use; at least one
     * @param before number of branches that its transaction already has
     * @return the reason why the branch cannot begin, or null if it can
     */
    public @Nullable String refusal(Collection<DatabaseIdentity> any, int before) {
        List<ServerSlots> all = any.stream().map(this::at).distinct().toList();
        // A server that is low on slots must not block access to another that has free slots.
        boolean free = all.stream().anyMatch(server -> server.await(before, Duration.ZERO, none -> {}))
                || all.stream()
                        .anyMatch(
                                server -> server.await(before, bounds.longest().dividedBy(all.size()), none -> {}));
        return free ? null : noneFree();
    }

    /**
     * Claims a slot, waiting for one if necessary.
     *
     * @throws BranchRefusedException if no slot becomes free in time
     */
    Slot claim(DatabaseIdentity database, TransactionId transaction, int before, Duration timeLeft) {
        ServerSlots server = at(database);
        Duration longest = timeLeft.compareTo(bounds.longest()) < 0 ? timeLeft : bounds.longest();
        if (!server.await(before, longest, SlotClaims::begins)) {
            throw BranchRefusedException.overloaded(transaction, noneFree(), null);
        }
        return new Slot(server);
    }

    private static String noneFree() {
        return "the database server is low on slots for prepared transactions; " + REMEDY;
    }

    /** Records that phase two has finished the prepared transaction with this gid. */
    void ended(DatabaseIdentity database, String gid, boolean committed) {
        at(database).tell(claims -> claims.ended(gid, committed, System.nanoTime()));
    }

    /** Whether a new transaction would get a slot on that server. Has no side effects, for monitoring. */
    public boolean admits(DatabaseIdentity database) {
        return at(database).ask(SlotClaims::admits);
    }

    /** Whether that server has no known prepared or active branches. */
    boolean isQuiet(DatabaseIdentity database) {
        return at(database).ask(SlotClaims::isQuiet);
    }

    /** Returns how long a branch that is prepared on that server may wait for its decision. */
    Duration timeout(DatabaseIdentity database, Duration usually) {
        return at(database).ask(claims -> claims.timeout(usually));
    }

    /** Returns a placeholder slot for a branch that is not expected to be prepared. */
    static Slot none() {
        return new Slot(new ServerSlots(new SlotClaims(0, Duration.ZERO), 0, () -> {}));
    }

    /** The slot of one branch, held from before its work begins until it has no prepared transaction. */
    static final class Slot {

        private final ServerSlots server;
        private boolean taken;
        private boolean over;
        private @Nullable String asked;

        private Slot(ServerSlots server) {
            this.server = server;
        }

        /** Records that a branch now owns the slot and will release it. */
        void isTaken() {
            taken = true;
        }

        /** Releases the slot unless a branch has taken it. */
        void giveBack() {
            if (!taken) {
                isOver();
            }
        }

        /**
         * Runs the PREPARE statement.
         *
         * @throws BranchRefusedException if the server has no free slot; nothing is prepared then
         */
        void prepare(BranchKey key, String gid, OpenBranch.Preparation preparation) throws SQLException {
            server.tell(claims -> {
                asked = gid;
                claims.prepares(gid);
            });
            try {
                preparation.run();
            } catch (NoSlotException e) {
                server.tell(claims -> claims.foundNone(gid));
                throw BranchRefusedException.overloaded(
                        key.transaction(),
                        "the database server has no slot left for another prepared transaction (" + e.getMessage()
                                + "); " + REMEDY,
                        e);
            }
        }

        /** Records that the branch is prepared. Phase two releases the slot later. */
        void isPrepared() {
            server.tell(claims -> {
                if (!over && asked != null) {
                    over = true;
                    claims.isPrepared(asked, System.nanoTime());
                }
            });
        }

        /** Releases the slot when the work has ended. Does nothing if the branch is prepared, or on a repeated call. */
        void isOver() {
            server.tell(claims -> {
                if (over) {
                    return;
                }
                over = true;
                if (asked != null) {
                    claims.isNotPrepared(asked);
                }
                claims.endsUnprepared();
            });
        }
    }
}
