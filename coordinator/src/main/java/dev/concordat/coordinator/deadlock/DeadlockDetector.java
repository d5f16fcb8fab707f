package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.LockWaits;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.TransactionEvent;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.DeadlockView;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.WaitsRequest;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.CurrentWaits.CurrentWait;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Breaks deadlocks while this node is the leader. Its graph lives only in memory: instances repeat their reports, so a
 * new leader has it again within a fraction of a second. A wrong edge can cost an abort, never atomicity. Thread-safe.
 */
final class DeadlockDetector {

    private static final Logger LOGGER = LoggerFactory.getLogger(DeadlockDetector.class);
    private static final int MAX_RECENT = 100;

    /** Longer than a victim's instances need to report again. */
    private static final Duration VICTIM_RETENTION = Duration.ofSeconds(30);

    /** The longest time for which a victim's statement that does not end delays the rollback of its other branches. */
    private static final Duration CANCELLATION_TIMEOUT = Duration.ofSeconds(1);

    /** A search is followed by this many times its duration without one, however many reports arrive. */
    private static final int PAUSE_FACTOR = 4;

    private final Supplier<CoordinatorState> state;
    private final Function<Command, Reply> log;
    private final BooleanSupplier isLeader;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final boolean hasPrincipals;

    /** Guards the graph, the victims and the recent deadlocks. It is not held while an abort is written. */
    private final ReentrantLock lock = new ReentrantLock();

    /** Held during a round of detection, so that one victim is chosen at a time. */
    private final ReentrantLock roundLock = new ReentrantLock();

    private final WaitGraph graph;
    private final Map<VictimKey, VictimNotice> victims = new LinkedHashMap<>();
    private final Deque<DeadlockView> recent = new ArrayDeque<>();
    private final AtomicLong brokenCount = new AtomicLong();

    /** The result of the last search, and the earliest time of the next. Guarded by {@link #roundLock}. */
    private List<Victim> chosenVictims = List.of();

    private long nextSearch;

    /** A victim, and the one participant that may learn of it; null for all. */
    private record VictimKey(String transaction, @Nullable String participant) {}

    private record VictimNotice(DeadlockView deadlock, long nanos) {}

    /** Deadlocks, the receipt for the next report, and the waits of one transaction if they were requested. */
    record Findings(
            List<DeadlockView> deadlocks,
            String receipt,
            @Nullable List<CurrentWait> waits) {

        Findings(List<DeadlockView> deadlocks, String receipt) {
            this(deadlocks, receipt, null);
        }
    }

    DeadlockDetector(
            Supplier<CoordinatorState> state,
            Function<Command, Reply> log,
            BooleanSupplier isLeader,
            InstantSource clock,
            LongSupplier nanos,
            String epoch,
            boolean hasPrincipals) {
        this.graph = new WaitGraph(epoch);
        this.state = state;
        this.log = log;
        this.isLeader = isLeader;
        this.clock = clock;
        this.nanos = nanos;
        this.nextSearch = nanos.getAsLong();
        this.hasPrincipals = hasPrincipals;
    }

    /** Adds a report, and returns the deadlocks whose victims have a wait or a hold in it. */
    Findings report(WaitsRequest request) {
        withLock(() -> {
            graph.add(request, nanos.getAsLong());
            return request;
        });
        Set<String> waiters =
                request.waits().stream().map(WaitsRequest.Wait::transaction).collect(Collectors.toSet());
        if (!waiters.isEmpty()) {
            detect(victim -> waiters.contains(victim.id().value()));
        }
        return withLock(() -> new Findings(
                Stream.concat(
                                request.waits().stream().map(WaitsRequest.Wait::transaction),
                                request.holds().stream().map(WaitsRequest.Hold::transaction))
                        .distinct()
                        .flatMap(transaction -> deadlockOf(transaction, request.participant()).stream())
                        .filter(deadlock -> waiters.contains(deadlock.victim()) || !awaitsCancellation(deadlock))
                        .toList(),
                graph.receipt()));
    }

    /**
     * Whether the victim must keep its other branches for now. If the survivor continued while the victim still waits, they
     * could form a cycle within that database, which might then roll back the survivor.
     */
    private boolean awaitsCancellation(DeadlockView deadlock) {
        return clock.instant().isBefore(deadlock.at().plus(CANCELLATION_TIMEOUT))
                && graph.hasReportedWait(deadlock.victim());
    }

    /** The log also has the victims of earlier leaders, and those whose abort was written but reported as failed. */
    private Optional<DeadlockView> deadlockOf(String transaction, String participant) {
        VictimNotice notice = victims.getOrDefault(
                new VictimKey(transaction, null), victims.get(new VictimKey(transaction, participant)));
        if (notice != null) {
            return Optional.of(notice.deadlock());
        }
        return state.get().table().find(new TransactionId(transaction)) instanceof Decided decided
                ? decided.timeline().events().stream()
                        .filter(event -> event.kind() == TransactionEvent.Kind.ABORT_DECIDED)
                        .flatMap(event -> Stream.ofNullable(event.detail()))
                        .flatMap(detail -> AbortPrefix.DEADLOCK.parse(detail).stream())
                        .map(cycle -> new DeadlockView(
                                transaction, cycle, decided.decidedAt().instant()))
                        .findFirst()
                : Optional.empty();
    }

