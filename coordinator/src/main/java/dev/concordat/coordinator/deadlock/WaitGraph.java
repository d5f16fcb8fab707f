package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.LockWait;
import dev.concordat.coordinator.transaction.LockWait.Vertex;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.WaitsRequest;
import dev.concordat.protocol.WaitsRequest.Hold;
import dev.concordat.protocol.WaitsRequest.Wait;
import dev.concordat.protocol.internal.CurrentWaits.CurrentWait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The waits that instances have reported and those for transaction locks. It does no I/O. Not thread-safe. */
final class WaitGraph {

    /** How long a report counts. Instances repeat theirs several times within this period. */
    static final Duration MAX_AGE = Duration.ofSeconds(1);

    private static final int MAX_SOURCES = 10_000;
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private final Map<String, SourceReport> reports = new LinkedHashMap<>();
    private Map<LockWait, Long> lockWaits = Map.of();
    private final String receiptPrefix;
    private long sequence;

    /** Creates an empty graph; {@code epoch} distinguishes its receipts from those of other nodes and processes. */
    WaitGraph(String epoch) {
        this.receiptPrefix = epoch + ":";
    }

    /**
     * The latest report of a source, with the sequence number at which each of its items was first reported.
     *
     * @param observedAfter a sequence number that had been reached before the items were observed
     */
    private record SourceReport(
            String participant,
            Map<Wait, Long> waits,
            Map<Hold, Long> holds,
            long observedAfter,
            long latest,
            long nanos) {}

    private record Holder(TransactionId transaction, ObservedInterval observed) {}

    /** Replaces the previous report of the same source. */
    void add(WaitsRequest request, long nanos) {
        expire(nanos);
        String source = request.participant() + "/" + request.instance();
        SourceReport previous = reports.remove(source);
        if (reports.size() >= MAX_SOURCES
                || (request.waits().isEmpty() && request.holds().isEmpty())) {
            return;
        }
        sequence++;
        reports.put(
                source,
                new SourceReport(
                        request.participant(),
                        firstReported(request.waits(), previous == null ? Map.of() : previous.waits()),
                        firstReported(request.holds(), previous == null ? Map.of() : previous.holds()),
                        observedAfter(request.after(), previous),
                        sequence,
                        nanos));
    }

    boolean hasReportedWait(String transaction) {
        return reports.values().stream()
                .flatMap(sourceReport -> sourceReport.waits().keySet().stream())
                .anyMatch(wait -> wait.transaction().equals(transaction));
    }

    /** Returns the reported waits of a transaction. */
    List<CurrentWait> waitsOf(String transaction, long nanos) {
        expire(nanos);
        Map<String, Holder> sessions = sessions();
        return reports.values().stream()
                .flatMap(report -> report.waits().keySet().stream()
                        .filter(wait -> wait.transaction().equals(transaction))
                        .map(wait -> new CurrentWait(report.participant(), wait.tables(), holderOf(wait, sessions))))
                .distinct()
                .limit(Limits.MAX_BRANCHES)
                .toList();
    }

    private static @Nullable String holderOf(Wait wait, Map<String, Holder> sessions) {
        Holder session =
                sessions.get(wait.holder().server() + "/" + wait.holder().pid());
        return session == null
                ? wait.holder().transaction()
                : session.transaction().value();
    }

    /** Returns a name for this moment. A report that repeats it was observed later, however it was delayed or duplicated. */
    String receipt() {
        return receiptPrefix + sequence;
    }

    private long observedAfter(@Nullable String receipt, @Nullable SourceReport previous) {
        if (receipt == null) {
            return previous == null ? 0 : previous.latest();
        }
        String number = receipt.startsWith(receiptPrefix) ? receipt.substring(receiptPrefix.length()) : "";
        return NUMBER.matcher(number).matches() ? Math.min(sequence, Long.parseLong(number)) : 0;
    }

    private <T> Map<T, Long> firstReported(List<T> items, Map<T, Long> previous) {
        Map<T, Long> first = new LinkedHashMap<>();
        items.forEach(item -> first.put(item, previous.getOrDefault(item, sequence)));
        return first;
    }

