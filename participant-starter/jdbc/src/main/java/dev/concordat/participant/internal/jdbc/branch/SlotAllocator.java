package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.jdbc.dialect.NoSlotException;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.transaction.branch.SlotClaims;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Grants branches their prepared-transaction slots before their work begins. It keeps one {@link SlotClaims} per
 * server, because all databases of a server share the slots. A service has one allocator, and a claim costs no round trip.
 * Thread-safe.
 */
public final class SlotAllocator {

    private static final String REMEDY =
            "raise max_prepared_transactions, which all databases of the server share, or find"
                    + " out why branches stay in doubt";

    private final Limits limits;
    private final Map<String, ServerSlots> servers = new ConcurrentHashMap<>();
    private final Semaphore shortages = new Semaphore(0);

    /**
     * The limits of the allocator.
     *
     * @param reserve number of slots that are never claimed
     * @param maxWait maximum wait for a slot
     * @param minTimeout minimum time that a prepared branch may wait for its decision while slots are scarce
     * @param maxWaiters maximum number of concurrent waiters per server. Each occupies a web server thread, and the
     *     phase-two callbacks that free the slots need one too
     */
    public record Limits(int reserve, Duration maxWait, Duration minTimeout, int maxWaiters) {}

    public SlotAllocator(Limits limits) {
        this.limits = limits;
    }

    private ServerSlots serverOf(DatabaseIdentity database) {
        return servers.computeIfAbsent(
                database.serverProcessKey(),
                unused -> new ServerSlots(
                        new SlotClaims(limits.reserve(), limits.minTimeout()),
                        limits.maxWaiters(),
                        shortages::release));
    }

    /** Runs a check that the caller needs anyway, and updates the server's claims from it. */
    public DatabaseStatus scan(DatabaseIdentity database, Supplier<DatabaseStatus> query) {
        ServerSlots server = serverOf(database);
        return server.query(SlotClaims::tryBeginScan) ? completeScan(server, query, false) : query.get();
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
    public void scanIfContended(DatabaseIdentity database, Supplier<DatabaseStatus> query) {
        ServerSlots server = serverOf(database);
        if (server.hasWaiters() && server.query(SlotClaims::tryBeginScan)) {
            completeScan(server, query, true);
        }
    }

    private static DatabaseStatus completeScan(ServerSlots server, Supplier<DatabaseStatus> query, boolean extra) {
        DatabaseStatus status;
        try {
            status = query.get();
        } catch (Throwable e) {
            server.update(SlotClaims::endScan);
            throw e;
        }
        // Without any slots there is nothing to wait for: readers and TCC branches work, and a writer is refused when
        // it prepares.
        int slots = status.slots() == 0 ? DatabaseStatus.UNLIMITED : status.slots();
        server.update(
                extra
                        ? claims -> claims.onExtraScan(slots, status.prepared())
                        : claims -> claims.onScan(slots, status.prepared()));
        return status;
    }

    /**
     * Waits until a branch could begin in one of the databases, without claiming a slot. This is for callers that would
     * otherwise wait while holding a connection.
     *
     * @param databases the databases that the branch may use; at least one
     * @param priorBranches number of branches that its transaction already has
     * @return the reason why the branch cannot begin, or null if it can
     */
    public @Nullable String refusal(Collection<DatabaseIdentity> databases, int priorBranches) {
        // A server that is low on slots must not block access to another that has free slots.
        for (DatabaseIdentity database : databases) {
            if (serverOf(database).await(priorBranches, Duration.ZERO, unused -> {})) {
                return null;
            }
        }
        List<ServerSlots> candidates =
                databases.stream().map(this::serverOf).distinct().toList();
        boolean free = candidates.stream()
                .anyMatch(server ->
                        server.await(priorBranches, limits.maxWait().dividedBy(candidates.size()), unused -> {}));
        return free ? null : shortageMessage();
    }

    /**
     * Claims a slot, waiting for one if necessary.
     *
     * @throws BranchRefusedException if no slot becomes free in time
     */
    public Slot claim(DatabaseIdentity database, TransactionId transaction, int priorBranches, Duration timeLeft) {
        ServerSlots server = serverOf(database);
        Duration maxWait = timeLeft.compareTo(limits.maxWait()) < 0 ? timeLeft : limits.maxWait();
        if (!server.await(priorBranches, maxWait, SlotClaims::claim)) {
            throw BranchRefusedException.overloaded(transaction, shortageMessage(), null);
        }
        return new Slot(server);
    }

    private static String shortageMessage() {
        return "the database server is low on slots for prepared transactions; " + REMEDY;
    }

    /** Records that phase two has finished the prepared transaction with this gid. */
    public void onCompleted(DatabaseIdentity database, String gid, boolean committed) {
        serverOf(database).update(claims -> claims.onCompleted(gid, committed, System.nanoTime()));
    }

    /** Whether a new transaction would get a slot on that server. Has no side effects, for monitoring. */
    public boolean hasFreeSlot(DatabaseIdentity database) {
        return serverOf(database).query(SlotClaims::hasFreeSlot);
    }

    /** Whether that server has no known prepared or active branches. */
    public boolean isIdle(DatabaseIdentity database) {
        return serverOf(database).query(SlotClaims::isIdle);
    }

    /** Returns how long a branch that is prepared on that server may wait for its decision. */
    public Duration timeout(DatabaseIdentity database, Duration normalTimeout) {
        return serverOf(database).query(claims -> claims.timeout(normalTimeout));
    }

    /** Returns a placeholder slot for a branch that is not expected to be prepared. */
    public static Slot noSlot() {
        return new Slot(new ServerSlots(new SlotClaims(0, Duration.ZERO), 0, () -> {}));
    }

    /** The slot of one branch, held from before its work begins until it has no prepared transaction. */
    public static final class Slot {

        private final ServerSlots server;
        private boolean assigned;
        private boolean finished;
        private @Nullable String preparingGid;

        private Slot(ServerSlots server) {
            this.server = server;
        }

        /** Records that a branch now owns the slot and will release it. */
        void markAssigned() {
            assigned = true;
        }

        /** Releases the slot unless a branch has taken it. */
        public void releaseIfUnassigned() {
            if (!assigned) {
                onEnd();
            }
        }

        /**
         * Runs the PREPARE statement.
         *
         * @throws BranchRefusedException if the server has no free slot; nothing is prepared then
         */
        void prepare(BranchKey key, String gid, Sql.Action preparation) throws SQLException {
            server.update(claims -> {
                preparingGid = gid;
                claims.markPreparing(gid);
            });
            try {
                preparation.run();
            } catch (NoSlotException e) {
                server.update(claims -> claims.onSlotsExhausted(gid));
                throw BranchRefusedException.overloaded(
                        key.transaction(),
                        "the database server has no slot left for another prepared transaction (" + e.getMessage()
                                + "); " + REMEDY,
                        e);
            }
        }

        /** Records that the branch is prepared. Phase two releases the slot later. */
        void markPrepared() {
            server.update(claims -> {
                if (!finished && preparingGid != null) {
                    finished = true;
                    claims.markPrepared(preparingGid, System.nanoTime());
                }
            });
        }

        /** Releases the slot when the work has ended. Does nothing if the branch is prepared, or on a repeated call. */
        void onEnd() {
            server.update(claims -> {
                if (finished) {
                    return;
                }
                finished = true;
                if (preparingGid != null) {
                    claims.onPrepareFailed(preparingGid);
                }
                claims.releaseUnprepared();
            });
        }
    }
}
