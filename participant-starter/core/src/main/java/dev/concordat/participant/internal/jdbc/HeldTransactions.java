package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.LocalWork;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import dev.concordat.participant.internal.resource.OrderResult;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the transactions of one database that this instance holds open for later calls. Their number is limited, and
 * each is held at most until its global transaction times out. Their connections come from the application's pool.
 * Thread-safe.
 */
public final class HeldTransactions implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HeldTransactions.class);
    private static final int MAX_REMEMBERED = 10_000;
    private static final Duration KEPT = Duration.ofHours(1);
    private static final LocalWork NOT_BEGUN = new LocalWork("", true);
    private static final Duration NEVER = Duration.ofDays(10_000);

    private final String instance;
    private final int most;
    private final DeferredCallbacks callbacks;
    private final ScheduledThreadPoolExecutor clock;
    private final Map<TransactionId, HeldTransaction> open = new LinkedHashMap<>();
    private final ExpiringCache<BranchKey, Past> past = new ExpiringCache<>(MAX_REMEMBERED, KEPT, System::nanoTime);
    private final ExpiringCache<TransactionId, String> ended =
            new ExpiringCache<>(MAX_REMEMBERED, KEPT, System::nanoTime);
    private boolean draining;

    /** The vote of a formerly held branch, and the units of work whose callbacks wait for its outcome. */
    private record Past(Vote vote, List<BranchKey> deferred) {}

    /** Creates the manager for one participant instance, which holds at most {@code most} transactions concurrently. */
    public HeldTransactions(String instance, int most, DeferredCallbacks callbacks) {
        this.instance = instance;
        this.most = most;
        this.callbacks = callbacks;
        this.clock = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "concordat-held-transactions");
            thread.setDaemon(true);
            return thread;
        });
        clock.setRemoveOnCancelPolicy(true);
        clock.setKeepAliveTime(1, TimeUnit.SECONDS);
        clock.allowCoreThreadTimeOut(true);
    }

    String instance() {
        return instance;
    }

    DeferredCallbacks callbacks() {
        return callbacks;
    }

    /** Shortens the instance id to fit a mark. Keeps the end, where process incarnations differ. */
    public static String marked(String instance) {
        return instance.substring(Math.max(0, instance.length() - ConversationSql.MARK_LENGTH))
                .replaceAll("[^A-Za-z0-9._-]", "?");
    }

    /** Whether the mark of a held session identifies this instance. */
    public static boolean isMark(String mark, String instance) {
        return mark.equals(marked(instance));
    }

    /** Whether this instance holds a branch of this transaction open. */
    public synchronized boolean holds(TransactionId transaction) {
        return open.containsKey(transaction);
    }

    /**
     * Begins the work of a local transaction in this scope, and returns when it is that work's turn.
     *
     * @param branch creates a new branch on a connection
     */
    HeldWork begin(BranchScope scope, @Nullable String tag, OwnConnection own, Founding branch) throws SQLException {
        while (true) {
            HeldTransaction there;
            boolean isNew = false;
            synchronized (this) {
                there = present(scope);
                if (there == null) {
                    there = found(scope, own, branch);
                    isNew = true;
                }
            }
            if (isNew) {
                return beginFirst(scope, there, own);
            }
            there.checkSession(own.session());
            boolean onlyReads = own.isDeclaredReadOnly();
            own.giveBack();
            HeldWork work = new HeldWork(scope, BranchTransaction.open(scope.branches(), tag), there, onlyReads);
            try {
                there.begin(work);
                return work;
            } catch (SQLException | RuntimeException e) {
                if (!there.isForgotten()) {
                    scope.branches().voted(work.name(), Vote.REFUSED);
                    throw e;
                }
                // The call that began the held transaction rolled it back while this work waited, so no work is lost.
                scope.branches().rolledBack(work.name(), NOT_BEGUN);
            }
        }
    }

    /**
     * Returns the open held transaction, if any. If it has ended without losing work, waits until its connection is
     * released.
     */
    private @Nullable HeldTransaction present(BranchScope scope) {
        HeldTransaction there = open.get(scope.transaction());
        while (there != null && there.isForgotten()) {
            long left = scope.timeLeft().toMillis();
            try {
                if (left > 0) {
                    wait(left);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                left = 0;
            }
            if (left <= 0) {
                throw new BranchRefusedException(scope.transaction(), "it has timed out", null);
            }
            there = open.get(scope.transaction());
        }
        return there;
    }

    /** Begins the first unit of work. The application gives up the connection here, even if this fails. */
    private static HeldWork beginFirst(BranchScope scope, HeldTransaction held, OwnConnection own) throws SQLException {
        HeldWork work = new HeldWork(scope, held.key().branch(), held, false);
        try {
            own.giveAway();
            held.begin(work);
        } catch (SQLException | RuntimeException e) {
            held.end("it could not be started: " + e.getMessage());
            scope.branches().voted(work.name(), Vote.REFUSED);
            throw e;
        }
        return work;
    }

    /** Begins a branch. */
    @FunctionalInterface
    interface Founding {
        BranchTransaction on(Connection connection) throws SQLException;
    }

    private HeldTransaction found(BranchScope scope, OwnConnection own, Founding branch) throws SQLException {
        TransactionId transaction = scope.transaction();
        Optional<String> reason = ended.get(transaction);
        if (reason.isPresent()) {
            throw new BranchRefusedException(
                    transaction, "its held transaction on this instance has ended: " + reason.get(), null);
        }
        if (draining) {
            throw BranchRefusedException.overloaded(transaction, "this instance is shutting down", null);
        }
        if (open.size() >= most) {
            throw BranchRefusedException.overloaded(
                    transaction,
                    "this instance holds " + most + " transactions open already; raise concordat.participant.max-held"
                            + " together with the connection pool size, or use prepare = ON_RETURN",
                    null);
        }
        Connection connection = own.present();
        BranchTransaction begun = branch.on(connection);
        HeldTransaction held = new HeldTransaction(
                this, begun, new HeldConnection(begun, connection, own.session()), scope.timeLeft());
        open.put(transaction, held);
        held.timedBy(
                clock.schedule(() -> held.end("it timed out"), scope.timeLeft().toMillis(), TimeUnit.MILLISECONDS));
        return held;
    }

    /**
     * Unregisters an ended transaction. {@code refusing} is the reason for refusing later calls; null if no work was
     * lost and they may begin a new one.
     */
    void isOver(HeldTransaction held, @Nullable Vote vote, List<BranchKey> deferred, @Nullable String refusing) {
        held.cancelTimer();
        // Record the result first: a thread that no longer finds the transaction must find its result.
        if (refusing != null) {
            ended.put(held.key().transaction(), refusing);
        }
        if (vote != null && vote != Vote.REFUSED) {
            past.put(held.key(), new Past(vote, deferred));
        }
        synchronized (this) {
            open.remove(held.key().transaction(), held);
            notifyAll();
        }
        if (vote == null || vote == Vote.REFUSED) {
            deferred.forEach(name -> callbacks.fire(name, false));
        } else if (vote == Vote.READ_ONLY) {
            deferred.forEach(name -> callbacks.fire(name, true));
        }
        LOG.debug(
                "A transaction is no longer held open, transaction={}, branch={}, vote={}, reason={}",
                held.key().transaction(),
                held.key().branch(),
                vote,
                refusing);
    }

    private synchronized Optional<HeldTransaction> find(BranchKey key) {
        return Optional.ofNullable(open.get(key.transaction()))
                .filter(held -> held.key().equals(key));
    }

    /** Whether this branch is or was held here. */
    boolean knows(BranchKey key) {
        return find(key).isPresent() || past.get(key).isPresent();
    }

    /** Returns the vote of the branch that is or was held under this key; empty if there is none. */
    Optional<OrderResult> vote(BranchKey key) {
        Optional<HeldTransaction> held = find(key);
        return held.isPresent()
                ? Optional.of(held.get().vote())
                : past.get(key).map(known -> new OrderResult(known.vote(), null));
    }

    /** Rolls back the branch if it is still held open, which is the only option after the decision. */
    void decided(BranchKey key, String reason) {
        find(key).ifPresent(held -> held.end(reason));
    }

    /** Runs the deferred callbacks of the branch's calls after the decision has been executed. */
    void fire(BranchKey key, boolean committed) {
        past.get(key).ifPresent(known -> known.deferred().forEach(name -> callbacks.fire(name, committed)));
    }

    /** Whether callbacks of its calls wait for its outcome. */
    boolean isWaitedFor(BranchKey key) {
        return past.get(key)
                .filter(known -> known.deferred().stream().anyMatch(callbacks::waitFor))
                .isPresent();
    }

    /** Lists the held branches that wait for a vote, so that an inquiry can find out whether they are decided. */
    List<PreparedBranch> waiting() {
        return all().stream()
                .map(held -> new PreparedBranch(held.key(), held.age(), NEVER))
                .toList();
    }

    private synchronized List<HeldTransaction> all() {
        return new ArrayList<>(open.values());
    }

    /** Rejects new transactions, waits up to {@code longest} for the open ones, and rolls back those that remain. */
    public void drain(Duration longest) {
        long end = System.nanoTime() + longest.toNanos();
        synchronized (this) {
            draining = true;
            try {
                long left = longest.toMillis();
                while (!open.isEmpty() && left > 0) {
                    wait(left);
                    left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        List<HeldTransaction> rest = all();
        if (!rest.isEmpty()) {
            LOG.warn(
                    "Rolling back held transactions because this instance is shutting down, count={}, branches={}",
                    rest.size(),
                    rest);
        }
        rest.forEach(held -> held.end("the instance that held it has stopped"));
    }

    /** Accepts new transactions again, after a stop that was not followed by a shutdown. */
    public synchronized void resume() {
        draining = false;
    }

    @Override
    public void close() {
        all().forEach(held -> held.end("the instance that held it has stopped"));
        clock.shutdownNow();
    }
}
