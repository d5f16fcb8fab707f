package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.judgement.DatabaseReading;
import dev.concordat.coordinator.cli.audit.judgement.Evidence;
import dev.concordat.coordinator.cli.audit.judgement.Homes;
import dev.concordat.coordinator.cli.audit.judgement.Purge;
import dev.concordat.coordinator.cli.audit.judgement.Word;
import dev.concordat.coordinator.cli.client.Answer;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Coordinators;
import dev.concordat.coordinator.cli.client.TransactionReader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the audit's evidence: it reads all databases and then queries the coordinators, {@value #AT_ONCE} requests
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

    private static final int AT_ONCE = 8;
    private static final int MANY = 1_000;

    private final String cluster;
    private final List<DatabaseReader> databases;
    private final Coordinators coordinators;
    private final TransactionReader transactions;
    private final Duration fenceRetention;
    private final InstantSource clock;
    private final PrintStream progress;
    private @Nullable Instant lostUntil;

    EvidenceCollector(
            String cluster,
            List<DatabaseReader> databases,
            Coordinators coordinators,
            Duration fenceRetention,
            InstantSource clock,
            PrintStream progress) {
        this.cluster = cluster;
        this.databases = List.copyOf(databases);
        this.coordinators = coordinators;
        this.transactions = new TransactionReader(coordinators);
        this.fenceRetention = fenceRetention;
        this.clock = clock;
        this.progress = progress;
    }

    /**
     * Runs the first pass. It reads the prepared transactions, the period's fence rows, and all decided but incomplete
     * transactions. It also lists the period's committed transactions, because all their rows may have been lost.
     */
    Evidence first(Duration since) {
        lostUntil = coordinators.lostUntil();
        List<DatabaseReading> readings =
                together(databases.stream().map(database -> (Callable<DatabaseReading>) () -> database.recent(since)));
        SortedMap<TransactionId, Word> words = new TreeMap<>();
        TransactionReader.Listing listing = transactions.decided(clock.instant().minus(since));
        for (TransactionView view : listing.views()) {
            words.put(new TransactionId(view.transaction()), new Word.Known(view));
        }
        SortedSet<TransactionId> silent = seen(readings);
        silent.removeAll(words.keySet());
        words.putAll(ask(silent));
        return new Evidence(cluster, clock.instant(), readings, words, Homes.of(readings), listing.cutShort(), purge());
    }

    /** Runs the second pass, over the given transactions only. */
    Evidence second(SortedSet<TransactionId> suspects, Homes homes) {
        List<DatabaseReading> readings = of(suspects);
        SortedMap<TransactionId, Word> words = ask(suspects);
        return new Evidence(cluster, clock.instant(), readings, words, homes.and(Homes.of(readings)), false, purge());
    }

    /**
     * Returns the time up to which a restore may have lost decisions, as of the last pass; null if there was no
     * restore.
     */
    @Nullable
    Instant lostUntil() {
        return lostUntil;
    }

    /** Reads the prepared transactions whose decision a restore lost, with all their fence rows regardless of age. */
    Evidence lost() {
        lostUntil = coordinators.lostUntil();
        List<DatabaseReading> readings = lostUntil == null ? List.of() : of(new TreeSet<>());
        SortedMap<TransactionId, Word> words = ask(seen(readings));
        words.values().removeIf(word -> !(word instanceof Word.Lost));
        readings = words.isEmpty() ? readings : of(words.keySet());
        return new Evidence(cluster, clock.instant(), readings, words, Homes.of(readings), false, purge());
    }

    private Purge purge() {
        return Purge.at(clock.instant(), fenceRetention, lostUntil);
    }

    private List<DatabaseReading> of(Collection<TransactionId> transactions) {
        return together(
                databases.stream().map(database -> (Callable<DatabaseReading>) () -> database.of(transactions)));
    }

    private SortedSet<TransactionId> seen(Collection<DatabaseReading> readings) {
        SortedSet<TransactionId> seen = new TreeSet<>();
        for (DatabaseReading reading : readings) {
            reading.fence().forEach(row -> seen.add(row.name().transaction()));
            reading.prepared().stream()
                    .filter(branch -> branch.cluster().equals(cluster))
                    .forEach(branch -> seen.add(branch.name().transaction()));
        }
        return seen;
    }

    private SortedMap<TransactionId, Word> ask(SortedSet<TransactionId> transactions) {
        if (transactions.size() > MANY) {
            progress.println("querying the coordinators for " + transactions.size() + " transactions");
        }
        SortedMap<TransactionId, Word> words = new TreeMap<>();
        together(transactions.stream().map(transaction ->
                        (Callable<Map.Entry<TransactionId, Word>>) () -> Map.entry(transaction, ask(transaction))))
                .forEach(entry -> words.put(entry.getKey(), entry.getValue()));
        return words;
    }

    private Word ask(TransactionId transaction) {
        Answer answer = transactions.transaction(transaction);
        if (!answer.isProblem()) {
            return new Word.Known(TransactionReader.view(answer.body()));
        }
        return switch (answer.slug()) {
            case "transaction-unknown" -> new Word.Unknown();
            case "outcome-forgotten" ->
                lostUntil == null || transaction.createdAt().isAfter(lostUntil)
                        ? new Word.Forgotten()
                        : new Word.Lost(lostUntil);
            case "id-from-the-future" -> new Word.Forgotten();
            default -> throw answer.failure();
        };
    }

    private static <T> List<T> together(Stream<Callable<T>> questions) {
        try (ExecutorService threads =
                Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory())) {
            List<Future<T>> asked = questions.map(threads::submit).toList();
            try {
                List<T> answers = new ArrayList<>();
                for (Future<T> question : asked) {
                    answers.add(question.get());
                }
                return answers;
            } catch (ExecutionException e) {
                asked.forEach(question -> question.cancel(true));
                throw e.getCause() instanceof ClientFailure failure ? failure : new IllegalStateException(e.getCause());
            } catch (InterruptedException e) {
                asked.forEach(question -> question.cancel(true));
                Thread.currentThread().interrupt();
                throw new ClientFailure("It was interrupted", "Try again");
            }
        }
    }
}
