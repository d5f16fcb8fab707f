package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.Evidence;
import dev.concordat.coordinator.cli.audit.rules.ParticipantDatabases;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.coordinator.cli.audit.rules.PurgeHorizon;
import dev.concordat.coordinator.cli.audit.rules.ReportedStatus;
import dev.concordat.coordinator.cli.client.ClusterClient;
import dev.concordat.coordinator.cli.client.CoordinatorResponse;
import dev.concordat.coordinator.cli.client.TransactionReader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Collects the audit's evidence: it reads all databases and then queries the coordinators, {@value #MAX_CONCURRENCY} requests
 * at a time.
 *
 * <p>The order matters while transactions are in flight. A visible row was decided before it was read, so the
 * coordinators, queried later, know the decision. If they were queried first, every commit in between would appear
 * undecided. Prepared transactions are read before the fence, so that a branch that commits in between is seen twice
 * and not missed.
 *
 * <p>The remaining false findings come from events between the two steps: a branch that is seen as prepared but commits
 * and acknowledges before the coordinator is queried, a row written after its database was read, and rows that {@code
 * --since} cuts off. The second pass reads those transactions by id, regardless of age, and again reads the databases
 * first: anything acknowledged by the first pass must be in the databases by the second.
 */
final class EvidenceCollector {

    private static final int MAX_CONCURRENCY = 8;
    private static final int PROGRESS_THRESHOLD = 1_000;

    private final String cluster;
    private final List<DatabaseReader> databases;
    private final ClusterClient clusterClient;
    private final TransactionReader transactions;
    private final Duration fenceRetention;
    private final InstantSource clock;
    private final PrintStream progress;
    private @Nullable Instant lostUntil;

    EvidenceCollector(
            String cluster,
            List<DatabaseReader> databases,
            ClusterClient clusterClient,
            Duration fenceRetention,
            InstantSource clock,
            PrintStream progress) {
        this.cluster = cluster;
        this.databases = List.copyOf(databases);
        this.clusterClient = clusterClient;
        this.transactions = new TransactionReader(clusterClient);
        this.fenceRetention = fenceRetention;
        this.clock = clock;
        this.progress = progress;
    }

    /**
     * Runs the first pass. It reads the prepared transactions, the period's fence rows, and all decided but incomplete
     * transactions. It also lists the period's committed transactions, because all their rows may have been lost.
     */
    Evidence firstPass(Duration since) {
        lostUntil = clusterClient.lostUntil();
        List<DatabaseReading> readings = mapConcurrently(databases, database -> database.readRecent(since));
        SortedMap<TransactionId, ReportedStatus> statuses = new TreeMap<>();
        TransactionReader.TransactionListing transactionListing =
                transactions.decided(clock.instant().minus(since));
        for (TransactionView view : transactionListing.views()) {
            statuses.put(new TransactionId(view.transaction()), new ReportedStatus.Known(view));
        }
        SortedSet<TransactionId> unlisted = transactionsIn(readings);
        unlisted.removeAll(statuses.keySet());
        statuses.putAll(queryStatus(unlisted));
        return evidence(readings, statuses, ParticipantDatabases.of(readings), transactionListing.truncated());
    }

    /** Runs the second pass, over the given transactions only. */
    Evidence secondPass(SortedSet<TransactionId> suspects, ParticipantDatabases participantDatabases) {
        List<DatabaseReading> readings = readDatabases(suspects);
        SortedMap<TransactionId, ReportedStatus> statuses = queryStatus(suspects);
        return evidence(readings, statuses, participantDatabases.merge(ParticipantDatabases.of(readings)), false);
    }

    /** Returns the time up to which decisions may have been lost, as of the last pass; null if there is none. */
    @Nullable
    Instant lostUntil() {
        return lostUntil;
    }

