package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.runtime.DocumentStore;
import dev.concordat.coordinator.runtime.IndeterminateException;
import dev.concordat.coordinator.runtime.InsufficientSpaceException;
import dev.concordat.coordinator.runtime.LogAccess;
import dev.concordat.coordinator.runtime.UnavailableException;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Document;
import dev.concordat.coordinator.transaction.LogTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Stores each {@link LraTree} as a replicated document. Works on any node. Methods block. Thread-safe. */
final class LraStore {

    private static final JsonMapper JSON = new JsonMapper();
    private static final int LOCK_STRIPES = 1_024;
    private static final Duration UPDATE_TIMEOUT = Duration.ofSeconds(8);
    private static final long MAX_POLL_MILLIS = 50;

    private final LogAccess log;
    private final DocumentStore documents;
    private final InstantSource clock;
    private final NodeVitals vitals;

    /** Avoids conflicts between this node's own writes. Correctness rests on the compare-and-set alone. */
    private final List<ReentrantLock> locks =
            Stream.generate(() -> new ReentrantLock(true)).limit(LOCK_STRIPES).toList();

    LraStore(LogAccess log, InstantSource clock, NodeVitals vitals) {
        this.log = log;
        this.documents = new DocumentStore(log);
        this.clock = clock;
        this.vitals = vitals;
    }

    LraTree create(String baseUrl, Lra root) {
        requireMemory();
        LraTree tree = new LraTree(baseUrl, restoreMark(log.read()), List.of(root), List.of());
        return documents.write(root.id(), Document.ABSENT, new LogTime(root.deadline()), encode(tree))
                ? tree
                : read(root.id());
    }

    /** Returns the current tree of an LRA. A passed deadline is logged first, because the nodes' clocks differ. */
    LraTree read(String id) {
        return update(id, UnaryOperator.identity());
    }

    /**
     * Changes the tree of an LRA atomically, and returns the stored result.
     *
     * @param change must be idempotent: it is repeated after a concurrent write, even if it has taken effect
     * @throws LraException if the tree is unknown, or the change rejects the request
     * @throws InsufficientSpaceException if the change stores more while memory is low
     */
    LraTree update(String id, UnaryOperator<LraTree> change) {
        String key = LraIds.topLevelOf(id);
        long deadline = System.nanoTime() + UPDATE_TIMEOUT.toNanos();
        ReentrantLock lock = locks.get(Math.floorMod(key.hashCode(), LOCK_STRIPES));
        lock.lock();
        try {
            while (System.nanoTime() - deadline < 0) {
                LraTree result = tryUpdate(key, change);
                if (result != null) {
                    return result;
                }
            }
            throw new IndeterminateException("timed out behind concurrent requests for the LRA", null);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable LraTree tryUpdate(String key, UnaryOperator<LraTree> change) {
        CoordinatorState state = log.read();
        Document document = require(state, key);
        LraTree stored = decode(document.content());
        long now = clock.millis();
        LraTree current = LraRules.expire(LraRules.afterRestore(stored, restoreMark(state)), now);
        // An expiry is written on its own, so that no rejection rests on a state that is not in the log.
        boolean upToDate = current.equals(stored);
        LraTree next = LraRules.settle(upToDate ? change.apply(current) : current, now);
        if (next.holdsMoreThan(stored)) {
            requireMemory();
        }
        boolean written = next.equals(stored)
                || documents.write(
                        key,
                        document.version(),
                        new LogTime(LraRules.dueAt(next, state.policy().outcomeRetention())),
                        encode(next));
        return written && upToDate ? next : null;
    }

    private void requireMemory() {
        NodeVitals.Heap heap = vitals.heap();
        if (heap != null && heap.low()) {
            throw new InsufficientSpaceException(heap.explanation());
        }
    }

    /** Deletes a finished tree after its retention, and returns whether it is gone. */
    boolean deleteIfRetentionIsOver(String key) {
        Document document = log.applied().documents().find(key);
        return document == null
                || (document.dueAt().millis() <= clock.millis()
                        && LraRules.isFinished(decode(document.content()))
                        && documents.delete(key, document.version()));
    }

    /** Deletes the tree of an LRA, unless the check throws. */
    void delete(String id, Consumer<LraTree> check) {
        String key = LraIds.topLevelOf(id);
        Document document = require(log.read(), key);
        check.accept(decode(document.content()));
        if (!documents.delete(key, document.version())) {
            throw new UnavailableException("the LRA was changed concurrently", null);
        }
    }

    Stream<LraTree> all() {
        return trees(log.read(), content -> true);
    }

    /** Returns the trees that are active, or need a callback or an operator. */
    Stream<LraTree> unfinished() {
        return trees(log.read(), LraStore::isUnfinished);
    }

    /** Like {@link #unfinished}, but needs no leader and may be stale. */
    Stream<LraTree> unfinishedOnThisNode() {
        return trees(log.applied(), LraStore::isUnfinished);
    }

    private static Stream<LraTree> trees(CoordinatorState state, Predicate<String> filter) {
        return state.documents().byKey().values().stream()
                .map(Document::content)
                .filter(filter)
                .map(content -> LraRules.afterRestore(decode(content), restoreMark(state)));
    }

    /** Avoids parsing the finished trees, which are the majority. {@link LraRules#settle} has dropped their participants. */
    private static boolean isUnfinished(String content) {
        return !content.endsWith("\"participants\":[]}") || content.contains("\"status\":\"ACTIVE\"");
    }

    /**
     * Waits until each of the tree's callbacks has succeeded or waits for a retry, and returns the latest tree.
     *
     * @param deadline when to stop waiting, in the terms of {@link System#nanoTime}
     */
    LraTree awaitCallbacks(LraTree tree, long deadline) {
        for (long pause = 1; ; pause = Math.min(pause + 1, MAX_POLL_MILLIS)) {
            Document document = log.applied().documents().find(tree.root().id());
            if (document == null) {
                return tree;
            }
            if (!document.dueAt().equals(LogTime.ZERO)
                    || System.nanoTime() - deadline >= 0
                    || Thread.currentThread().isInterrupted()) {
                return decode(document.content());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
        }
    }

    private static Document require(CoordinatorState state, String key) {
        Document document = state.documents().find(key);
        if (document == null) {
            throw LraException.unknownLra();
        }
        return document;
    }

    private static long restoreMark(CoordinatorState state) {
        return state.table().lostUntil().millis();
    }

    static String encode(LraTree tree) {
        return JSON.writeValueAsString(tree);
    }

    static LraTree decode(String content) {
        return JSON.readValue(content, LraTree.class);
    }
}
