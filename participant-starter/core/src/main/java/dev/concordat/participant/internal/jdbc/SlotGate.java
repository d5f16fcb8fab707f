package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.SlotClaims;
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
 * Where branches get their slots for prepared transactions, before their work begins: by {@link SlotClaims}, for each server,
 * as all its databases share them. One of a service. Costs no round trip. Thread-safe.
 */
public final class SlotGate {

    private static final String OUT_OF_MEMORY = "53200";
    private static final String REMEDY =
            "raise max_prepared_transactions, which all databases of the server share, or find"
                    + " out why branches stay in doubt";

    private final Bounds bounds;
    private final Map<String, ServerSlots> servers = new ConcurrentHashMap<>();
    private final Semaphore shortages = new Semaphore(0);

    /**
     * What bounds it.
     *
     * @param reserve slots that are left alone
     * @param longest wait for a slot
     * @param patience how long, at least, a prepared branch may wait for its decision while slots are short
     * @param mostWaiting at once for a slot of one server: each keeps a thread of the web server, and the calls of phase two,
     *     which free the slots, need one too
     */
    public record Bounds(int reserve, Duration longest, Duration patience, int mostWaiting) {

        private static final int USUALLY_WAITING = 50;

        /** With a quarter of the threads that web servers usually have. */
        public Bounds(int reserve, Duration longest, Duration patience) {
            this(reserve, longest, patience, USUALLY_WAITING);
        }
    }

    public SlotGate(Bounds bounds) {
        this.bounds = bounds;
    }

    /**
     * What was found prepared on a server.
     *
     * @param slots that it has
     * @param gids names of what is prepared, in all its databases
     */
    public record Seen(int slots, List<String> gids) {}

    private ServerSlots at(DatabaseIdentity database) {
        return servers.computeIfAbsent(
                database.process(),
                none -> new ServerSlots(
                        new SlotClaims(bounds.reserve(), bounds.patience()), bounds.mostWaiting(), shortages::release));
    }

    /**
     * Learns from a look at the server that somebody takes anyway.
     *
     * @param seen what is prepared there, by what was found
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

    /** Waits until branches wait for a slot, at whichever server. */
    public void awaitShortage() throws InterruptedException {
        shortages.acquire();
        shortages.drainPermits();
    }

    /** Looks once more if branches wait there: what another instance of this service has ended, nobody tells this one. */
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

    /** How claims take in what was seen. */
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
     * Waits until a branch could begin in one of them, and claims nothing: for who would otherwise wait with a connection in
     * hand.
     *
     * @param any databases that it may turn out to be in; at least one
     * @param before how many branches its transaction has already
     * @return why it cannot, or null
     */
    public @Nullable String refusal(Collection<DatabaseIdentity> any, int before) {
        List<ServerSlots> all = any.stream().map(this::at).distinct().toList();
        // One that is short keeps nobody from another that is not.
        boolean free = all.stream().anyMatch(server -> server.await(before, Duration.ZERO, none -> {}))
                || all.stream()
                        .anyMatch(
                                server -> server.await(before, bounds.longest().dividedBy(all.size()), none -> {}));
        return free ? null : noneFree();
    }

    /**
     * Claims a slot, and waits for one if need be.
     *
     * @throws BranchRefusedException if none comes free in time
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

    /** Phase two has ended what was prepared there under this name. */
    void ended(DatabaseIdentity database, String gid, boolean committed) {
        at(database).tell(claims -> claims.ended(gid, committed, System.nanoTime()));
    }

    /** Whether a new transaction would find a slot there, for people who look on. */
    public boolean admits(DatabaseIdentity database) {
        return at(database).ask(SlotClaims::admits);
    }

    /** Whether nothing is prepared or worked on there, as far as is known. */
    boolean isQuiet(DatabaseIdentity database) {
        return at(database).ask(SlotClaims::isQuiet);
    }

    /** How long a branch that is prepared there may wait for its decision. */
    Duration timeout(DatabaseIdentity database, Duration usually) {
        return at(database).ask(claims -> claims.timeout(usually));
    }

    /** A branch that is not to be prepared, as far as anybody knows. */
    static Slot none() {
        return new Slot(new ServerSlots(new SlotClaims(0, Duration.ZERO), 0, () -> {}));
    }

    /** Of one branch, from before its work until nothing of it is prepared. */
    static final class Slot {

        private final ServerSlots server;
        private boolean taken;
        private boolean over;
        private @Nullable String asked;

        private Slot(ServerSlots server) {
            this.server = server;
        }

        /** There is a branch that will say when it is over. */
        void isTaken() {
            taken = true;
        }

        /** No branch has come of it, unless it is taken. */
        void giveBack() {
            if (!taken) {
                isOver();
            }
        }

        /**
         * Runs what prepares.
         *
         * @throws BranchRefusedException if the server has no room for it; nothing is prepared
         */
        void prepare(BranchKey key, String gid, Preparation preparation) throws SQLException {
            server.tell(claims -> {
                asked = gid;
                claims.prepares(gid);
            });
            try {
                preparation.run();
            } catch (SQLException e) {
                if (!OUT_OF_MEMORY.equals(SqlStates.of(e))) {
                    throw e;
                }
                server.tell(claims -> claims.foundNone(gid));
                throw BranchRefusedException.overloaded(
                        key.transaction(),
                        "the database server has no slot left for another prepared transaction (" + e.getMessage()
                                + "); " + REMEDY,
                        e);
            }
        }

        /** Its work is prepared, and phase two will say when it is not any more. */
        void isPrepared() {
            server.tell(claims -> {
                if (!over && asked != null) {
                    over = true;
                    claims.isPrepared(asked, System.nanoTime());
                }
            });
        }

        /** Its work has ended. Nothing happens if it is prepared, or the second time. */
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

    /** Sends what prepares. */
    @FunctionalInterface
    interface Preparation {
        void run() throws SQLException;
    }
}