    /** Reads the prepared transactions whose decision is lost, with all their fence rows regardless of age. */
    Evidence collectLost() {
        lostUntil = clusterClient.lostUntil();
        List<DatabaseReading> readings = lostUntil == null ? List.of() : readDatabases(new TreeSet<>());
        SortedMap<TransactionId, ReportedStatus> statuses = queryStatus(transactionsIn(readings));
        Instant logStart = clusterClient.logStartedAt();
        if (logStart != null) {
            markUnlistedAsLost(readings, statuses, logStart);
        }
        statuses.values().removeIf(status -> !(status instanceof ReportedStatus.Lost));
        readings = statuses.isEmpty() ? readings : readDatabases(statuses.keySet());
        return evidence(readings, statuses, ParticipantDatabases.of(readings), false);
    }

    /** The coordinators presume no outcome for a branch of an older transaction that their own decision does not list. */
    private static void markUnlistedAsLost(
            List<DatabaseReading> readings, Map<TransactionId, ReportedStatus> statuses, Instant logStart) {
        readings.stream()
                .flatMap(reading -> reading.prepared().stream())
                .map(PreparedBranch::name)
                .filter(name -> name.transaction().createdAt().isBefore(logStart))
                .filter(name -> statuses.get(name.transaction()) instanceof ReportedStatus.Known(TransactionView view)
                        && view.completedAt() != null
                        && view.branches().stream()
                                .noneMatch(listed ->
                                        listed.branch().equals(name.branch().value())))
                .forEach(name -> statuses.put(name.transaction(), new ReportedStatus.Lost(logStart)));
    }

    private Evidence evidence(
            List<DatabaseReading> readings,
            SortedMap<TransactionId, ReportedStatus> statuses,
            ParticipantDatabases participantDatabases,
            boolean truncated) {
        PurgeHorizon purge = PurgeHorizon.at(clock.instant(), fenceRetention, lostUntil);
        return new Evidence(cluster, clock.instant(), readings, statuses, participantDatabases, truncated, purge);
    }

    private List<DatabaseReading> readDatabases(Collection<TransactionId> transactions) {
        return mapConcurrently(databases, database -> database.readByIds(transactions));
    }

    private SortedSet<TransactionId> transactionsIn(Collection<DatabaseReading> readings) {
        SortedSet<TransactionId> seen = new TreeSet<>();
        for (DatabaseReading reading : readings) {
            reading.fence().forEach(row -> seen.add(row.name().transaction()));
            reading.prepared().stream()
                    .filter(branch -> branch.cluster().equals(cluster))
                    .forEach(branch -> seen.add(branch.name().transaction()));
        }
        return seen;
    }

    private SortedMap<TransactionId, ReportedStatus> queryStatus(SortedSet<TransactionId> transactions) {
        if (transactions.size() > PROGRESS_THRESHOLD) {
            progress.println("querying the coordinators for " + transactions.size() + " transactions");
        }
        SortedMap<TransactionId, ReportedStatus> statuses = new TreeMap<>();
        this.transactions
                .findInPages(transactions)
                .forEach((transaction, view) -> statuses.put(transaction, new ReportedStatus.Known(view)));
        List<TransactionId> remaining = transactions.stream()
                .filter(transaction -> !statuses.containsKey(transaction))
                .toList();
        mapConcurrently(remaining, transaction -> Map.entry(transaction, queryStatus(transaction)))
                .forEach(entry -> statuses.put(entry.getKey(), entry.getValue()));
        return statuses;
    }

    private ReportedStatus queryStatus(TransactionId transaction) {
        CoordinatorResponse response = transactions.transaction(transaction);
        if (!response.isProblem()) {
            return new ReportedStatus.Known(TransactionReader.view(response.body()));
        }
        return switch (response.slug()) {
            case "transaction-unknown" -> new ReportedStatus.Unknown();
            case "outcome-forgotten" ->
                lostUntil == null || transaction.createdAt().isAfter(lostUntil)
                        ? new ReportedStatus.Forgotten()
                        : new ReportedStatus.Lost(lostUntil);
            case "id-from-the-future" -> new ReportedStatus.Forgotten();
            default -> throw response.failure();
        };
    }

    private static <T, R> List<R> mapConcurrently(Collection<T> items, Function<T, R> request) {
        return items.stream()
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENCY, request))
                .toList();
    }
}