    private void expire(long nanos) {
        // Reports are in the order of arrival.
        Iterator<SourceReport> oldest = reports.values().iterator();
        while (oldest.hasNext() && nanos - oldest.next().nanos() > MAX_AGE.toNanos()) {
            oldest.remove();
        }
    }

    /**
     * Returns the confirmed cycles.
     *
     * @param locks returns the current waits for transaction locks, given the transactions in reported waits
     * @param isEnding whether a wait will end anyway, because one of its transactions is decided or a victim
     */
    List<Cycle> deadlocks(
            Function<Set<TransactionId>, List<LockWait>> locks, Predicate<WaitEdge> isEnding, long nanos) {
        expire(nanos);
        sequence++;
        List<WaitEdge> edges = new ArrayList<>();
        Map<String, Holder> sessions = sessions();
        reports.values()
                .forEach(sourceReport -> sourceReport
                        .waits()
                        .forEach((wait, from) -> edge(
                                        sourceReport,
                                        wait,
                                        new ObservedInterval(from, sourceReport.observedAfter()),
                                        sessions)
                                .ifPresent(edges::add)));
        Set<TransactionId> reported = edges.stream()
                .flatMap(edge -> Stream.of(edge.waiter(), edge.holder()))
                .collect(Collectors.toCollection(TreeSet::new));
        lockWaits = firstReported(locks.apply(reported), lockWaits);
        lockWaits.forEach((wait, from) -> edges.add(new WaitEdge(
                wait.waiter(),
                wait.blocker(),
                () -> "the lock '" + wait.lock() + "'",
                null,
                false,
                new ObservedInterval(from, sequence))));
        edges.removeIf(edge -> edge.from().equals(edge.to()) || isEnding.test(edge));
        return new CycleSearch(edges)
                .cycles().stream().filter(Cycle::isConfirmed).toList();
    }

    private Map<String, Holder> sessions() {
        Map<String, Holder> sessions = new HashMap<>();
        reports.values()
                .forEach(sourceReport -> sourceReport
                        .holds()
                        .forEach((hold, from) -> sessions.put(
                                hold.server() + "/" + hold.pid(),
                                new Holder(
                                        new TransactionId(hold.transaction()),
                                        new ObservedInterval(from, sourceReport.observedAfter())))));
        return sessions;
    }

    private static Optional<WaitEdge> edge(
            SourceReport sourceReport, Wait wait, ObservedInterval observed, Map<String, Holder> sessions) {
        String prepared = wait.holder().transaction();
        Holder blocking = prepared != null
                ? new Holder(new TransactionId(prepared), observed)
                : sessions.get(wait.holder().server() + "/" + wait.holder().pid());
        return Optional.ofNullable(blocking)
                .map(holder -> new WaitEdge(
                        Vertex.of(new TransactionId(wait.transaction())),
                        Vertex.of(holder.transaction()),
                        () -> Objects.requireNonNullElse(wait.tables(), "a database lock") + " in "
                                + sourceReport.participant(),
                        sourceReport.participant(),
                        wait.cluster() != null,
                        observed.intersect(holder.observed())));
    }

    private static @Nullable BranchSpec prepared(WaitsRequest.Holder holder) {
        return holder.branch() == null || holder.participant() == null
                ? null
                : new BranchSpec(
                        new BranchId(holder.branch()), new ParticipantName(holder.participant()), null, Vote.PREPARED);
    }

    /** Returns the prepared branches that reported statements wait for, by transaction id. */
    Map<String, Map<BranchId, BranchSpec>> blockingBranches() {
        Map<String, Map<BranchId, BranchSpec>> found = new HashMap<>();
        reports.values().stream()
                .flatMap(sourceReport -> sourceReport.waits().keySet().stream())
                .map(Wait::holder)
                .forEach(holder -> {
                    BranchSpec branch = prepared(holder);
                    if (branch != null && holder.transaction() != null) {
                        found.computeIfAbsent(holder.transaction(), id -> new TreeMap<>())
                                .putIfAbsent(branch.branch(), branch);
                    }
                });
        return found;
    }
}