    /** Returns the latest deadlocks that this node has broken, newest first. */
    Findings recent() {
        return withLock(() -> new Findings(List.copyOf(recent), graph.receipt()));
    }

    Findings waitsOf(String transaction) {
        return withLock(() -> new Findings(List.of(), graph.receipt(), graph.waitsOf(transaction, nanos.getAsLong())));
    }

    long brokenCount() {
        return brokenCount.get();
    }

    /** Breaks the cycles whose victims wait for a transaction lock, and so learn of their abort from the log. */
    void detect() {
        detect(victim ->
                victim.cancellingParticipant() == null && state.get().locks().isWaiting(victim.id()));
    }

    /**
     * Aborts one victim of each confirmed cycle. Returns immediately if another thread is doing that.
     *
     * @param notifiedImmediately selects the victims that learn of their abort immediately. Any other might get its database lock
     *     first, and prepare a branch that the abort does not list; it is aborted with its own next report
     */
    private void detect(Predicate<Victim> notifiedImmediately) {
        if (!isLeader.getAsBoolean() || !roundLock.tryLock()) {
            return;
        }
        try {
            long start = nanos.getAsLong();
            if (start - nextSearch >= 0) {
                chosenVictims = withLock(this::search);
                long end = nanos.getAsLong();
                nextSearch = end + PAUSE_FACTOR * (end - start);
            }
            abortAll(chosenVictims.stream().filter(notifiedImmediately).toList());
        } finally {
            roundLock.unlock();
        }
    }

    private List<Victim> search() {
        long now = nanos.getAsLong();
        victims.values().removeIf(victim -> now - victim.nanos() > VICTIM_RETENTION.toNanos());
        CoordinatorState applied = state.get();
        return graph.deadlocks(reported -> LockWaits.of(applied.locks(), reported), this::isEnding, now).stream()
                .map(cycle -> hasPrincipals ? Victim.verified(cycle, applied) : Victim.youngest(cycle))
                .toList();
    }

    private boolean isEnding(WaitEdge edge) {
        return isEnding(edge.waiter())
                || isEnding(edge.holder())
                || victims.containsKey(new VictimKey(edge.waiter().value(), edge.reporter()));
    }

    private boolean isEnding(TransactionId id) {
        return victims.containsKey(new VictimKey(id.value(), null))
                || state.get().table().find(id) instanceof Decided;
    }

    private void abortAll(List<Victim> due) {
        if (due.isEmpty()) {
            return;
        }
        Map<String, Map<BranchId, BranchSpec>> blocking = withLock(graph::blockingBranches);
        for (Victim victim : due) {
            if (withLock(() -> victim.cycle().edges().stream().noneMatch(this::isEnding))) {
                abortVictim(
                        victim,
                        blocking.getOrDefault(victim.id().value(), Map.of()).values());
            }
        }
    }

    private void abortVictim(Victim victim, Collection<BranchSpec> blocking) {
        DeadlockView deadlock = new DeadlockView(victim.id().value(), victim.describe(), clock.instant());
        DeadlockView redacted = hasPrincipals
                ? new DeadlockView(deadlock.victim(), victim.describeWithoutOtherIds(), deadlock.at())
                : deadlock;
        // Only its own cluster may decide a transaction. Without an entry, the failed statement makes the initiator
        // abort.
        if (victim.cancellingParticipant() == null && !victim.edge().isForeign()) {
            abort(
                    victim.id(),
                    redacted.cycle(),
                    blocking.stream().limit(Limits.MAX_BRANCHES).toList());
        }
        brokenCount.incrementAndGet();
        LOGGER.atWarn()
                .addKeyValue("victim", deadlock.victim())
                .addKeyValue("cycle", deadlock.cycle())
                .log("Aborted a transaction to break a deadlock");
        withLock(() -> {
            recent.addFirst(deadlock);
            if (recent.size() > MAX_RECENT) {
                recent.removeLast();
            }
            return victims.put(
                            new VictimKey(deadlock.victim(), victim.cancellingParticipant()),
                            new VictimNotice(redacted, nanos.getAsLong()))
                    == null;
        });
    }

    /** The abort lists the blocking branches, so that they are rolled back even if the initiator is gone. */
    private void abort(TransactionId victim, String cycle, List<BranchSpec> blocking) {
        if (log.apply(new Command.DecideAbort(victim, AbortReason.DEADLOCK, cycle, blocking)) instanceof Reply.Rejected
                && !blocking.isEmpty()) {
            var unused = log.apply(new Command.DecideAbort(victim, AbortReason.DEADLOCK, cycle, List.of()));
        }
    }

    private <T> T withLock(Supplier<T> work) {
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }
}
